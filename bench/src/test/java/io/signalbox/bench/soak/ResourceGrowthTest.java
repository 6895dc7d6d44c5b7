package io.signalbox.bench.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ResourceGrowthTest {
  @Test
  void steadyGrowthIsDetected() {
    assertThat(files(i -> 50 + i).grows()).isTrue();
  }

  @Test
  void oneOutlierIsNoGrowth() {
    assertThat(files(i -> i == 29 ? 5000 : 50).grows()).isFalse();
  }

  private static ResourceGrowth files(java.util.function.IntUnaryOperator count) {
    List<ResourceUsage> seen =
        IntStream.range(0, 30)
            .mapToObj(i -> new ResourceUsage(0, 0, 0, count.applyAsInt(i)))
            .toList();
    return ResourceGrowth.of("files", seen, ResourceUsage::files, 8);
  }
}
