package io.signalbox.agents.tool;

import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import java.time.Duration;
import java.util.Locale;
import kamon.Kamon;
import kamon.metric.Metric;
import kamon.tag.TagSet;

/** Counts and times outbound calls by tool, mode and result. */
final class ToolCallMetrics {
  private static final Metric.Counter CALLS =
      Kamon.counter(
          "signalbox.tool.calls",
          "Number of outbound calls, including probes for the outcome of earlier calls.");
  private static final Metric.Timer DURATION =
      Kamon.timer(
          "signalbox.tool.call.duration",
          "Time from the start of an outbound call to its outcome.");

  private ToolCallMetrics() {}

  static void recordCall(Perform call, Duration duration, Outcome outcome) {
    var tool = call.tool().map(it -> it.name()).orElse(call.kind().text());
    var tags = TagSet.of("tool", tool).withTag("mode", call.mode().name().toLowerCase(Locale.ROOT));
    DURATION.withTags(tags).record(duration);
    CALLS.withTags(tags.withTag("result", resultTag(outcome))).increment();
  }

  private static String resultTag(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Succeeded _ -> "succeeded";
      case Outcome.Failed failed -> Integer.toString(failed.status());
      case Outcome.Unknown _ -> "unknown";
      case Outcome.Absent _ -> "absent";
    };
  }
}
