package io.signalbox.agents.guard.watch;

import io.signalbox.protocol.guard.Guarded.Verdict;
import io.signalbox.protocol.guard.Stage;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import kamon.Kamon;
import kamon.metric.Metric;
import kamon.tag.TagSet;

/** Records the number and duration of guardrail evaluations by stage and verdict. */
final class Meters {
  private static final Metric.Timer DURATION =
      Kamon.timer(
          "signalbox.guard.duration",
          "Time taken by the guardrails to reach a verdict on one piece of content");

  private Meters() {}

  static void note(Stage stage, Verdict verdict, long micros) {
    DURATION
        .withTags(
            TagSet.of("stage", stage.text())
                .withTag("verdict", verdict.name().toLowerCase(Locale.ROOT)))
        .record(Duration.of(micros, ChronoUnit.MICROS));
  }
}
