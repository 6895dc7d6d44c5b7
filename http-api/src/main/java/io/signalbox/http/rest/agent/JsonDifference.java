package io.signalbox.http.rest.agent;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One difference between two JSON documents.
 *
 * @param from the earlier value, unless the field was added
 * @param to the later value, unless the field was removed
 */
public record JsonDifference(String pointer, Optional<JsonNode> from, Optional<JsonNode> to) {

  /** Compares objects field by field. Lists and other values are compared as a whole. */
  public static List<JsonDifference> between(JsonNode from, JsonNode to) {
    return between(JsonPointer.empty(), from, to).toList();
  }

  private static Stream<JsonDifference> between(JsonPointer at, JsonNode from, JsonNode to) {
    if (from.isObject() && to.isObject()) {
      var fields = Stream.concat(from.propertyStream(), to.propertyStream());
      return fields.map(Map.Entry::getKey).distinct().toList().stream()
          .flatMap(name -> between(at.appendProperty(name), from.path(name), to.path(name)));
    }
    return from.equals(to)
        ? Stream.empty()
        : Stream.of(new JsonDifference(at.toString(), from.asOptional(), to.asOptional()));
  }
}
