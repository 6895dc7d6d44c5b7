package io.signalbox.agents.guardrail.enforcement;

import io.signalbox.protocol.guardrail.GuardrailReport.Verdict;
import io.signalbox.protocol.guardrail.GuardrailStage;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import kamon.Kamon;
import kamon.metric.Metric;
import kamon.tag.TagSet;

/** Records the number and duration of guardrail evaluations by stage and verdict. */
final class GuardrailMetrics {
  private static final Metric.Timer DURATION =
      Kamon.timer(
          "signalbox.guardrail.duration",
          "Time taken by the guardrails to reach a verdict on one piece of content");

  static void recordEvaluation(GuardrailStage stage, Verdict verdict, long micros) {
    var tags =
        TagSet.of("stage", stage.text())
            .withTag("verdict", verdict.name().toLowerCase(Locale.ROOT));
    DURATION.withTags(tags).record(Duration.of(micros, ChronoUnit.MICROS));
  }
}
