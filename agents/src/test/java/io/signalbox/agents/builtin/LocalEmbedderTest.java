package io.signalbox.agents.builtin;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.support.platform.Installation;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LocalEmbedderTest {
  @Test
  void theEndOfALongTextCounts() {
    String start = "The office opens at nine and closes at five. ".repeat(16);
    List<float[]> vectors =
        new LocalEmbedder(Installation.current())
            .of(
                List.of(
                    "Where can I leave my car?",
                    start + "Parking is free in the garage. ".repeat(10),
                    start + "Soup is served in the canteen. ".repeat(10)));

    assertThat(product(vectors.get(0), vectors.get(1)))
        .isGreaterThan(product(vectors.get(0), vectors.get(2)) + 0.05);
  }

  private static double product(float[] first, float[] second) {
    return IntStream.range(0, first.length).mapToDouble(i -> first[i] * second[i]).sum();
  }
}
