package io.signalbox.runtime.encryption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.protocol.encryption.ContentCipher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MasterKeysTest {
  private static final String OLD = "0a".repeat(32);
  private static final String NEW = "1b".repeat(32);

  @TempDir private Path folder;
  private Path file = Path.of("content.key");

  @BeforeEach
  void place() {
    file = folder.resolve(file);
  }

  @Test
  void aKeyIsGeneratedOnceAndReadableOnlyByItsOwner() throws IOException {
    MasterKeys.createIfAbsent(file);
    String made = Files.readString(file);
    MasterKeys.createIfAbsent(file);
    assertThat(Files.readString(file)).isEqualTo(made).hasSize(65);
    assertThat(Files.getPosixFilePermissions(file)).hasSize(2);
    assertThat(folder.toFile().list()).hasSize(1);
  }

  @Test
  void theFirstLineWrapsAndTheOthersStillUnwrap() throws IOException {
    Files.writeString(file, OLD + "\n");
    MasterKeys before = MasterKeys.read(file);
    ContentCipher seal = ContentCipher.generate();
    byte[] wrapped = before.wrap(seal);
    Files.write(file, List.of(NEW, "", OLD));
    MasterKeys after = MasterKeys.read(file);
    assertThat(after.currentId()).isNotEqualTo(before.currentId());
    assertThat(after.unwrap(before.currentId(), wrapped).key()).isEqualTo(seal.key());
  }

  @Test
  void aKeyWrappedByADestroyedMasterKeyCannotBeUnwrapped() throws IOException {
    Files.writeString(file, OLD);
    MasterKeys before = MasterKeys.read(file);
    byte[] wrapped = before.wrap(ContentCipher.generate());
    Files.writeString(file, NEW);
    MasterKeys after = MasterKeys.read(file);
    assertThatThrownBy(() -> after.unwrap(before.currentId(), wrapped))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining(before.currentId());
    assertThatThrownBy(() -> after.unwrap(after.currentId(), wrapped))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void anInvalidKeyIsRefused() throws IOException {
    for (String text : List.of("", "abc", "0a".repeat(31), "xy".repeat(32))) {
      Files.writeString(file, text);
      assertThatThrownBy(() -> MasterKeys.read(file)).isInstanceOf(IOException.class);
    }
  }
}
