package io.signalbox.http.rest.reference;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.support.schema.SchemaLinter;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Warns about invalid schemas for replies. They are not refused, because such a definition can
 * work: a reply may never reach the invalid part, and a call may replace an agent's schema.
 */
final class OutputSchemaWarnings {
  private static final int MAX_WARNINGS = 10;

  private OutputSchemaWarnings() {}

  static List<ValidationError> find(String kind, JsonNode definition) {
    return pointers(kind, definition)
        .filter(it -> definition.at(it).isObject())
        .flatMap(
            pointer ->
                SchemaLinter.findError(definition.at(pointer)).stream()
                    .map(
                        it ->
                            new ValidationError(
                                pointer,
                                "is not a valid JSON Schema, so replies may never satisfy it: "
                                    + it)))
        .limit(MAX_WARNINGS)
        .toList();
  }

  private static Stream<String> pointers(String kind, JsonNode definition) {
    return switch (kind) {
      case "agent" -> Stream.of("/outputSchema");
      case "crew" ->
          IntStream.range(0, definition.path("tasks").size())
              .mapToObj(it -> "/tasks/" + it + "/output");
      default -> Stream.empty();
    };
  }
}
