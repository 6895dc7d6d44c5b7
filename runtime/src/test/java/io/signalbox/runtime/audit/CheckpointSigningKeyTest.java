package io.signalbox.runtime.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointSigningKeyTest {
  @TempDir private Path folder = Path.of("");

  private Path file(String... lines) throws IOException {
    return Files.write(folder.resolve("own.key"), List.of(lines));
  }

  @Test
  void aMissingKeyIsGenerated() throws Exception {
    CheckpointSigningKey made = CheckpointSigningKey.loadOrCreate(folder.resolve("audit.key"));
    assertThat(CheckpointSigningKey.loadOrCreate(folder.resolve("audit.key")).id())
        .isEqualTo(made.id());
  }

  @Test
  void thePemFormatOfOpensslIsAccepted() throws Exception {
    CheckpointSigningKey made = CheckpointSigningKey.loadOrCreate(folder.resolve("audit.key"));
    List<String> keys = Files.readAllLines(folder.resolve("audit.key"));
    Path framed =
        file(
            "-----BEGIN PRIVATE KEY-----",
            keys.getFirst(),
            "-----END PRIVATE KEY-----",
            "-----BEGIN PUBLIC KEY-----",
            keys.getLast(),
            "-----END PUBLIC KEY-----");
    assertThat(CheckpointSigningKey.loadOrCreate(framed).id()).isEqualTo(made.id());
  }

  @Test
  void aFileThatHoldsNoKeySaysHowToMakeOne() throws Exception {
    assertThatThrownBy(() -> CheckpointSigner.validateKeyFile(file("secret")))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("openssl genpkey -algorithm ed25519");
  }

  @Test
  void keysOfTwoPairsAreRefused() throws Exception {
    var _ = CheckpointSigningKey.loadOrCreate(folder.resolve("one"));
    var _ = CheckpointSigningKey.loadOrCreate(folder.resolve("other"));
    Path mixed =
        file(
            Files.readAllLines(folder.resolve("one")).getFirst(),
            Files.readAllLines(folder.resolve("other")).getLast());
    assertThatThrownBy(() -> CheckpointSigner.validateKeyFile(mixed))
        .hasMessageContaining("do not belong together");
  }

  @Test
  void aFailureToGenerateTheKeyNamesTheFile() {
    assertThatThrownBy(() -> CheckpointSigner.validateKeyFile(Path.of("/proc/audit.key")))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("The audit key /proc/audit.key can be neither read nor created");
  }
}
