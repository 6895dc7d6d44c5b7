package io.signalbox.runtime.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.quota.Bill;
import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.quota.EvaluationRuns;
import io.signalbox.protocol.quota.QuotaAmounts;
import io.signalbox.protocol.quota.QuotaReply;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EvaluationCountersTest {
  private static final Instant NOW = Instant.parse("2026-01-31T23:00:00Z");

  @Test
  void trialsTakeAtMostHalfOfATenantsCounters() {
    var decider =
        new QuotaDecider(
            List.of(), new QuotaDecider.Bounds(6, Duration.ofMinutes(1)), QuotaState.EMPTY, NOW);
    String evaluation = EvaluationRuns.evaluationId(NOW, 1);

    List<Boolean> granted =
        IntStream.rangeClosed(1, 4)
            .mapToObj(it -> EvaluationRuns.name(evaluation, Optional.of(100L), true, it, 1))
            .map(run -> new Bill("t", run, Map.of(Budget.RUN, run), new QuotaAmounts(1, 0, 1, 0)))
            .map(it -> decider.reserve(it, NOW) instanceof QuotaReply.Granted)
            .toList();

    assertThat(granted).containsExactly(true, true, true, false);
  }
}
