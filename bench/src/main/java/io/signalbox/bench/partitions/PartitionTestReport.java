package io.signalbox.bench.partitions;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.partitions.HistoryChecker.Violation;
import io.signalbox.bench.partitions.PartitionTestHistory.ClientObservation;
import io.signalbox.bench.partitions.PartitionTestHistory.ExternalEffect;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The result of a test: the injected faults, the gateway's work, and the violated guarantees. */
record PartitionTestReport(ObjectNode json, List<Violation> violations) {
  private static final int MAX_LISTED = 50;

  PartitionTestReport {
    violations = List.copyOf(violations);
  }

  /**
   * Builds the report.
   *
   * @param restarts the number of node restarts
   * @param unexpectedStatuses how often each status made a client retry
   */
  static PartitionTestReport of(
      long seed,
      FaultSchedule schedule,
      List<String> leftOut,
      int restarts,
      Duration elapsed,
      Map<String, Integer> unexpectedStatuses,
      PartitionTestHistory history) {
    List<Violation> violations = HistoryChecker.findViolations(history);
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put("seed", seed)
            .put("seconds", elapsed.toSeconds())
            .put("faults", schedule.faults().size())
            .put("nodesStartedAgain", restarts)
            .put("runs", count(history, ClientObservation.Started.class))
            .put("events", count(history, ClientObservation.EventAccepted.class))
            .put("completed", count(history, ClientObservation.StatusReturned.class))
            .put("rows", history.journal().stream().mapToLong(it -> it.rows().size()).sum())
            .put("effects", history.effects().size())
            .put("effectsTwiceAfterUnknownOutcome", countDuplicateEffects(history));
    ObjectNode again = json.putObject("askedAgainAfter");
    unexpectedStatuses.forEach(again::put);
    leftOut.forEach(json.putArray("leftOut")::add);
    json.put("broken", violations.size());
    ArrayNode shown = json.putArray("breaches");
    violations.stream().limit(MAX_LISTED).map(Violation::text).forEach(shown::add);
    return new PartitionTestReport(json, violations);
  }

  private static long count(PartitionTestHistory history, Class<? extends ClientObservation> kind) {
    return history.observations().stream().filter(kind::isInstance).count();
  }

  private static long countDuplicateEffects(PartitionTestHistory history) {
    Map<String, Long> times =
        history.effects().stream().collect(groupingBy(ExternalEffect::key, counting()));
    return times.values().stream().mapToLong(it -> it - 1).sum();
  }

  String text() {
    StringBuilder text = new StringBuilder();
    json.properties()
        .forEach(
            it -> {
              if (!it.getKey().equals("breaches")) {
                text.append("%-32s %s%n".formatted(it.getKey(), it.getValue()));
              }
            });
    Map<String, Long> rules =
        new TreeMap<>(violations.stream().collect(groupingBy(Violation::rule, counting())));
    rules.forEach((rule, times) -> text.append("BROKEN %d times: %s%n".formatted(times, rule)));
    violations.stream()
        .limit(MAX_LISTED)
        .forEach(it -> text.append("  ").append(it.text()).append('\n'));
    return text.toString().stripTrailing();
  }
}
