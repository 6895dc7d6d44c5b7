package io.signalbox.agents.guardrail.content;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ReasoningSignature;
import java.util.List;

/**
 * Removes reasoning whose signature a redaction has invalidated. A provider refuses such a block,
 * but continues a conversation without it.
 */
final class SignedReasoning {
  private static final String PLACEHOLDER = "[The reasoning was removed by a guardrail.]";
  private static final List<String> PART_SIGNATURES =
      List.of("thoughtSignature", "thought_signature");

  private SignedReasoning() {}

  /** Repairs the blocks around a value that was redacted. */
  static void repair(ContentPosition redacted) {
    for (ContentPosition at : redacted.path()) {
      ContentPosition list = at.parent().orElseThrow();
      if (!(at.value() instanceof ObjectNode block && list.value() instanceof ArrayNode blocks)) {
        continue;
      }
      if (at.type().equals("reasoning")) {
        // OpenAI does not sign the summary, and requires the item before the call that follows it.
        removeIfWrapped(block, "encrypted_content");
      } else if (block.path("thought").asBoolean()) {
        removeThoughts(blocks);
      } else if (isReasoning(at) && !block.path("signature").asText("").isEmpty()) {
        blocks.removeIf(it -> it == block);
        if (blocks.isEmpty() && list.key().equals("content")) {
          blocks.addObject().put("type", "text").put("text", PLACEHOLDER);
        }
      }
    }
  }

  private static boolean isReasoning(ContentPosition block) {
    return block.type().equals("thinking") || block.type().startsWith("reasoning.");
  }

  /** Gemini's own signatures stay, because it requires them on calls and does not need thoughts. */
  private static void removeThoughts(ArrayNode parts) {
    if (parts.valueStream().noneMatch(it -> PART_SIGNATURES.stream().anyMatch(it::has))) {
      return;
    }
    parts.removeIf(it -> it.path("thought").asBoolean());
    for (JsonNode part : parts) {
      if (part instanceof ObjectNode object) {
        PART_SIGNATURES.forEach(name -> removeIfWrapped(object, name));
      }
    }
    if (parts.isEmpty()) {
      parts.addObject().put("text", PLACEHOLDER);
    }
  }

  /** A wrapped signature is another provider's, and may cover the text. */
  private static void removeIfWrapped(ObjectNode block, String field) {
    if (block.path(field).asText().startsWith(ReasoningSignature.WRAPPED_PREFIX)) {
      block.remove(field);
    }
  }
}
