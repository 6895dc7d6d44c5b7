package io.signalbox.boot.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class EmbeddedPostgresTest {
  private Path data = Path.of("unset");

  @BeforeEach
  void folder() throws IOException {
    data =
        Files.createTempDirectory(
            "signalbox-pg",
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx--x--x")));
  }

  @AfterEach
  void clean() throws IOException {
    DataFolders.delete(data);
  }

  @Test
  void startsStopsAndKeepsWhatWasWritten() throws Exception {
    try (RunningPostgres first = EmbeddedPostgres.start(data)) {
      ask(first, "create table kept as select 42 as answer");
    }
    try (RunningPostgres second = EmbeddedPostgres.start(data)) {
      assertThat(ask(second, "select answer from kept")).isEqualTo("42");
      assertThat(ask(second, "show fsync")).isEqualTo("on");
      assertThat(ask(second, "show listen_addresses")).isEqualTo("127.0.0.1");
      assertThat(ask(second, "show server_version")).startsWith("18.");
    }
  }

  @Test
  void anotherNodeFindsTheDatabaseOnlyAfterItsStartHasEnded() throws Exception {
    try (RunningPostgres running = EmbeddedPostgres.start(data)) {
      Path lock = PostgresLayout.of(data, Map.of()).lock();
      try (FileChannel starting = FileChannel.open(lock, StandardOpenOption.WRITE);
          var _ = starting.lock()) {
        assertThat(EmbeddedPostgres.find(data)).isEmpty();
      }
      assertThat(EmbeddedPostgres.find(data).orElseThrow().url()).isEqualTo(running.url());
    }
  }

  @Test
  void adoptsAServerThatItsGatewayLeftBehind() throws Exception {
    RunningPostgres first = EmbeddedPostgres.start(data);
    first.release();
    try (RunningPostgres second = EmbeddedPostgres.start(data)) {
      assertThat(second.pid()).isEqualTo(first.pid());
      assertThat(second.url()).isEqualTo(first.url());
      assertThat(ask(second, "select 1")).isEqualTo("1");
    }
  }

  @Test
  @Tag("long")
  void startsAServerAgainThatWasKilled() throws Exception {
    try (RunningPostgres running = EmbeddedPostgres.start(data)) {
      ask(running, "create table kept as select 42 as answer");
      long killed = running.pid();
      ProcessHandle.of(killed).orElseThrow().destroyForcibly();
      Instant deadline = Instant.now().plus(Duration.ofSeconds(30));
      while (running.pid() == killed && Instant.now().isBefore(deadline)) {
        RetryPause.of(Duration.ofMillis(50));
      }
      assertThat(running.pid()).isNotEqualTo(killed);
      assertThat(ask(running, "select answer from kept")).isEqualTo("42");
    }
  }

  @Test
  @Tag("long")
  void startsOnTheFolderOfAServerThatWasKilledAMomentAgo() throws Exception {
    RunningPostgres first = EmbeddedPostgres.start(data);
    first.release();
    ProcessHandle.of(first.pid()).orElseThrow().destroyForcibly();
    try (RunningPostgres second = EmbeddedPostgres.start(data)) {
      assertThat(ask(second, "select 1")).isEqualTo("1");
    }
  }

  @Test
  void startsInAFolderThatTheDatabaseUserCannotReach() throws Exception {
    Path closed =
        Files.createDirectory(
            data.resolve("closed"),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    Path elsewhere;
    try (RunningPostgres running = EmbeddedPostgres.start(closed.resolve("data"))) {
      assertThat(ask(running, "select 1")).isEqualTo("1");
      elsewhere = running.folder();
      boolean asRoot = (int) Files.getAttribute(Path.of("/proc/self"), "unix:uid") == 0;
      assertThat(elsewhere.startsWith("/var/lib/signalbox")).isEqualTo(asRoot);
    }
    DataFolders.delete(elsewhere.resolve("..").normalize());
  }

  @Test
  void reportsWhyTheServerDoesNotStart() throws Exception {
    EmbeddedPostgres.start(data).close();
    PostgresLayout home = PostgresLayout.of(data, Map.of("hba_file", "/nowhere/access.conf"));
    assertThatThrownBy(() -> EmbeddedPostgres.launch(home, home.port()))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("could not load /nowhere/access.conf")
        .hasMessageContaining(home.cluster().resolve("log").toString());
  }

  @Test
  void requiresAPasswordAndKeepsItPrivate() throws Exception {
    try (RunningPostgres running = EmbeddedPostgres.start(data)) {
      assertThatThrownBy(
              () -> DriverManager.getConnection(running.url(), running.user(), "guess").close())
          .isInstanceOf(SQLException.class)
          .hasMessageContaining("password authentication failed");
      Path kept = data.resolve("pg/password");
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(kept)))
          .isEqualTo("rw-------");
    }
  }

  private static String ask(RunningPostgres running, String sql) throws SQLException {
    try (Connection connection =
            DriverManager.getConnection(running.url(), running.user(), running.password());
        Statement statement = connection.createStatement()) {
      if (!statement.execute(sql)) {
        return "";
      }
      try (ResultSet rows = statement.getResultSet()) {
        return rows.next() ? rows.getString(1) : "";
      }
    }
  }
}
