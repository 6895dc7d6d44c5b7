package io.signalbox.formats.responses;

import static io.signalbox.formats.responses.ResponsesJson.string;
import static io.signalbox.formats.responses.ResponsesJson.typed;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.Citation;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.ReasoningSignature;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.StreamEncoder;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Builds the output items of one reply and writes their events. A response that is not streamed is
 * built in the same way, so both forms have the same items and ids.
 *
 * <p>Tool calls are written last. A stream releases text before calls anyway, and a call's status
 * depends on the finish reason.
 */
final class ResponsesStreamEncoder implements StreamEncoder {
  private static final String OUTPUT_TEXT = "output_text";
  private static final String SUMMARY_TEXT = "summary_text";
  private static final String COMPLETED = "completed";

  private final String id;
  private final ObjectNode template;
  private final ResponsesToolset toolset;
  private final TranslationLosses losses;
  private final ResponsesEventWriter events;
  private final ArrayNode output = Json.MAPPER.createArrayNode();
  private final List<ContentBlock> deferred = new ArrayList<>();
  private final StringBuilder openText = new StringBuilder();
  private ResponsesEventWriter.@Nullable PartPosition openPart;
  private boolean started;
  private boolean hasMessage;

  ResponsesStreamEncoder(
      String id,
      ObjectNode template,
      ResponsesToolset toolset,
      TranslationLosses losses,
      ResponsesEventWriter events) {
    this.id = id;
    this.template = template;
    this.toolset = toolset;
    this.losses = losses;
    this.events = events;
  }

  @Override
  public String text(String delta) {
    return append(false, delta);
  }

  @Override
  public String reasoning(String delta) {
    return append(true, delta);
  }

  private String append(boolean reasoning, String delta) {
    if (!delta.isEmpty()) {
      ResponsesEventWriter.PartPosition position =
          openPart != null && openPart.summary() == reasoning ? openPart : openItem(reasoning);
      openText.append(delta);
      events.delta(position, reasoning ? SUMMARY_TEXT : OUTPUT_TEXT, delta);
    }
    return events.take();
  }

  @Override
  public String endReasoning(ContentBlock.Reasoning complete) {
    if (openPart != null && openPart.summary()) {
      closeItem(complete.signature(), COMPLETED);
    } else if (complete.signature().isPresent()) {
      // A signature without text belongs to the block that follows it, so it keeps its place.
      if (deferred.isEmpty()) {
        closeItem(Optional.empty(), COMPLETED);
        writeBlock(complete, COMPLETED);
      } else {
        deferred.add(complete);
      }
    }
    return events.take();
  }

  @Override
  public String block(ContentBlock block) {
    deferred.add(block);
    return "";
  }

  @Override
  public String finish(ModelReply reply) {
    ObjectNode response = complete(reply);
    events.lifecycle(string(response, "status"), response);
    return events.take();
  }

  /** Writes the remaining items and returns the whole response. */
  ObjectNode complete(ModelReply reply) {
    ObjectNode response = ResponsesEnvelope.finished(template, reply);
    String lastStatus = string(response, "status").equals(COMPLETED) ? COMPLETED : "incomplete";
    reply.reportOtherCitations(losses);
    String itemStatus = deferred.isEmpty() ? lastStatus : COMPLETED;
    closeItem(Optional.empty(), itemStatus, () -> ResponsesCitations.write(reply, output));
    for (int i = 0; i < deferred.size(); i++) {
      writeBlock(deferred.get(i), i == deferred.size() - 1 ? lastStatus : COMPLETED);
    }
    if (!hasMessage && !reply.toolCalls().isEmpty() && !reply.citations().isEmpty()) {
      losses.report(Citation.LOSS);
    }
    if (!hasMessage && reply.toolCalls().isEmpty()) {
      ObjectNode empty = message(nextMessageId(), lastStatus, List.of(textPart("")));
      ResponsesCitations.write(reply, Json.MAPPER.createArrayNode().add(empty));
      add(empty);
    }
    return response.set("output", output);
  }

