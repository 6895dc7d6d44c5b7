package io.signalbox.protocol.journal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.encryption.ContentRestorer;
import java.math.BigInteger;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CompressedRowTest {
  private static final ContentCipher KEY = ContentCipher.of(new byte[32]);

  record TextBatch(int number, JsonNode text) {}

  @Test
  void compressedContentIsSmallerAndStillNeedsItsKey() {
    byte[] stored = JournalRow.compressed(words(300), KEY).bytes();

    assertThat(stored).hasSizeLessThan(200);
    assertThat(read(stored)).isEqualTo(words(300));
    assertThat(JournalRow.read(stored, TextBatch.class).batch().text())
        .isEqualTo(ContentRestorer.ERASED);
  }

  @Test
  void shortContentIsOnlyEncrypted() {
    byte[] stored = JournalRow.compressed(words(200), KEY).bytes();

    assertThat(stored).hasSizeGreaterThan(1_000);
    assertThat(new String(stored, UTF_8)).doesNotContain("word ");
    assertThat(read(stored)).isEqualTo(words(200));
  }

  @Test
  void compressionHidesNoLargeValueFromTheLimits() {
    assertThat(JournalRow.compressed(words(300), KEY).size()).isGreaterThan(1_500);
    byte[] large = JournalRow.compressed(words(20_000), KEY).bytes();
    assertThat(large).hasSizeBetween(40_000, 45_000);
    assertThat(read(large)).isEqualTo(words(20_000));
  }

  @ParameterizedTest
  @ValueSource(ints = {1_000, 6_000, 28_000})
  void aTextThatARowRepeatsIsStoredOnce(int length) {
    String reply = new BigInteger(5 * length, new Random(1)).toString(32);
    var once = new TextBatch(1, Json.object().put("content", reply));
    var twice = new TextBatch(1, Json.object().put("content", reply).put("reply", reply));
    byte[] stored = JournalRow.compressed(twice, KEY).bytes();

    assertThat(stored).hasSizeLessThan(JournalRow.compressed(once, KEY).bytes().length * 11 / 10);
    assertThat(read(stored)).isEqualTo(twice);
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
