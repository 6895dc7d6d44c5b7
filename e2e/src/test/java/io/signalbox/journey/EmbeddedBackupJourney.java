package io.signalbox.journey;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.boot.postgres.DataFolders;
import io.signalbox.boot.postgres.EmbeddedPostgres;
import io.signalbox.journey.RecordingService.Said;
import io.signalbox.runtime.encryption.MasterKeyCheck;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The default installation is backed up and restored as docs/operations/backup.md describes it. */
@Tag("long")
class EmbeddedBackupJourney {
  private static final String SECRET = "the-customer-is-called-Quibble";

  private Path home = Path.of("");

  @BeforeEach
  void unpack() throws IOException {
    home = TestDistribution.create("backup");
  }

  @AfterEach
  void clear() throws IOException {
    for (String name : List.of("data", "restored", "moved")) {
      EmbeddedPostgres.delete(home.resolve(name));
    }
    TestDataFolders.delete(home);
  }

  @Test
  void aBackupUnderLoadRestoresWholeAndFrozen() throws Exception {
    Path data = home.resolve("data");
    List<String> completed = new CopyOnWriteArrayList<>();
    List<String> before;
    try (RecordingService bank = RecordingService.open().on("/pay", _ -> Said.json(200, "{}"))) {
      try (ServerProcess server = start("data")) {
        Client client = server.ready();
        client.deploy("quick", "do: [{note: {set: {text: '${ .text }'}}}]");
        client.deploy(
            "pays",
            """
            do:
              - sign: {call: approval, with: {title: Pay, approvers: ['role:officer']}}
              - pay: {call: http, with: {method: post, endpoint: '%s/pay'}}
            """
                .formatted(bank.url()));
        client.waiting(client.start("pays", "id: invoice"), "approval");
        AtomicBoolean isLoaded = new AtomicBoolean(true);
        FutureTask<Void> load = new FutureTask<>(() -> work(client, completed, isLoaded), null);
        Thread.ofVirtual().start(load);
        Eventually.get("the load", completed::size, it -> it >= 20);
        Files.writeString(
            home.resolve("checkpoint.json"),
            Eventually.get(
                "a checkpoint",
                () -> client.get("/v1/audit/checkpoint?with=heads").response().body(),
                it -> it.contains("run|")));
        before = List.copyOf(completed);

        assertThat(shell(0, "./signalbox server backup backup --data data"))
            .contains("needs the master key " + keyId(data), "apart");

        assertThat(completed).hasSizeGreaterThan(before.size());
        isLoaded.set(false);
        load.get();
        approve(client);
        client.completed("invoice");
        client.completed(client.start("quick", "id: late"));
        assertThat(refusal("backup backup --data data")).isEqualTo("file_exists");
        assertThat(refusal("restore backup --data data")).isEqualTo("server_running");
      }
      assertThat(refusal("restore backup --data data")).isEqualTo("folder_has_data");
      assertHoldsNoSecret(data);
      shell(0, "mkdir keys && cp data/*.key keys && rm -r data");
      assertThat(refusal("restore backup --data restored")).isEqualTo("key_missing");
      interruptRestore();

      assertThat(shell(0, "./signalbox server restore backup --data restored --keys keys"))
          .contains(keyId(home.resolve("keys")), "admin.key was copied", "signalbox server resume");

      assertThat(shell(0, "./signalbox audit verify checkpoint.json --data restored"))
          .contains("The journal is intact.");
      try (ServerProcess server = start("restored")) {
        Client client = server.ready();
        assertThat(describeCopy(client)).contains("restored from a backup");
        for (String run : before) {
          assertThat(client.completed(run).toString()).contains(SECRET);
        }
        client.get("/v1/runs/late").problem(404);
        approve(client);
        assertThat(client.get("/v1/audit/verify").json().path("valid").asBoolean()).isTrue();

        CliSession.of(client, home.resolve("restored")).run("server", "resume", "--yes").expect(0);
        Eventually.get(
            "the payment's unknown outcome",
            () -> client.get("/v1/unknown-outcomes").json().toString(),
            it -> it.contains("invoice"));
        shell(0, "./signalbox server backup backup --force --data restored");
      }
      assertThat(describeCopy("restored")).as("a resumed copy after a restart").isEmpty();
      shell(0, "./signalbox server restore backup --data moved --keys keys");
      assertThat(describeCopy("moved"))
          .as("a resumed copy's backup")
          .contains("restored from a backup");
      assertThat(bank.received("/pay")).hasSize(1);
    }
  }

