package io.signalbox.formats.gemini;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ReasoningSignature;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads and writes the field {@code thoughtSignature}.
 *
 * <p>Gemini CLI removes thought parts from its history, while Claude and others need their
 * reasoning back with its text. The reasoning of other APIs therefore travels whole, in the
 * signature of the next part that is not a thought.
 */
final class GeminiSignatures {
  static final String FIELD = "thoughtSignature";

  /** Google's documented stand-in for the signature of a call that Gemini did not make. */
  static final String PLACEHOLDER = "skip_thought_signature_validator";

  /** An SDK that takes the signature as bytes sends the placeholder in Base64. */
  private static final Set<String> PLACEHOLDERS =
      Stream.of(PLACEHOLDER, "context_engineering_is_the_way_to_go")
          .flatMap(it -> Stream.of(it, base64(it)))
          .collect(Collectors.toUnmodifiableSet());

  /** Its length is a multiple of three, so its Base64 is a prefix of every packed signature. */
  private static final String PACKED = "signalbox:thought:";

  private static final String PACKED_PREFIX = base64(PACKED);

  /** Returns the part's signature, unless it has none or only a placeholder. */
  static Optional<String> of(JsonNode part) {
    return Optional.of(GeminiFields.get(part, FIELD).asText())
        .filter(it -> !it.isEmpty() && !PLACEHOLDERS.contains(it));
  }

  static boolean isForeign(String signature) {
    return signature.startsWith(ReasoningSignature.WRAPPED_PREFIX);
  }

  /** Returns the signature of a block if Gemini issued it. */
  static Optional<String> issuedByGemini(ContentBlock.Reasoning block) {
    var own = block.signature().filter(it -> it.issuer() == ModelApi.GEMINI);
    return own.map(ReasoningSignature::value);
  }

  static String pack(List<ContentBlock.Reasoning> blocks) {
    ArrayNode packed = Json.MAPPER.createArrayNode();
    for (ContentBlock.Reasoning block : blocks) {
      ObjectNode item = packed.addObject().put("text", block.text());
      if (block.signature().isPresent()) {
        ReasoningSignature it = block.signature().get();
        item.put("issuer", it.issuer().id())
            .put("value", it.value())
            .put("redacted", it.redacted());
      }
    }
    return base64(PACKED + packed);
  }

  /** Reverses {@link #pack}. The result is empty for any other signature. */
  static List<ContentBlock.Reasoning> unpack(String signature) {
    if (!signature.startsWith(PACKED_PREFIX)) {
      return List.of();
    }
    try {
      String packed = GeminiFields.standardBase64(signature.substring(PACKED_PREFIX.length()));
      var items = Json.MAPPER.readTree(Base64.getDecoder().decode(packed)).valueStream();
      return items.map(GeminiSignatures::unpackBlock).toList();
    } catch (IOException | IllegalArgumentException _) {
      return List.of();
    }
  }

  private static ContentBlock.Reasoning unpackBlock(JsonNode item) {
    boolean isRedacted = item.path("redacted").asBoolean();
    return new ContentBlock.Reasoning(
        item.path("text").asText(),
        ModelApi.parse(item.path("issuer").asText())
            .map(it -> new ReasoningSignature(it, item.path("value").asText(), isRedacted)));
  }

  /** Gives the first call of a model turn the placeholder if it has no signature. */
  static void signFirstCall(List<JsonNode> parts) {
    for (JsonNode part : parts) {
      if (part instanceof ObjectNode call && GeminiFields.get(call, "functionCall").isObject()) {
        if (GeminiFields.get(call, FIELD).isMissingNode()) {
          call.put(GeminiFields.spelling(call, FIELD), PLACEHOLDER);
        }
        return;
      }
    }
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }
}
