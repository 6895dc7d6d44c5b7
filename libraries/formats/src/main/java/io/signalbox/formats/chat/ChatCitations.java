package io.signalbox.formats.chat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.Citation;
import io.signalbox.formats.ModelReply;
import java.util.List;

/** Converts the citations of a chat completion. */
final class ChatCitations {
  private static final String URL_CITATION = "url_citation";

  /** Reads the first message's annotations, or else the list of addresses that Perplexity adds. */
  static List<Citation> read(JsonNode body) {
    List<JsonNode> annotations = ChatParts.elements(body.at("/choices/0/message/annotations"));
    return annotations.isEmpty()
        ? ChatParts.elements(body.path("citations")).stream()
            .map(it -> new Citation(ChatParts.string(it), "", "", 0, 0))
            .toList()
        : annotations.stream().map(it -> readAnnotation(it.path(URL_CITATION))).toList();
  }

  private static Citation readAnnotation(JsonNode source) {
    return new Citation(
        ChatParts.string(source.path("url")),
        ChatParts.string(source.path("title")),
        ChatParts.string(source.path("content")),
        source.path("start_index").asInt(),
        source.path("end_index").asInt());
  }

  /** Adds the reply's URL citations to its message. */
  static void write(ModelReply reply, ObjectNode message) {
    for (Citation it : reply.urlCitations()) {
      var annotation =
          message.withArrayProperty("annotations").addObject().put("type", URL_CITATION);
      var citation = annotation.putObject(URL_CITATION).put("url", it.url());
      citation.put("title", it.title()).put("start_index", it.start()).put("end_index", it.end());
    }
  }
}
