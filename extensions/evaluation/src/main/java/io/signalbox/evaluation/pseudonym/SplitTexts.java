package io.signalbox.evaluation.pseudonym;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Handles the places where a model's text is stored in pieces, none of which shows a whole value:
 * the chunks of a stream, and lists of tokens.
 */
final class SplitTexts {
  private static final String TEXT = "text";
  private static final Set<String> REPLY_TOKENS = Set.of("logprobs", "logprobsResult", "token_ids");
  private static final Set<String> PROMPT_TOKENS = Set.of("prompt_logprobs", "prompt_token_ids");

  private SplitTexts() {}

  /**
   * Returns a copy in which the first of adjacent pieces has their whole text, if that qualifies.
   */
  static JsonNode join(JsonNode document, Predicate<String> qualifies) {
    JsonNode copy = document.deepCopy();
    joinBelow(copy, qualifies);
    return copy;
  }

  private static void joinBelow(JsonNode node, Predicate<String> qualifies) {
    if (node.isArray()) {
      // Gemini's clients keep each chunk of a stream as a message of its own.
      List<JsonNode> parts = new ArrayList<>();
      for (JsonNode it : node) {
        if (it.path("role").asText().equals("model")) {
          it.path("parts").forEach(parts::add);
        } else {
          parts.add(it.path("role"));
        }
      }
      joinParts(parts, qualifies);
    } else if (Set.of("assistant", "model").contains(node.path("role").asText())) {
      joinParts(node.path("content"), qualifies);
      joinParts(node.path("parts"), qualifies);
    }
    node.forEach(it -> joinBelow(it, qualifies));
  }

  private static void joinParts(Iterable<JsonNode> parts, Predicate<String> qualifies) {
    List<ObjectNode> pieces = new ArrayList<>();
    for (JsonNode part : parts) {
      boolean isText = part.path(TEXT).isTextual();
      if (!pieces.isEmpty() && (!isText || isThought(part) != isThought(pieces.getFirst()))) {
        joinPieces(pieces, qualifies);
        pieces.clear();
      }
      if (isText) {
        pieces.add((ObjectNode) part);
      }
    }
    joinPieces(pieces, qualifies);
  }

  private static boolean isThought(JsonNode part) {
    return part.path("thought").asBoolean();
  }

  private static void joinPieces(List<ObjectNode> pieces, Predicate<String> qualifies) {
    if (pieces.size() > 1) {
      String whole =
          pieces.stream().map(it -> it.path(TEXT).asText()).collect(Collectors.joining());
      if (qualifies.test(whole)) {
        pieces.forEach(it -> emptyTokens(it.put(TEXT, ""), REPLY_TOKENS));
        pieces.getFirst().put(TEXT, whole);
      }
    }
  }

  /** Empties the tokens of each text that has changed. Those of other texts stay for the agent. */
  static void removeTokens(JsonNode original, JsonNode replaced) {
    if (replaced instanceof ObjectNode object) {
      emptyTokens(object, PROMPT_TOKENS);
      if (REPLY_TOKENS.stream().anyMatch(object::has) && !original.equals(replaced)) {
        emptyTokens(object, REPLY_TOKENS);
      }
    }
    // If two keys got one pseudonym, the members do not correspond, and so count as changed.
    Iterator<JsonNode> before = original.elements();
    for (JsonNode it : replaced) {
      removeTokens(before.hasNext() ? before.next() : original.path(-1), it);
    }
  }

  /** The lists stay, because a client may require them. */
  private static void emptyTokens(ObjectNode owner, Set<String> fields) {
    for (Map.Entry<String, JsonNode> it : owner.properties()) {
      if (fields.contains(it.getKey())) {
        emptyLists(it.getValue());
      }
    }
  }

  private static void emptyLists(JsonNode node) {
    if (node instanceof ArrayNode list) {
      list.removeAll();
    }
    node.forEach(SplitTexts::emptyLists);
  }
}
