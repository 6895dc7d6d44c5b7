package io.signalbox.runtime.thread;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SegmentCodecTest {
  @Test
  void aBlockOfAnyLengthIsReadBack() {
    Random random = new Random(34);
    for (int length = 0; length < 600; length++) {
      byte[] bytes = new byte[length];
      random.nextBytes(bytes);
      byte[] stored = SegmentCodec.encode(List.of(RequestBlock.of(bytes)), Optional.empty());
      RequestBlock read = SegmentCodec.decode(stored, Optional.empty()).orElseThrow().getFirst();
      assertThat(Arrays.copyOfRange(read.source(), read.start(), read.end())).isEqualTo(bytes);
    }
  }
}
