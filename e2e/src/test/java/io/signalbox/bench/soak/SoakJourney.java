package io.signalbox.bench.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.bench.kit.BenchmarkOptions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The short form of {@code ./signalbox bench soak}. */
@Tag("long")
class SoakJourney {
  @Test
  void underSteadyLoadNothingGrows() throws Exception {
    SoakBenchmark bench = new SoakBenchmark();
    // beside the other journeys of this module it does not find out all that the server can do
    BenchmarkOptions options =
        BenchmarkOptions.parse(List.of("--quick", "--load", "50"), bench.options(), bench.flags());
    assertThat(bench.run(options)).isZero();
  }
}
