package io.signalbox.formats.gemini;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.CacheMarker;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;

/** Writes the conversation of one request to a provider. */
final class GeminiContentsWriter {
  private static final Set<String> TYPES_IN_RESPONSES =
      Set.of("image/png", "image/jpeg", "image/webp", "application/pdf", "text/plain");

  private record Call(int position, String name) {}

  private final GeminiModel model;
  private final TranslationLosses losses;
  private final Map<String, Call> calls = new HashMap<>();
  private final ArrayNode contents = Json.MAPPER.createArrayNode();
  private int callCount;

  GeminiContentsWriter(GeminiModel model, TranslationLosses losses) {
    this.model = model;
    this.losses = losses;
  }

  /** Joins neighbouring turns of one side, because calls and their responses must be adjacent. */
  ArrayNode write(List<Prompt.Turn> turns) {
    List<ContentBlock> blocks = new ArrayList<>();
    for (int i = 0; i < turns.size(); i++) {
      Prompt.Turn turn = turns.get(i);
      if (turn.role() == Prompt.Role.SYSTEM) {
        losses.report("role.system");
      }
      blocks.addAll(turn.blocks());
      if (i + 1 == turns.size() || isModel(turn) != isModel(turns.get(i + 1))) {
        if (isModel(turn)) {
          writeModelTurn(blocks);
        } else {
          writeUserTurn(blocks);
        }
        blocks.clear();
      }
    }
    return contents;
  }

  private static boolean isModel(Prompt.Turn turn) {
    return turn.role() == Prompt.Role.ASSISTANT;
  }

  private void writeModelTurn(List<ContentBlock> blocks) {
    List<JsonNode> parts = new ArrayList<>();
    Optional<String> signature = Optional.empty();
    for (ContentBlock block : blocks) {
      if (block instanceof ContentBlock.Reasoning reasoning) {
        // Gemini restores its reasoning from the signature and does not need the summary.
        Optional<String> next = GeminiSignatures.issuedByGemini(reasoning);
        if (next.isPresent()) {
          signature.ifPresent(it -> parts.add(signedEmptyText(it)));
          signature = next;
        } else if (reasoning.signature().isPresent() || !reasoning.text().isEmpty()) {
          losses.report("reasoning");
        }
        continue;
      }
      Optional<ObjectNode> part = part(block);
      if (part.isPresent()) {
        signature.ifPresent(it -> part.get().put(GeminiSignatures.FIELD, it));
        signature = Optional.empty();
        parts.add(part.get());
      }
    }
    signature.ifPresent(it -> parts.add(signedEmptyText(it)));
    if (model.isVersion3OrLater()) {
      // Earlier turns get it too, so that the cached prefix stays the same when a new turn begins.
      GeminiSignatures.signFirstCall(parts);
    }
    add("model", parts);
  }

  private static ObjectNode signedEmptyText(String signature) {
    return Json.object().put("text", "").put(GeminiSignatures.FIELD, signature);
  }

  /** Responses go first, alone and in the order of their calls, which is how Gemini pairs them. */
  private void writeUserTurn(List<ContentBlock> blocks) {
    List<ContentBlock.ToolResult> results = new ArrayList<>();
    List<JsonNode> others = new ArrayList<>();
    for (ContentBlock block : blocks) {
      if (block instanceof ContentBlock.ToolResult result) {
        results.add(result);
      } else {
        part(block).ifPresent(others::add);
      }
    }
    results.sort(Comparator.comparingInt(it -> callOf(it).position()));
    List<JsonNode> attachments = new ArrayList<>();
    add("user", results.stream().map(it -> response(it, attachments)).toList());
    attachments.addAll(others);
    add("user", attachments);
  }

  private void add(String role, List<JsonNode> parts) {
    if (!parts.isEmpty()) {
      contents.addObject().put("role", role).putArray("parts").addAll(parts);
    }
  }

