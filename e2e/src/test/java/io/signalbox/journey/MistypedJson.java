package io.signalbox.journey;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Makes copies of a document in which one value is null, a number or a list. */
final class MistypedJson {
  private MistypedJson() {}

  static Stream<JsonNode> of(JsonNode value) {
    Stream<JsonNode> inner =
        value instanceof ArrayNode list
            ? IntStream.range(0, list.size())
                .boxed()
                .flatMap(
                    i ->
                        of(list.get(i))
                            .map(
                                it -> {
                                  ArrayNode copy = list.deepCopy();
                                  copy.set(i, it);
                                  return copy;
                                }))
            : value
                .propertyStream()
                .flatMap(
                    field ->
                        of(field.getValue())
                            .map(it -> value.<ObjectNode>deepCopy().set(field.getKey(), it)));
    return Stream.concat(
        inner, Stream.of(NullNode.getInstance(), Json.tree(-1), Json.tree(List.of(1))));
  }
}
