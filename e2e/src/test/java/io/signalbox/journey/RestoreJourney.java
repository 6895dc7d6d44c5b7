package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.postgres.EmbeddedPostgres;
import io.signalbox.boot.postgres.RunningPostgres;
import io.signalbox.journey.RecordingService.Said;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests point-in-time recovery from a base backup and the archived log, as
 * docs/operations/backup.md describes it.
 */
@Tag("long")
class RestoreJourney {
  private static final String[] PLACES = {"before", "after", "late"};

  @Test
  void aRestoredDatabaseContinuesFromTheChosenMoment() throws Exception {
    Path folder = TestDataFolders.make("restore");
    Path archive = folder.resolve("archive");
    Files.createDirectory(archive);
    Files.setPosixFilePermissions(archive, PosixFilePermissions.fromString("rwxrwxrwx"));
    Path data = Files.createDirectory(folder.resolve("old"));
    Path restored = Files.createDirectory(folder.resolve("new"));
    String moment;
    try (RecordingService outside = RecordingService.open()) {
      outside.on("/step", _ -> Said.json(200, "{\"ok\":true}"));
      try (RunningPostgres database = EmbeddedPostgres.start(data, archiving(archive))) {
        ServerProcess server = server(data, database);
        try {
          Client client = server.ready();
          client.deploy(
              "restored",
              """
              do:
                - first: {call: http, with: {method: post, endpoint: '%s/step/first'}}
                - sign: {call: approval, with: {title: Go on, approvers: ['role:officer']}}
                - second: {call: http, with: {method: post, endpoint: '%s/step/second'}}
              """
                  .formatted(outside.url(), outside.url()));
          begun(client, "before");
          copy(database, restored);
          begun(client, "after");
          moment = ask(database, "select clock_timestamp()::text");
          begun(client, "late");
          ask(database, "select pg_switch_wal()::text");
        } finally {
          server.kill();
        }
      }
      recover(restored, archive, moment);
      try (RunningPostgres database = EmbeddedPostgres.start(restored)) {
        try (ServerProcess server = server(restored, database)) {
          Client client = server.ready();
          assertThat(client.get("/v1/unsafe-states").json().at("/items/0/detail").asText())
              .contains("restored, cloned or promoted");
          client.send("DELETE", "/v1/freezes/database-copy", "").expect(204);
          for (String run : new String[] {"before", "after"}) {
            String approval = client.approvalOf(run);
            client
                .post("/v1/approvals/" + approval + "/decisions", "{decision: approve}")
                .expect(200);
            client.completed(run);
          }
          client.get("/v1/runs/late").problem(404);
          assertThat(client.get("/v1/audit/verify").expect(200).json().path("valid").asBoolean())
              .isTrue();
        }
      }
      assertThat(outside.received("/step/first")).hasSize(PLACES.length);
      assertThat(outside.received("/step/second")).hasSize(2);
    }
    TestDataFolders.delete(folder);
  }

  private static void begun(Client client, String run) throws Exception {
    client.start("restored", "id: " + run);
    client.waiting(run, "approval");
  }

  private static ServerProcess server(Path data, RunningPostgres database) throws IOException {
    String address =
        database.url() + "?user=" + database.user() + "&password=" + database.password();
    return ServerProcess.start(data, "--port", "0", "--db-url", address);
  }

  private static Map<String, String> archiving(Path archive) {
    return Map.of("archive_mode", "on", "archive_command", "'cp %p " + archive + "/%f'");
  }

  /** A base backup while the server goes on, by the means that every PostgreSQL has. */
  private static void copy(RunningPostgres database, Path to) throws Exception {
    try (Connection connection = open(database);
        Statement statement = connection.createStatement()) {
      statement.execute("select pg_backup_start('before', true)");
      run("cp", "-a", database.folder().toString(), to.resolve("pg").toString());
      try (ResultSet label = statement.executeQuery("select labelfile from pg_backup_stop()")) {
        label.next();
        Path cluster = to.resolve("pg/data");
        Files.writeString(cluster.resolve("backup_label"), label.getString(1));
        Files.deleteIfExists(cluster.resolve("postmaster.pid"));
        run("sh", "-c", "rm -rf " + cluster + "/pg_wal/*");
      }
    }
  }

  private static void recover(Path data, Path archive, String moment) throws Exception {
    Path cluster = data.resolve("pg/data");
    Files.writeString(
        cluster.resolve("postgresql.auto.conf"),
        """
        restore_command = 'cp %s/%%f %%p'
        recovery_target_time = '%s'
        recovery_target_action = 'promote'
        """
            .formatted(archive, moment),
        StandardOpenOption.APPEND);
    Files.createFile(cluster.resolve("recovery.signal"));
    run("chown", "-R", "--reference=" + cluster.resolve("PG_VERSION"), cluster.toString());
  }

  private static String ask(RunningPostgres database, String question) throws SQLException {
    try (Connection connection = open(database);
        Statement statement = connection.createStatement();
        ResultSet answer = statement.executeQuery(question)) {
      answer.next();
      return answer.getString(1);
    }
  }

  private static Connection open(RunningPostgres database) throws SQLException {
    return DriverManager.getConnection(database.url(), database.user(), database.password());
  }

  private static void run(String... command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output =
        new String(
            process.getInputStream().readAllBytes(), java.nio.charset.StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }
}
