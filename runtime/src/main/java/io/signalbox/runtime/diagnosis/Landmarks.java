package io.signalbox.runtime.diagnosis;

import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.Turn;
import io.signalbox.protocol.tool.ToolDefinition;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The data by which two runs are compared. It is derived from a few event batches: the first, those
 * that record a tool, and the last ones that name the task.
 *
 * @param took the duration of the task's last execution, if it ended
 */
record Landmarks(
    Optional<Fact.RunStarted> started, Map<String, ToolDefinition> tools, Optional<Duration> took) {
  static Landmarks of(List<Turn> turns, String task) {
    Optional<Fact.RunStarted> started = Optional.empty();
    Map<String, ToolDefinition> tools = new TreeMap<>();
    Map<Long, Instant> begun = new HashMap<>();
    Optional<Duration> took = Optional.empty();
    for (Turn turn : turns) {
      for (Fact fact : turn.facts()) {
        switch (fact) {
          case Fact.RunStarted it -> started = Optional.of(it);
          case Fact.CallDispatched it -> it.tool().ifPresent(tool -> tools.put(tool.name(), tool));
          case Fact.TaskStarted it when it.task().equals(task) -> begun.put(it.id(), turn.at());
          case Fact.TaskCompleted it when begun.containsKey(it.id()) ->
              took = Optional.of(Duration.between(begun.get(it.id()), turn.at()));
          default -> {} // Other events are not compared.
        }
      }
    }
    return new Landmarks(started, tools, took);
  }
}
