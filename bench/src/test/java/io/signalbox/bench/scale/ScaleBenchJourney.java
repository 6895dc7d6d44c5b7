package io.signalbox.bench.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.bench.kit.BenchmarkOptions;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A short form of {@code ./signalbox bench scale}. */
@Tag("long")
class ScaleBenchJourney {
  @Test
  void threeNodesAreQuietAndNeedFewMoreStatementsThanOne() throws Exception {
    var options = new BenchmarkOptions(true, false, Map.of("parts", "statements"));
    assertThat(new ScaleBench().run(options)).isZero();
  }
}
