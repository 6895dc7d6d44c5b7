package io.signalbox.bench.scale;

import io.signalbox.bench.kit.BenchmarkOptions;
import org.junit.jupiter.api.Test;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import static org.assertj.core.api.Assertions.assertThat;

/** A short form of {@code ./signalbox bench scale}. */
@Tag("long")
class ScaleBenchJourney {
  @Test
  void threeNodesAreQuietAndNeedFewMoreStatementsThanOne() throws Exception {
    var options = new BenchmarkOptions(true, false, Map.of("parts", "statements"));
    assertThat(new ScaleBench().run(options)).isZero();
  }
}
