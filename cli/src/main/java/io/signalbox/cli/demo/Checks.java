package io.signalbox.cli.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.HistoryEvent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Verifies the demo's outcome. Each check returns a description of every violation. */
final class Checks {
  private static final Map<String, Integer> WANTED =
      Map.of(
          "github.status", 2,
          "github.comment", 1,
          "jira.issue", 1,
          "jira.transition", 1,
          "slack.message", 1,
          "slack.update", 1);

  private Checks() {}

  /**
   * Checks that each side effect happened exactly as often as the workflow specifies, despite the
   * crashes.
   */
  static List<String> effects(JsonNode received, Decision decision) {
    Map<String, Integer> counted = new LinkedHashMap<>();
    String status = "none";
    for (JsonNode one : received) {
      for (JsonNode effect : one.path("effects")) {
        String kind = effect.path("kind").asText();
        counted.merge(kind, 1, Integer::sum);
        if (kind.equals("github.status")) {
          status = effect.at("/data/state").asText();
        }
      }
    }
    List<String> faults = new ArrayList<>();
    WANTED.forEach(
        (kind, times) -> {
          int found = counted.getOrDefault(kind, 0);
          if (found != times) {
            faults.add(kind + " happened " + found + " times instead of " + times + ".");
          }
        });
    if (!status.equals(decision.status())) {
      faults.add("The commit status is " + status + " instead of " + decision.status() + ".");
    }
    return faults;
  }

  /** Checks that no completed task was started again. */
  static List<String> settledStaysSettled(List<HistoryEvent> history) {
    Set<String> done = new LinkedHashSet<>();
    List<String> faults = new ArrayList<>();
    for (HistoryEvent event : history) {
      if (event.type().equals("task.completed")) {
        done.add(event.task());
      } else if (event.type().equals("task.started") && done.contains(event.task())) {
        faults.add(event.task() + " was started again after it had completed.");
      }
    }
    return faults;
  }

  /**
   * Checks that the call in flight during the crash became unknown, was probed, and was settled by
   * the probe.
   */
  static List<String> probed(List<HistoryEvent> history) {
    List<String> steps =
        history.stream()
            .filter(event -> event.task().endsWith("/createIssue"))
            .map(Checks::step)
            .filter(step -> !step.isEmpty())
            .toList();
    List<String> wanted = List.of("called", "unknown", "probed", "settled by probe");
    return steps.equals(wanted)
        ? List.of()
        : List.of(
            "The call to Jira went through the steps " + steps + " instead of " + wanted + ".");
  }

  private static String step(HistoryEvent event) {
    return switch (event.type()) {
      case "tool.called" -> "called";
      case "tool.unknown" -> "unknown";
      case "tool.probed" -> "probed";
      case "tool.returned", "tool.failed" ->
          "settled by " + event.data().path("settledBy").asText();
      default -> "";
    };
  }
}
