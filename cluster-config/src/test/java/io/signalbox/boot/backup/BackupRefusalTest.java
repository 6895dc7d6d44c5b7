package io.signalbox.boot.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.cluster.FormatLevel;
import io.signalbox.protocol.support.platform.BuildInfo;
import io.signalbox.runtime.encryption.MasterKeyCheck;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restore names the cause of its refusal, and has not even created the data folder by then. */
class BackupRefusalTest {
  private static final BackupProgress SILENT = new BackupProgress(_ -> {});
  private static final BackupManifest PLAIN = manifest(BuildInfo.VERSION, FormatLevel.NEWEST);

  @TempDir private Path home;

  @Test
  void anIncompleteOrDamagedFileIsRefused() throws IOException {
    byte[] whole = Files.readAllBytes(write(PLAIN, "database/base/1"));
    assertThat(new BackupReader(file()).verify(SILENT)).isGreaterThan(100_000);
    for (int length : List.of(0, 20, whole.length / 2, whole.length - 1)) {
      Files.write(file(), Arrays.copyOf(whole, length));
      assertThat(restore()).as("%d bytes", length).isEqualTo("truncated");
    }
    for (int position : List.of(whole.length / 2, whole.length - 6)) {
      byte[] damaged = whole.clone();
      damaged[position] ^= 1;
      Files.write(file(), damaged);
      assertThat(restore()).as("byte %d", position).isEqualTo("damaged");
    }
    Files.writeString(file(), "This is some other file.");
    assertThat(restore()).isEqualTo("not_a_backup");
  }

  @Test
  void aBackupThatWasClosedBeforeItsEndIsIncomplete() throws IOException {
    try (OutputStream out = Files.newOutputStream(file());
        BackupWriter writer = new BackupWriter(out, PLAIN, SILENT)) {
      writer.under(BackupWriter.DATABASE).addFolder("base");
    }
    assertThat(restore()).isEqualTo("truncated");
  }

  @Test
  void noEntryLeavesItsFolder() throws IOException {
    for (String name :
        List.of("database/../x", "spool/../content.key", "database//x", "admin.key")) {
      write(PLAIN, name);
      assertThat(restore()).as(name).isEqualTo("damaged");
    }
    try (var tar =
        new TarArchiveOutputStream(new GZIPOutputStream(Files.newOutputStream(file())))) {
      byte[] manifest = Json.MAPPER.writeValueAsBytes(PLAIN);
      var first = new TarArchiveEntry(BackupWriter.MANIFEST);
      first.setSize(manifest.length);
      tar.putArchiveEntry(first);
      tar.write(manifest);
      tar.closeArchiveEntry();
      var link = new TarArchiveEntry("database/base", TarConstants.LF_SYMLINK);
      link.setLinkName(home.toString());
      tar.putArchiveEntry(link);
      tar.closeArchiveEntry();
    }
    assertThat(restore()).isEqualTo("damaged");
  }

  @Test
  void aNewerReleasesBackupIsRefused() throws IOException {
    write(manifest("99.0.0", FormatLevel.NEWEST), "database/x");
    assertThat(restore()).isEqualTo("newer_release");
    write(manifest(BuildInfo.VERSION, FormatLevel.NEWEST + 1), "database/x");
    assertThat(restore()).isEqualTo("newer_release");
  }

  @Test
  void everyKeyOfARotationIsNeeded() throws IOException {
    Path keys = Files.createDirectory(home.resolve("keys"));
    Path key = Files.write(keys.resolve("content.key"), List.of("1".repeat(64), "2".repeat(64)));
    String[] ids = MasterKeyCheck.readIds(key).toArray(String[]::new);
    write(manifest(BuildInfo.VERSION, FormatLevel.NEWEST, ids), "database/../x");
    assertThat(restore()).isEqualTo("key_missing");
    assertThat(restore("--keys", keys.toString())).as("the next check").isEqualTo("damaged");
    Files.write(key, List.of("1".repeat(64)));
    assertThat(restore("--keys", keys.toString())).isEqualTo("key_wrong");
    Files.writeString(key, "no key");
    assertThat(restore("--keys", keys.toString())).isEqualTo("key_wrong");
  }

  @Test
  void bothCommandsServeOnlyAnEmbeddedDatabase() throws IOException {
    String[] external = {"--db-url", "postgresql://127.0.0.1:1/signalbox"};
    assertThat(run("backup")).isEqualTo("no_database");
    assertThat(run("backup", external)).isEqualTo("external_database");
    assertThat(restore(external)).isEqualTo("external_database");
  }

  private static BackupManifest manifest(String release, int level, String... keys) {
    return new BackupManifest(release, level, Instant.EPOCH, List.of(keys));
  }

  private Path file() {
    return home.resolve("backup");
  }

  private Path write(BackupManifest manifest, String name) throws IOException {
    byte[] content = new byte[200_000];
    new Random(1).nextBytes(content);
    try (OutputStream out = Files.newOutputStream(file());
        BackupWriter writer = new BackupWriter(out, manifest, SILENT)) {
      writer.under("").addBytes(name, content);
      writer.under(BackupWriter.DATABASE).addBytes("backup_label", new byte[1]);
    }
    return file();
  }

  private String restore(String... options) throws IOException {
    return run("restore", options);
  }

  /** Returns the code of the refusal. */
  private String run(String command, String... options) throws IOException {
    Path data = home.resolve("data");
    var args = new ArrayList<>(List.of(command, file().toString(), "--json", "--data=" + data));
    args.addAll(List.of(options));
    var json = new ByteArrayOutputStream();
    var silent = new PrintStream(OutputStream.nullOutputStream(), true, UTF_8);
    assertThat(BackupCommand.run(args, Map.of(), new PrintStream(json, true, UTF_8), silent))
        .isOne();
    assertThat(data).doesNotExist();
    return Json.MAPPER.readTree(json.toByteArray()).path("error").asText();
  }
}
