package io.signalbox.knowledge.encoder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.support.platform.Installation;
import io.signalbox.protocol.support.platform.Platform;
import java.util.List;
import java.util.Set;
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

  @Test
  void memoryIsRefusedWithBothRemedies() {
    assertThatExceptionOfType(RefusalException.class)
        .isThrownBy(
            () ->
                new LocalEmbedder(new Installation(Platform.LINUX_X86_64, Set.of()))
                    .of(List.of("a note")))
        .withMessageContainingAll(
            "unpack signalbox-embeddings-", "signalbox.agents.embeddings.model")
        .matches(it -> it.refusal().code().equals(ErrorCode.PART_NOT_INSTALLED.asField()));
  }

  private static double product(float[] first, float[] second) {
    return IntStream.range(0, first.length).mapToDouble(i -> first[i] * second[i]).sum();
  }
}
