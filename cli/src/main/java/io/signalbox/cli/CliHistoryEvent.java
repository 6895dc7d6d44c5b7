package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;

/** An event in a run's history, as the API returns it. */
public record CliHistoryEvent(
    long seq, String time, String type, String task, JsonNode data, Optional<String> callState) {
  /** Parses the event from the API's JSON. */
  public static CliHistoryEvent fromJson(JsonNode node) {
    return new CliHistoryEvent(
        node.path("seq").asLong(),
        node.path("time").asText(),
        node.path("type").asText(),
        node.path("task").asText(),
        node.path("data"),
        Optional.ofNullable(node.path("callState").textValue()));
  }

  /** Returns whether this event ends the run. A faulted run can be retried, but only on request. */
  public boolean isTerminal() {
    return switch (type) {
      case "workflow.completed", "workflow.faulted", "workflow.cancelled" -> true;
      default -> false;
    };
  }

  JsonNode toJson() {
    var node =
        CliJson.object().put("seq", seq).put("time", time).put("type", type).put("task", task);
    node.set("data", data);
    callState.ifPresent(it -> node.put("callState", it));
    return node;
  }
}
