package io.signalbox.formats.anthropic;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.Citation;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.ReasoningSignature;
import java.util.ArrayList;
import java.util.List;

/** Converts the citations of a message. Each belongs to a whole text block. */
final class AnthropicCitations {
  static final String FIELD = "citations";

  /** Anthropic verifies this field when a citation is sent back, so the gateway marks its own. */
  private static final String INDEX = "encrypted_index";

  static List<Citation> read(JsonNode body) {
    List<Citation> citations = new ArrayList<>();
    int start = 0;
    for (JsonNode block : body.path("content")) {
      int end = start + Citation.length(block.path("text").asText(""));
      for (JsonNode it : block.path(FIELD)) {
        String title = it.path("title").asText("");
        String quote = it.path("cited_text").asText("");
        citations.add(new Citation(it.path("url").asText(""), title, quote, start, end));
      }
      start = end;
    }
    return citations;
  }

  static List<ObjectNode> write(ModelReply reply) {
    return reply.urlCitations().stream()
        .map(
            it ->
                AnthropicBlockWriter.typed("web_search_result_location")
                    .put("url", it.url())
                    .put("title", it.title())
                    .put("cited_text", it.quote())
                    .put(INDEX, ReasoningSignature.WRAPPED_PREFIX))
        .distinct()
        .toList();
  }

  /** Removes the citations that {@link #write} made from a block of a request, in place. */
  static void removeForeign(JsonNode block) {
    if (block instanceof ObjectNode owner && block.get(FIELD) instanceof ArrayNode citations) {
      int count = citations.size();
      citations.removeIf(it -> it.path(INDEX).asText().equals(ReasoningSignature.WRAPPED_PREFIX));
      if (count > 0 && citations.isEmpty()) {
        owner.remove(FIELD);
      }
    }
  }
}
