package io.signalbox.protocol.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.encryption.ContentCipher;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EncryptedSnapshotTest {
  record State(List<String> results) {}

  private static final State STATE =
      new State(
          IntStream.range(0, 5000).mapToObj("Order %d has been shipped."::formatted).toList());

  private final JsonSnapshotSerializer serializer =
      new JsonSnapshotSerializer(1, "state", Json.MAPPER, State.class) {};
  private final ContentCipher key = ContentCipher.generate();

  @Test
  void aSnapshotIsCompressedAndReadBack() throws Exception {
    EncryptedSnapshot snapshot = EncryptedSnapshot.of(STATE, serializer, key);

    assertThat(snapshot.box().length).isLessThan(serializer.toBinary(STATE).length / 4);
    assertThat(snapshot.stateName()).isEqualTo("state");
    assertThat(snapshot.decrypt(serializer, key)).isEqualTo(STATE);
  }

  @Test
  void anUncompressedSnapshotOfAnEarlierReleaseIsRead() throws Exception {
    EncryptedSnapshot snapshot =
        new EncryptedSnapshot("state", key.encrypt(serializer.toBinary(STATE)));

    assertThat(snapshot.decrypt(serializer, key)).isEqualTo(STATE);
  }
}