  @Test
  void aCopiedFolderStartsFrozenAndAMovedOneDoesNot() throws Exception {
    try (ServerProcess server = start("data")) {
      assertThat(describeCopy(server.ready())).isEmpty();
    }
    // The backup of a stopped server takes its spool along, and leaves the folder an original.
    shell(0, "mkdir -p data/spool/node-2 && echo entries >data/spool/node-2/7.spool && : >backup");
    shell(0, "./signalbox server backup backup --data data --force");
    assertThat(EmbeddedPostgres.find(home.resolve("data"))).isEmpty();
    assertThat(shell(0, "./signalbox server restore backup --data restored --keys data --json"))
        .contains("\"frozen\":true");
    assertThat(home.resolve("restored/spool/node-2/7.spool")).hasContent("entries");

    shell(0, "tar -C data -cf data.tar . && mv data moved");
    assertThat(describeCopy("moved")).as("a renamed folder").isEmpty();
    shell(0, "mkdir -m 711 data && tar -C data -xpf data.tar");
    assertThat(describeCopy("data")).contains("unpacked from an archive");

    // Release 0.7 wrote no marker.
    shell(0, "rm -r data moved/pg/data/signalbox-identity && cp -pR moved data");
    assertThat(describeCopy("data")).as("a copy of release 0.7's folder").contains("was copied");
    assertThat(describeCopy("moved")).as("an upgrade").isEmpty();
  }

  /** Kills a restore once it has begun to unpack, which must leave nothing that starts. */
  private void interruptRestore() throws Exception {
    Process restore = launch("exec ./signalbox server restore backup --data restored --keys keys");
    try (var lines = restore.inputReader(UTF_8)) {
      assertThat(lines.lines().anyMatch(it -> it.startsWith("Unpacking"))).isTrue();
      restore.destroyForcibly().waitFor();
    }
    assertThatThrownBy(() -> EmbeddedPostgres.start(home.resolve("restored")))
        .hasMessageContaining("was interrupted");
  }

  private void assertHoldsNoSecret(Path data) throws IOException {
    Path file = home.resolve("backup");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
      String content = new String(in.readAllBytes(), ISO_8859_1);
      assertThat(content.contains("invoice")).isTrue();
      assertThat(content.contains(SECRET)).isFalse();
      for (String name : List.of("content.key", "admin.key", "audit.key", "pg/password")) {
        String secret = Files.readAllLines(data.resolve(name)).getFirst();
        assertThat(content.contains(secret)).as(name).isFalse();
      }
    }
  }

  private static void work(Client client, List<String> completed, AtomicBoolean isLoaded) {
    try {
      while (isLoaded.get()) {
        String run = client.start("quick", "input: {text: " + SECRET + "}");
        client.completed(run);
        completed.add(run);
      }
    } catch (Exception e) {
      throw new AssertionError("A run failed during the backup.", e);
    }
  }

  private static void approve(Client client) throws Exception {
    // The run of a frozen copy names the freeze as what it waits for.
    JsonNode approvals = client.get("/v1/approvals?run=invoice").expect(200).json();
    String decisions = "/v1/approvals/" + approvals.at("/items/0/id").asText() + "/decisions";
    client.post(decisions, "{decision: approve}").expect(200);
  }

  private String describeCopy(String folder) throws Exception {
    try (ServerProcess server = start(folder)) {
      return describeCopy(server.ready());
    }
  }

  /** Returns why the database is a frozen copy, or an empty text if it is none. */
  private static String describeCopy(Client client) throws Exception {
    for (JsonNode state : client.get("/v1/unsafe-states").expect(200).json().path("items")) {
      if (state.path("code").asText().equals("database_copy")) {
        return state.path("detail").asText();
      }
    }
    return "";
  }

  private ServerProcess start(String folder) throws IOException {
    Path data = DataFolders.createTraversable(home.resolve(folder));
    return ServerProcess.start(data, Map.of("SIGNALBOX_WARM_UP_ENABLED", "false"), "--port", "0");
  }

  private static String keyId(Path folder) throws IOException {
    return MasterKeyCheck.readIds(folder.resolve("content.key")).iterator().next();
  }

  private String refusal(String arguments) throws Exception {
    String json = shell(1, "./signalbox server " + arguments + " --json 2>/dev/null");
    return Client.yaml(json).path("error").asText();
  }

  private String shell(int exitCode, String script) throws Exception {
    Process process = launch(script);
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
    return output;
  }

  private Process launch(String script) throws IOException {
    var builder = new ProcessBuilder("sh", "-c", script).directory(home.toFile());
    return builder.redirectErrorStream(true).start();
  }
}
