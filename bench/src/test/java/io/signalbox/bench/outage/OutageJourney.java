package io.signalbox.bench.outage;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.bench.kit.BenchmarkOptions;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The short form of {@code ./signalbox bench outage}. */
@Tag("long")
class OutageJourney {
  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void noCallAtASurvivingNodeFailsAndTheCountsMatchTheBill() throws Exception {
    OutageBenchmark bench = new OutageBenchmark();
    assertThat(
            bench.run(BenchmarkOptions.parse(List.of("--quick"), bench.options(), bench.flags())))
        .isZero();
  }
}