  private Call callOf(ContentBlock.ToolResult result) {
    Call call = calls.get(result.callId());
    if (call == null) {
      throw RefusalException.invalid(
          "The tool result '%s' answers no earlier tool call, and Gemini needs the call's name. Send the call too."
              .formatted(result.callId()));
    }
    return call;
  }

  /** Media that the model cannot read inside a response is added to the attachments. */
  private JsonNode response(ContentBlock.ToolResult result, List<JsonNode> attachments) {
    reportCache(result.cache());
    String name = callOf(result).name();
    ObjectNode response = identify(result.callId(), name);
    StringJoiner text = new StringJoiner("\n");
    for (ObjectNode part : result.content().stream().flatMap(it -> part(it).stream()).toList()) {
      if (part.has("text")) {
        text.add(GeminiParts.text(part));
      } else if (model.isVersion3OrLater()
          && TYPES_IN_RESPONSES.contains(part.path("inlineData").path("mimeType").asText())) {
        response.withArrayProperty("parts").add(part);
      } else {
        attachments.add(Json.object().put("text", "The function " + name + " returned this file:"));
        attachments.add(part);
      }
    }
    response.putObject("response").put(result.failed() ? "error" : "output", text.toString());
    return Json.object().set("functionResponse", response);
  }

  private static ObjectNode identify(String id, String name) {
    return (GeminiCallIds.isMadeUp(id) ? Json.object() : Json.object().put("id", id))
        .put("name", name);
  }

  /** Returns the part for a block, unless the block is empty. */
  Optional<ObjectNode> part(ContentBlock block) {
    return switch (block) {
      case ContentBlock.Text it -> {
        reportCache(it.cache());
        yield text(it.text());
      }
      case ContentBlock.Refusal it -> text(it.text());
      case ContentBlock.Reasoning it -> text(it.text());
      case ContentBlock.Media it -> Optional.of(media(it));
      case ContentBlock.ToolCall it -> Optional.of(call(it));
      case ContentBlock.ToolResult it ->
          throw RefusalException.invalid(
              "The tool result '" + it.callId() + "' must be in a message of the user.");
      case ContentBlock.Native it -> {
        if (it.api() == ModelApi.GEMINI && it.value() instanceof ObjectNode part) {
          yield Optional.of(part.deepCopy());
        }
        throw RefusalException.invalid(
            "Gemini cannot read content of the type '%s'. Remove it or use a model of the %s API."
                .formatted(it.type(), it.api().id()));
      }
    };
  }

  private static Optional<ObjectNode> text(String text) {
    return text.isEmpty() ? Optional.empty() : Optional.of(Json.object().put("text", text));
  }

  private ObjectNode media(ContentBlock.Media media) {
    if (media.source() instanceof ContentBlock.MediaSource.Uploaded it
        && it.api() != ModelApi.GEMINI) {
      throw RefusalException.invalid(
          "The file '%s' was uploaded to another provider, so Gemini cannot read it. Send its bytes or a URL."
              .formatted(it.fileId()));
    }
    reportCache(media.cache());
    media.detail().filter(it -> !it.equals("auto")).ifPresent(_ -> losses.report("detail"));
    media.filename().ifPresent(_ -> losses.report("filename"));
    return GeminiParts.writeMedia(media);
  }

  private ObjectNode call(ContentBlock.ToolCall call) {
    reportCache(call.cache());
    calls.put(call.id(), new Call(callCount++, call.name()));
    // Refusing arguments that are not an object would make the conversation impossible to continue.
    JsonNode arguments =
        GeminiParts.arguments(call)
            .orElseGet(() -> Json.object().put("invalid_arguments", call.arguments()));
    return Json.object()
        .set("functionCall", identify(call.id(), call.name()).set("args", arguments));
  }

  /** Gemini caches prefixes by itself and has no markers. */
  void reportCache(Optional<CacheMarker> marker) {
    marker.ifPresent(_ -> losses.report("cache_control"));
  }
}
