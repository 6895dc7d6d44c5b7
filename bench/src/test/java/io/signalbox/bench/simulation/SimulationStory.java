package io.signalbox.bench.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.promise.HistoryStory;
import io.signalbox.bench.promise.PromiseChecker;
import io.signalbox.bench.promise.Violation;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tells a simulation: first as its clients saw it, and then with its faults and its rows. */
final class SimulationStory {
  private static final Set<String> ROUTINE =
      Set.of("taskStarted", "taskCompleted", "taskSkipped", "iterationStarted", "runLabelled");
  private static final List<String> DETAILS =
      List.of(
          "/key",
          "/target",
          "/tool",
          "/answer/answer",
          "/outcome/outcome",
          "/outcome/code",
          "/rule",
          "/approvers",
          "/quorum",
          "/terms/rules",
          "/arguments/amount",
          "/settledBy",
          "/settled",
          "/policy",
          "/error/code");

  private SimulationStory() {}

  /** Tells the simulation. Only a detailed story has each row, reply and fault. */
  static String tell(Simulation simulation, boolean isDetailed) {
    Simulation.Result result = simulation.play(true);
    List<String> lines = new ArrayList<>();
    lines.add(
        "Repeat it with -Dsimulation.seed=%d. It needs the faults %s, and the safe defaults are %s."
            .formatted(
                simulation.history().seed(),
                simulation.faults(),
                simulation.hasSafeDefaults() ? "on" : "off"));
    result
        .evidence()
        .ifPresentOrElse(
            it -> lines.add(HistoryStory.tell(it)), () -> lines.add("" + simulation.history()));
    List<Violation> told = result.evidence().map(PromiseChecker::check).orElse(List.of());
    result.violations().stream()
        .filter(it -> !told.contains(it))
        .forEach(it -> lines.add("VIOLATION " + it));
    if (isDetailed) {
      lines.add("Inside the gateway:");
      lines.addAll(result.story());
    }
    return String.join("\n", lines);
  }

  /** Names the events of a row, without the routine ones. */
  static String describe(List<?> events) {
    return events.stream()
        .map(Json::tree)
        .filter(it -> !ROUTINE.contains(it.path("fact").asText()))
        .map(SimulationStory::describe)
        .collect(Collectors.joining("; "));
  }

  private static String describe(JsonNode event) {
    return Stream.concat(Stream.of("/fact"), DETAILS.stream())
        .map(it -> event.at(it).isArray() ? event.at(it).toString() : event.at(it).asText())
        .filter(it -> !it.isEmpty())
        .collect(Collectors.joining(" "));
  }
}
