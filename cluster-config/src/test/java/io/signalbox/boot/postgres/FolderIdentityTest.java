package io.signalbox.boot.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.postgres.FolderIdentity.Stamp;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FolderIdentityTest {
  @TempDir private Path home;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "true  | true",
        "true  | mv a b && mv b a",
        "true  | chmod -R g+rw a && chown -R $(id -u) a",
        "true  | cp -pR a b",
        "false | mv a b && cp -R b a",
        "false | mv a b && cp -pR b a",
        "false | tar -cf a.tar a && rm -r a && tar -xpf a.tar",
        "false | tar -cf a.tar a && tar -xpf a.tar",
        "false | : >a/signalbox-identity"
      })
  void onlyTheFilesThemselvesAreTheOriginal(boolean isOriginal, String script) throws Exception {
    FolderIdentity identity = create();
    run(script);
    assertThat(identity.isOriginal()).isEqualTo(isOriginal);
    identity.renew();
    assertThat(identity.isOriginal()).isTrue();
  }

  @Test
  void anEarlierStateIsACopyEvenIfItOverwritesTheFilesInPlace() throws Exception {
    FolderIdentity identity = create();
    run("cp -pR a b");
    identity.renew();
    run("cp -p b/* a");
    assertThat(identity.isOriginal()).isFalse();
  }

  @Test
  void theInodeCountsOnlyWithoutATimeOfBirth() {
    Stamp stored = new Stamp("noon", "7", "later");
    assertThat(new Stamp("noon", "8", "touched").isOfSameFile(stored)).isTrue();
    assertThat(new Stamp("night", "7", "later").isOfSameFile(stored)).isFalse();
    assertThat(new Stamp("", "7", "later").isOfSameFile(stored)).isTrue();
    assertThat(new Stamp("", "8", "later").isOfSameFile(stored)).isFalse();
    assertThat(new Stamp("", "7", "rounded").isOfSameFile(stored)).isFalse();
  }

  private FolderIdentity create() throws IOException {
    var identity =
        new FolderIdentity(Files.createDirectory(home.resolve("a")), new PostgresAccount(-1));
    identity.renew();
    return identity;
  }

  private void run(String script) throws IOException, InterruptedException {
    var builder = new ProcessBuilder("sh", "-c", script).directory(home.toFile());
    Process process = builder.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }
}
