package io.signalbox.formats.responses;

import static io.signalbox.formats.responses.ResponsesJson.fitIdentifier;
import static io.signalbox.formats.responses.ResponsesJson.quote;
import static io.signalbox.formats.responses.ResponsesJson.string;
import static io.signalbox.formats.responses.ResponsesJson.typed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.formats.CacheMarker;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Writes turns as the input items of a request. */
final class ResponsesInputWriter {
  private final ArrayNode input = Json.MAPPER.createArrayNode();
  private final List<ObjectNode> pendingReasoning = new ArrayList<>();
  private final List<ContentBlock> pendingParts = new ArrayList<>();
  private final boolean acceptsReasoning;
  private final TranslationLosses losses;

  private ResponsesInputWriter(boolean acceptsReasoning, TranslationLosses losses) {
    this.acceptsReasoning = acceptsReasoning;
    this.losses = losses;
  }

  static ArrayNode write(
      List<Prompt.Turn> turns, boolean acceptsReasoning, TranslationLosses losses) {
    ResponsesInputWriter writer = new ResponsesInputWriter(acceptsReasoning, losses);
    for (Prompt.Turn turn : turns) {
      if (turn.role() != Prompt.Role.ASSISTANT) {
        writer.dropPendingReasoning();
      }
      turn.blocks().forEach(it -> writer.writeBlock(turn.role(), it));
      writer.writeMessage(turn.role());
    }
    writer.dropPendingReasoning();
    return writer.input;
  }

  private void writeBlock(Prompt.Role role, ContentBlock block) {
    switch (block) {
      case ContentBlock.Text _, ContentBlock.Refusal _, ContentBlock.Media _ ->
          pendingParts.add(block);
      case ContentBlock.Reasoning it ->
          ResponsesReasoning.toProviderItem(it)
              .filter(_ -> acceptsReasoning)
              .ifPresentOrElse(
                  item -> {
                    writeMessage(role);
                    pendingReasoning.add(item);
                  },
                  () -> losses.report("input.reasoning"));
      case ContentBlock.ToolCall it -> {
        writeMessage(role);
        reportCache(it.cache());
        add(
            typed("function_call")
                .put("call_id", fitIdentifier(it.id()))
                .put("name", it.name())
                .put("arguments", it.arguments()));
      }
      case ContentBlock.ToolResult it -> {
        // The turn's other blocks follow its results, which thus stay next to their calls.
        reportCache(it.cache());
        add(
            typed("function_call_output")
                .put("call_id", fitIdentifier(it.callId()))
                .set("output", output(it)));
      }
      case ContentBlock.Native it -> {
        if (it.api() != ModelApi.RESPONSES) {
          throw unreadable(it);
        }
        writeMessage(role);
        add(it.value());
      }
    }
  }

  private JsonNode output(ContentBlock.ToolResult result) {
    List<ContentBlock> content = new ArrayList<>(result.content());
    if (result.failed()) {
      // The API has no flag for a failed call.
      content.addFirst(new ContentBlock.Text("The tool call failed."));
    }
    ArrayNode parts = parts(content);
    return parts.valueStream().allMatch(it -> it.has("text")) ? joined(parts, "\n") : parts;
  }

  private void writeMessage(Prompt.Role role) {
    if (pendingParts.isEmpty()) {
      return;
    }
    ArrayNode parts = parts(pendingParts);
    pendingParts.clear();
    ObjectNode message = typed("message");
    add(
        switch (role) {
          case SYSTEM -> message.put("role", "developer").set("content", parts);
          case USER -> message.put("role", "user").set("content", parts);
          case ASSISTANT -> {
            if (!parts.valueStream().allMatch(it -> it.has("text"))) {
              throw RefusalException.invalid(
                  "The Responses API cannot read an image or file in an assistant's message. Move"
                      + " it to a user's message.");
            }
            yield message.put("role", "assistant").set("content", joined(parts, ""));
          }
        });
  }

  private static JsonNode joined(ArrayNode textParts, String separator) {
    return TextNode.valueOf(
        textParts
            .valueStream()
            .map(it -> string(it, "text"))
            .collect(Collectors.joining(separator)));
  }

  private ArrayNode parts(List<ContentBlock> blocks) {
    ArrayNode parts = Json.MAPPER.createArrayNode();
    for (ContentBlock block : blocks) {
      parts.add(
          switch (block) {
            case ContentBlock.Text it -> {
              reportCache(it.cache());
              yield typed("input_text").put("text", it.text());
            }
            case ContentBlock.Refusal it -> typed("input_text").put("text", it.text());
            case ContentBlock.Media it -> {
              reportCache(it.cache());
              yield ResponsesContent.write(it);
            }
            case ContentBlock.Native it -> throw unreadable(it);
            case ContentBlock.Reasoning _, ContentBlock.ToolCall _, ContentBlock.ToolResult _ ->
                throw RefusalException.invalid(
                    "A tool result may contain only text, images and files.");
          });
    }
    return parts;
  }

  private static RefusalException unreadable(ContentBlock.Native block) {
    return RefusalException.invalid(
        "The Responses API cannot read a block of type %s from the %s API. Remove the block or use a model of that API."
            .formatted(quote(block.type()), block.api().id()));
  }

  /** OpenAI caches prefixes by itself, and only its newest models accept explicit breakpoints. */
  private void reportCache(Optional<CacheMarker> marker) {
    marker.ifPresent(_ -> losses.report("cache_control"));
  }

  private void add(JsonNode item) {
    input.addAll(pendingReasoning).add(item);
    pendingReasoning.clear();
  }

  /** OpenAI refuses a reasoning item that no output of the model follows. */
  private void dropPendingReasoning() {
    if (!pendingReasoning.isEmpty()) {
      losses.report("input.reasoning");
      pendingReasoning.clear();
    }
  }
}
