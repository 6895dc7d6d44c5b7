package io.signalbox.agents.hands;

import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import java.time.Duration;
import java.util.Locale;
import kamon.Kamon;
import kamon.metric.Metric;
import kamon.tag.TagSet;

/** Counts and times outbound calls by tool, mode and result. */
final class Meter {
  private static final Metric.Counter CALLS =
      Kamon.counter(
          "signalbox.hands.calls",
          "Number of outbound calls, including probes for the outcome of earlier calls.");
  private static final Metric.Timer DURATION =
      Kamon.timer(
          "signalbox.hands.call.duration",
          "Time from the start of an outbound call to its outcome.");

  private Meter() {}

  static void note(Perform order, Duration took, Outcome outcome) {
    var tool = order.tool().map(it -> it.name()).orElse(order.kind().text());
    var tags =
        TagSet.of("tool", tool).withTag("mode", order.mode().name().toLowerCase(Locale.ROOT));
    DURATION.withTags(tags).record(took);
    CALLS.withTags(tags.withTag("result", result(outcome))).increment();
  }

  private static String result(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Succeeded _ -> "succeeded";
      case Outcome.Failed failed -> Integer.toString(failed.status());
      case Outcome.Unknown _ -> "unknown";
      case Outcome.Absent _ -> "absent";
    };
  }
}
