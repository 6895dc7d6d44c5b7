package io.signalbox.bench.tools;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.bench.kit.BenchmarkResults;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A short form of {@code ./signalbox bench tools}. */
@Tag("long")
class ToolsBenchJourney {
  @Test
  void aLargeCatalogIsCheapToListToKeepAndToCall() throws Exception {
    BenchmarkResults results = ToolsBenchmark.measure(500);
    assertThat(results.get("listBytes")).isGreaterThan(600_000);
    assertThat(results.get("listBytesWithSearch")).isBetween(100L, 5_000L);
    assertThat(results.get("statementsPerCall")).isBetween(2L, 5L);
    assertThat(results.get("bytesPerCallBesideContent")).isLessThan(7_300);
    assertThat(results.get("catalogReadsWhileIdle")).isZero();
  }
}
