package io.signalbox.bench.partitions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.signalbox.bench.partitions.History.Entity;
import io.signalbox.bench.partitions.History.Row;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A run as its journal records it.
 *
 * @param status the status after the last row
 */
record Life(String run, List<JsonNode> facts, String status) {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String KIND = "run|";

  Life {
    facts = List.copyOf(facts);
  }

  static boolean isRun(Entity entity) {
    return entity.id().startsWith(KIND);
  }

  static Life of(Entity entity) {
    List<JsonNode> facts = new ArrayList<>();
    String status = "";
    for (Row row : entity.rows()) {
      JsonNode turn = tree(row);
      turn.path("facts").forEach(facts::add);
      status = turn.path("status").asText();
    }
    return new Life(entity.id().substring(entity.id().lastIndexOf('|') + 1), facts, status);
  }

  /** The chain check reports a row that cannot be read. */
  private static JsonNode tree(Row row) {
    try {
      return JSON.readTree(row.bytes());
    } catch (IOException unreadable) {
      return MissingNode.getInstance();
    }
  }

  Stream<JsonNode> facts(String kind) {
    return facts.stream().filter(fact -> is(fact, kind));
  }

  /** Returns all events of one call, in order. */
  List<JsonNode> call(String key) {
    return facts.stream().filter(fact -> fact.path("key").asText().equals(key)).toList();
  }

  /** Returns the name that the client gave the run. */
  String request() {
    return facts("runStarted").findFirst().map(it -> it.at("/input/request").asText()).orElse("");
  }

  static boolean is(JsonNode fact, String kind) {
    return fact.path("fact").asText().equals(kind);
  }
}
