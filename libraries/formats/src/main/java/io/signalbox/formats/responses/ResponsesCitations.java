package io.signalbox.formats.responses;

import static io.signalbox.formats.responses.ResponsesJson.objects;
import static io.signalbox.formats.responses.ResponsesJson.string;
import static io.signalbox.formats.responses.ResponsesJson.typed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.Citation;
import io.signalbox.formats.ModelReply;
import java.util.ArrayList;
import java.util.List;

/** Converts the annotations of a response, whose positions count from the start of their part. */
final class ResponsesCitations {
  static List<Citation> read(JsonNode body) {
    List<Citation> citations = new ArrayList<>();
    int offset = 0;
    for (ObjectNode part : textParts(body.path("output"))) {
      for (ObjectNode it : objects(part, "annotations")) {
        int start = it.path("start_index").asInt();
        int end = it.path("end_index").asInt();
        var citation = new Citation(string(it, "url"), string(it, "title"), "", start, end);
        citations.add(citation.shift(offset));
      }
      offset += Citation.length(string(part, "text"));
    }
    return citations;
  }

  /** Adds each URL citation to the text part in which it starts, or else to the last one. */
  static void write(ModelReply reply, JsonNode output) {
    List<ObjectNode> parts = textParts(output);
    for (Citation citation : parts.isEmpty() ? List.<Citation>of() : reply.urlCitations()) {
      Citation relative = citation;
      int index = 0;
      while (index < parts.size() - 1 && relative.start() >= length(parts.get(index))) {
        relative = relative.shift(-length(parts.get(index++)));
      }
      ObjectNode annotation =
          typed("url_citation")
              .put("url", relative.url())
              .put("title", relative.title())
              .put("start_index", relative.start())
              .put("end_index", Math.min(relative.end(), length(parts.get(index))));
      parts.get(index).withArrayProperty("annotations").add(annotation);
    }
  }

  private static int length(JsonNode part) {
    return Citation.length(string(part, "text"));
  }

  private static List<ObjectNode> textParts(JsonNode output) {
    var messages = output.valueStream().filter(it -> string(it, "type").equals("message"));
    var parts = messages.flatMap(it -> objects(it, "content").stream());
    return parts.filter(it -> it.has("text")).toList();
  }
}
