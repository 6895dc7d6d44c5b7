package io.signalbox.boot.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.postgres.FolderIdentity.Stamp;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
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
    Instant written = Instant.parse("2027-01-06T12:00:00.123456Z");
    Instant later = written.plusSeconds(10);
    String time = written.toString();
    String rounded = "2027-01-06T12:00:00Z";
    Stamp stored = new Stamp("noon", "7", time);
    assertThat(new Stamp("noon", "8", rounded).isOfSameFile(stored, later)).isTrue();
    assertThat(new Stamp("night", "7", time).isOfSameFile(stored, written)).isFalse();
    assertThat(new Stamp("", "7", time).isOfSameFile(stored, later)).as("a new owner").isTrue();
    assertThat(new Stamp("", "8", time).isOfSameFile(stored, written)).as("a new mount").isTrue();
    assertThat(new Stamp("", "8", time).isOfSameFile(stored, later)).as("a copy").isFalse();
    assertThat(new Stamp("", "7", rounded).isOfSameFile(stored, written)).isFalse();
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
