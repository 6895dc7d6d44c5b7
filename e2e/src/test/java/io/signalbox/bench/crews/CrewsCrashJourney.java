package io.signalbox.bench.crews;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.bench.kit.BenchmarkOptions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The short form of {@code bench crews}. */
@Tag("long")
class CrewsCrashJourney {
  @Test
  void crewsSurviveTheLossOfANode() throws Exception {
    CrewsBenchmark bench = new CrewsBenchmark();
    assertThat(
            bench.run(BenchmarkOptions.parse(List.of("--quick"), bench.options(), bench.flags())))
        .isZero();
  }
}
