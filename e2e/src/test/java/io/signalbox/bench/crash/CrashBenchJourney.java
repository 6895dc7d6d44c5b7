package io.signalbox.bench.crash;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.bench.kit.BenchmarkOptions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The short form of {@code ./signalbox bench crash}. */
@Tag("long")
class CrashBenchJourney {
  @Test
  void killedServersLoseNothingAndDoNothingTwiceUnnoticed() throws Exception {
    CrashBenchmark bench = new CrashBenchmark();
    BenchmarkOptions options =
        BenchmarkOptions.parse(
            List.of("--runs", "20", "--kills", "3", "--seed", "7"), bench.options(), bench.flags());
    assertThat(bench.run(options)).isZero();
  }
}
