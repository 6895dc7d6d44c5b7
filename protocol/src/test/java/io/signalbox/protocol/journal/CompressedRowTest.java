package io.signalbox.protocol.journal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.encryption.ContentRestorer;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CompressedRowTest {
  private static final ContentCipher KEY = ContentCipher.of(new byte[32]);

  record TextBatch(int number, JsonNode text) {}

  @Test
  void compressedContentIsSmallerAndStillNeedsItsKey() {
    byte[] stored = JournalRow.compressed(words(200), KEY).bytes();

    assertThat(stored).hasSizeLessThan(200);
    assertThat(read(stored)).isEqualTo(words(200));
    assertThat(JournalRow.read(stored, TextBatch.class).batch().text())
        .isEqualTo(ContentRestorer.ERASED);
  }

  @Test
  void compressionHidesNoLargeValueFromTheLimits() {
    assertThat(JournalRow.compressed(words(200), KEY).size()).isGreaterThan(1_000);
    byte[] large = JournalRow.compressed(words(2_000), KEY).bytes();
    assertThat(large).hasSizeGreaterThan(10_000);
    assertThat(read(large)).isEqualTo(words(2_000));
  }

  @Test
  void aStoredRowStaysReadable() {
    String row =
        "{\"number\":1,\"text\":0,\"sealed\":\"AAAAAAAAAAAAAAAAzqdD0cY2QaEoBJTLn7VeeEZ9DyFbBj5/0SiRuCiMd/gVaLCp+gC3iJw=\"}";

    assertThat(read(row.getBytes(UTF_8))).isEqualTo(words(200));
  }

  private static TextBatch words(int count) {
    return new TextBatch(1, TextNode.valueOf("word ".repeat(count)));
  }

  private static TextBatch read(byte[] stored) {
    return JournalRow.read(stored, TextBatch.class, Optional.of(KEY)).batch();
  }
}
