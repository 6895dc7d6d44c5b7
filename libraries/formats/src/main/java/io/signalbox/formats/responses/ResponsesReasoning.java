package io.signalbox.formats.responses;

import static io.signalbox.formats.responses.ResponsesJson.objects;
import static io.signalbox.formats.responses.ResponsesJson.optionalString;
import static io.signalbox.formats.responses.ResponsesJson.string;
import static io.signalbox.formats.responses.ResponsesJson.typed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ReasoningSignature;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Converts between reasoning items and reasoning blocks, so that signatures survive both ways. */
final class ResponsesReasoning {
  /** Separates the parts of one item in the text of its block. */
  static final String PART_SEPARATOR = "\n\n";

  private static final String ENCRYPTED_CONTENT = "encrypted_content";

  /**
   * OpenAI wants the id back with the content, so a signature of this API holds both. An id without
   * content does not match, because it could name another caller's reasoning.
   */
  private static final Pattern ID_AND_CONTENT =
      Pattern.compile("(rs_[\\w-]+)\\|(.+)", Pattern.DOTALL);

  /**
   * Marks reasoning that has no signature. Some clients send an item back only if it has encrypted
   * content, and OpenAI refuses an item that it did not issue, so the mark must be recognizable.
   */
  private static final ReasoningSignature UNSIGNED = new ReasoningSignature(ModelApi.CHAT, "");

  /** Reads an item that a client or a provider wrote, unless it has neither text nor signature. */
  static Optional<ContentBlock.Reasoning> read(JsonNode item) {
    Optional<ReasoningSignature> signature =
        optionalString(item, ENCRYPTED_CONTENT)
            .map(it -> ReasoningSignature.unwrap(it).orElseGet(() -> ownSignature(item, it)))
            .filter(it -> !it.equals(UNSIGNED));
    String text = text(item);
    return text.isEmpty() && signature.isEmpty()
        ? Optional.empty()
        : Optional.of(new ContentBlock.Reasoning(text, signature));
  }

  private static ReasoningSignature ownSignature(JsonNode item, String content) {
    String withId = string(item, "id") + "|" + content;
    return new ReasoningSignature(
        ModelApi.RESPONSES, ID_AND_CONTENT.matcher(withId).matches() ? withId : content);
  }

  /** Returns the full reasoning if the item has it, and otherwise its summary. */
  static String text(JsonNode item) {
    String full = join(objects(item, "content"));
    return full.isEmpty() ? join(objects(item, "summary")) : full;
  }

  private static String join(List<ObjectNode> parts) {
    var texts = parts.stream().map(it -> string(it, "text")).filter(it -> !it.isEmpty());
    return texts.collect(Collectors.joining(PART_SEPARATOR));
  }

  /** Returns the item for a client. A signature of another API is wrapped. */
  static ObjectNode toClientItem(String id, String text, Optional<ReasoningSignature> signature) {
    ReasoningSignature present = signature.orElse(UNSIGNED);
    ObjectNode item = Json.object().put("id", id).put("type", "reasoning");
    addSummary(item, text);
    // The id in OpenAI's own signature differs from this item's id, so it is wrapped as well.
    return item.put(ENCRYPTED_CONTENT, present.wrap());
  }

  /** Returns the item for a provider, if this API issued the reasoning. */
  static Optional<ObjectNode> toProviderItem(ContentBlock.Reasoning reasoning) {
    var signature = reasoning.signature().filter(it -> it.issuer() == ModelApi.RESPONSES);
    if (signature.isEmpty()) {
      return Optional.empty();
    }
    ObjectNode item = typed("reasoning");
    String content = signature.get().value();
    Matcher parts = ID_AND_CONTENT.matcher(content);
    if (parts.matches()) {
      item.put("id", parts.group(1));
      content = parts.group(2);
    }
    addSummary(item, reasoning.text());
    return Optional.of(item.put(ENCRYPTED_CONTENT, content));
  }

  private static void addSummary(ObjectNode item, String text) {
    ArrayNode summary = item.putArray("summary");
    if (!text.isEmpty()) {
      summary.add(typed("summary_text").put("text", text));
    }
  }

  /** Returns whether an item is reasoning that the gateway translated from another API. */
  static boolean isForeign(JsonNode item) {
    return string(item, "type").equals("reasoning")
        && string(item, ENCRYPTED_CONTENT).startsWith(ReasoningSignature.WRAPPED_PREFIX);
  }
}