  private ResponsesEventWriter.PartPosition openItem(boolean reasoning) {
    closeItem(Optional.empty(), COMPLETED);
    start();
    String itemId = reasoning ? "rs_" + idSuffix() : nextMessageId();
    var position = new ResponsesEventWriter.PartPosition(output.size(), itemId, reasoning, 0);
    events.itemAdded(
        output.size(),
        reasoning
            ? ResponsesReasoning.toClientItem(itemId, "", Optional.empty())
                .retain("id", "type", "summary")
            : message(itemId, "in_progress", List.of()));
    events.partAdded(position, reasoning ? typed(SUMMARY_TEXT).put("text", "") : textPart(""));
    openPart = position;
    return position;
  }

  private void closeItem(Optional<ReasoningSignature> signature, String status) {
    closeItem(signature, status, () -> {});
  }

  /** Runs {@code annotate} when the open item is part of the output and before its last events. */
  private void closeItem(Optional<ReasoningSignature> signature, String status, Runnable annotate) {
    ResponsesEventWriter.PartPosition position = openPart;
    if (position == null) {
      annotate.run();
      return;
    }
    String text = openText.toString();
    ObjectNode item =
        position.summary()
            ? ResponsesReasoning.toClientItem(position.itemId(), text, signature)
            : message(position.itemId(), status, List.of(textPart(text)));
    output.add(item);
    annotate.run();
    events.partDone(position, item.path(position.summary() ? "summary" : "content").path(0));
    events.itemDone(position.outputIndex(), item);
    openText.setLength(0);
    openPart = null;
  }

  private void writeBlock(ContentBlock block, String status) {
    switch (block) {
      case ContentBlock.ToolCall it -> add(toolset.toItem(it, idSuffix(), status));
      case ContentBlock.Reasoning it ->
          add(ResponsesReasoning.toClientItem("rs_" + idSuffix(), it.text(), it.signature()));
      case ContentBlock.Text it ->
          add(message(nextMessageId(), status, List.of(textPart(it.text()))));
      case ContentBlock.Refusal it ->
          add(
              message(
                  nextMessageId(), status, List.of(typed("refusal").put("refusal", it.text()))));
      case ContentBlock.Media it -> writeMedia(it);
      case ContentBlock.Native it -> {
        if (it.api() == ModelApi.RESPONSES && it.value() instanceof ObjectNode item) {
          add(item);
        } else {
          losses.report("output." + it.type());
        }
      }
      case ContentBlock.ToolResult _ -> losses.report("output.tool_result");
    }
  }

  private void writeMedia(ContentBlock.Media media) {
    if (media.isImage() && media.source() instanceof ContentBlock.MediaSource.Inline data) {
      add(
          typed("image_generation_call")
              .put("id", "ig_" + idSuffix())
              .put("status", COMPLETED)
              .put("output_format", media.mediaType().replaceAll("^image/|\\+xml$", ""))
              .put("result", data.base64()));
    } else {
      losses.report("output." + media.mediaType());
    }
  }

  private void add(ObjectNode item) {
    start();
    events.item(output.size(), item);
    output.add(item);
  }

  private void start() {
    if (!started) {
      started = true;
      events.open(template);
    }
  }

  private String idSuffix() {
    return id + "_" + output.size();
  }

  private String nextMessageId() {
    String messageId = "msg_" + (hasMessage ? idSuffix() : id);
    hasMessage = true;
    return messageId;
  }

  static ObjectNode message(String itemId, String status, List<ObjectNode> parts) {
    ObjectNode item =
        Json.object()
            .put("id", itemId)
            .put("type", "message")
            .put("role", "assistant")
            .put("status", status);
    item.putArray("content").addAll(parts);
    return item;
  }

  static ObjectNode textPart(String text) {
    return typed(OUTPUT_TEXT).put("text", text).set("annotations", Json.MAPPER.createArrayNode());
  }
}
