package io.signalbox.bench.rolling;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.bench.kit.BenchmarkOptions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The short form of {@code ./signalbox bench streams}. */
@Tag("long")
class RollingStreamsJourney {
  @Test
  void aRollingRestartBreaksNoStream() throws Exception {
    RollingStreamsBenchmark bench = new RollingStreamsBenchmark();
    assertThat(
            bench.run(BenchmarkOptions.parse(List.of("--quick"), bench.options(), bench.flags())))
        .isZero();
  }
}
