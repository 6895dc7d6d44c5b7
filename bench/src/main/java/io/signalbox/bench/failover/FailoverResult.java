package io.signalbox.bench.failover;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The result of the failover benchmark.
 *
 * @param oldest for each kill of the oldest node, the seconds until all runs had resumed
 * @param others the same for the other nodes
 * @param falseDowns the nodes that were declared down although they only paused
 * @param lost the runs that are no longer active
 * @param broken the steps that were skipped, or repeated although settled
 */
record FailoverResult(
    List<Double> oldest,
    List<Double> others,
    int minutes,
    int pauses,
    int falseDowns,
    int lost,
    long broken,
    long resent,
    String violationSummary) {
  private static final double MEDIAN_TARGET = 10;
  private static final double WORST_TARGET = 15;

  FailoverResult {
    oldest = List.copyOf(oldest);
    others = List.copyOf(others);
  }

  static FailoverResult ofKills(List<Double> oldest, List<Double> others) {
    return new FailoverResult(oldest, others, 0, 0, 0, 0, 0, 0, "");
  }

  static FailoverResult ofPauses(int minutes, int pauses, int falseDowns) {
    return new FailoverResult(List.of(), List.of(), minutes, pauses, falseDowns, 0, 0, 0, "");
  }

  FailoverResult withViolations(int lostRuns, long brokenSteps, StepRecorder recorder) {
    return new FailoverResult(
        oldest,
        others,
        minutes,
        pauses,
        falseDowns,
        lostRuns,
        brokenSteps,
        recorder.resent(),
        recorder.describeViolations());
  }

  boolean passed() {
    return lost == 0
        && broken == 0
        && falseDowns == 0
        && median(all()) <= MEDIAN_TARGET
        && worst(all()) <= WORST_TARGET;
  }

  private List<Double> all() {
    return Stream.concat(oldest.stream(), others.stream()).toList();
  }

  private static double median(List<Double> seconds) {
    List<Double> sorted = seconds.stream().sorted().toList();
    int middle = sorted.size() / 2;
    if (sorted.isEmpty()) {
      return 0;
    }
    return sorted.size() % 2 == 1
        ? sorted.get(middle)
        : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
  }

  private static double worst(List<Double> seconds) {
    return seconds.stream().mapToDouble(it -> it).max().orElse(0);
  }

  ObjectNode json() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    if (pauses > 0) {
      json.put("minutes", minutes).put("pauses", pauses).put("falseDowns", falseDowns);
    } else {
      json.put("medianSeconds", rounded(median(all()))).put("worstSeconds", rounded(worst(all())));
      oldest.forEach(json.putArray("oldestKilled")::add);
      others.forEach(json.putArray("anotherKilled")::add);
    }
    return json.put("lostRuns", lost)
        .put("brokenSteps", broken)
        .put("resentCalls", resent)
        .put("kept", passed());
  }

  private static double rounded(double seconds) {
    return Math.round(seconds * 100) / 100.0;
  }

  String text() {
    String seen =
        pauses > 0
            ? "%d pauses of up to 1 s in %d min: %d nodes taken for dead%n"
                .formatted(pauses, minutes, falseDowns)
            : String.format(
                Locale.ROOT,
                "%d kills: every run active again after %.1f s (median), %.1f s (worst); the oldest"
                    + " node %.1f / %.1f, another %.1f / %.1f%n",
                all().size(),
                median(all()),
                worst(all()),
                median(oldest),
                worst(oldest),
                median(others),
                worst(others));
    return seen
        + "%d runs lost, %s; %d calls of unknown outcome sent again%n"
            .formatted(lost, violationSummary, resent)
        + (passed() ? "" : "NOT as promised\n");
  }
}
