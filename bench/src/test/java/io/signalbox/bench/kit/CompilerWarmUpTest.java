package io.signalbox.bench.kit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class CompilerWarmUpTest {
  @Test
  void aCompilerIsQuietIfItNeitherWorksNorWaitsForAProcessor() {
    assertThat(new CompilerWarmUp.CompilerTime(49, 499).isQuietDuring(1_000)).isTrue();
    assertThat(new CompilerWarmUp.CompilerTime(50, 0).isQuietDuring(1_000)).isFalse();
    assertThat(new CompilerWarmUp.CompilerTime(10, 500).isQuietDuring(1_000)).isFalse();
  }

  @Test
  void aWarmUpEndsAtItsLimitAndSaysSo() throws Exception {
    var warmUp = CompilerWarmUp.run("unknown", List.of(-1L), Duration.ofMillis(20), () -> {});
    assertThat(warmUp.quiet()).isFalse();
    assertThat(warmUp.describe()).contains(" not ");
  }
}
