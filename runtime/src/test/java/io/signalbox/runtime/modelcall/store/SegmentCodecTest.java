package io.signalbox.runtime.modelcall.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.runtime.modelcall.store.SplitRequest.RequestBlock;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SegmentCodecTest {
  @Test
  void compactContentThatDoesNotCompressIsReadBack() {
    Optional<ContentCipher> cipher = Optional.of(ContentCipher.generate());
    for (int length : List.of(0, 1, 300, 4092, 4093)) {
      byte[] bytes = new byte[length];
      new Random(length).nextBytes(bytes);
      byte[] stored = SegmentCodec.encodeCompact(List.of(RequestBlock.of(bytes)), cipher);
      RequestBlock read = SegmentCodec.decode(stored, cipher).orElseThrow().getFirst();
      assertThat(Arrays.copyOfRange(read.source(), read.start(), read.end())).isEqualTo(bytes);
      assertThat(SegmentCodec.decode(stored, Optional.empty())).isEmpty();
    }
  }

  @Test
  void storedContentThatUsesTheWholeDictionaryStaysReadable() {
    byte[] stored = Base64.getDecoder().decode("AgAABQVjYGBlrB4tBEcLwdFCcLQQHKmFIAA=");
    RequestBlock read = SegmentCodec.decode(stored, Optional.empty()).orElseThrow().getFirst();
    assertThat(Sha256.hex(Arrays.copyOfRange(read.source(), read.start(), read.end())))
        .isEqualTo("46d291d412baeec127b8f4b8edda358ab979b0c9de9c74a215f9057e59b5d0e4");
  }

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
