package io.signalbox.bench.partitions;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.partitions.Checker.Breach;
import io.signalbox.bench.partitions.History.Effect;
import io.signalbox.bench.partitions.History.Told;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The result of a test: the injected faults, the gateway's work, and the violated guarantees. */
record Verdict(ObjectNode json, List<Breach> breaches) {
  private static final int SHOWN = 50;

  Verdict {
    breaches = List.copyOf(breaches);
  }

  /**
   * Builds the report.
   *
   * @param restarts the number of node restarts
   * @param unwanted how often each status made a client retry
   */
  static Verdict of(
      long seed,
      Plan plan,
      List<String> leftOut,
      int restarts,
      Duration taken,
      Map<String, Integer> unwanted,
      History history) {
    List<Breach> breaches = Checker.breaches(history);
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put("seed", seed)
            .put("seconds", taken.toSeconds())
            .put("faults", plan.troubles().size())
            .put("nodesStartedAgain", restarts)
            .put("runs", count(history, Told.Started.class))
            .put("events", count(history, Told.Taken.class))
            .put("completed", count(history, Told.Shown.class))
            .put("rows", history.journal().stream().mapToLong(it -> it.rows().size()).sum())
            .put("effects", history.effects().size())
            .put("effectsTwiceAfterUnknownOutcome", twice(history));
    ObjectNode again = json.putObject("askedAgainAfter");
    unwanted.forEach(again::put);
    leftOut.forEach(json.putArray("leftOut")::add);
    json.put("broken", breaches.size());
    ArrayNode shown = json.putArray("breaches");
    breaches.stream().limit(SHOWN).map(Breach::text).forEach(shown::add);
    return new Verdict(json, breaches);
  }

  private static long count(History history, Class<? extends Told> kind) {
    return history.told().stream().filter(kind::isInstance).count();
  }

  private static long twice(History history) {
    Map<String, Long> times =
        history.effects().stream().collect(groupingBy(Effect::key, counting()));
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
        new TreeMap<>(breaches.stream().collect(groupingBy(Breach::rule, counting())));
    rules.forEach((rule, times) -> text.append("BROKEN %d times: %s%n".formatted(times, rule)));
    breaches.stream().limit(SHOWN).forEach(it -> text.append("  ").append(it.text()).append('\n'));
    return text.toString().stripTrailing();
  }
}
