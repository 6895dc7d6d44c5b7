package io.signalbox.boot.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.signalbox.protocol.support.concurrent.Blocking;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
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
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class EmbeddedPostgresTest {
  private static final Duration POLL = Duration.ofMillis(50);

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
  void startsAServerAgainThatWasKilled() throws Exception {
    KilledServer.main(new String[] {data.toString()});
  }

  @Test
  void restartsTheServerAsTheFirstProcessOfAnUnprivilegedContainer() throws Exception {
    String container =
        "unshare --pid --fork --kill-child --mount-proc"
            + " setpriv --bounding-set=-sys_ptrace,-sys_admin,-net_admin --inh-caps=-all \"$@\"";
    assumeTrue(
        new ProcessBuilder("sh", "-c", container, "sh", "true").start().waitFor() == 0,
        "This test needs the right to create a process namespace (CAP_SYS_ADMIN).");
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String classPath = System.getProperty("java.class.path");
    String main = KilledServer.class.getName();
    Process first =
        new ProcessBuilder(
                "sh", "-c", container, "sh", java, "-cp", classPath, main, data.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(first.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(first.waitFor()).as(output).isZero();
  }

  /** Kills a supervised server, and fails unless it comes back with its data. */
  static final class KilledServer {
    public static void main(String[] arguments) throws Exception {
      try (RunningPostgres running = EmbeddedPostgres.start(Path.of(arguments[0]))) {
        ask(running, "create table kept as select 42 as answer");
        long killed = running.pid();
        ProcessHandle.of(killed).orElseThrow().destroyForcibly();
        Blocking.pollUntil(Duration.ofMinutes(2), POLL, () -> running.pid() != killed);
        assertThat(running.pid()).isNotEqualTo(killed);
        assertThat(ask(running, "select answer from kept")).isEqualTo("42");
      }
    }
  }

  /** A restarted container hands out the same process ids again. */
  @Test
  void aProcessWithTheIdOfADeadServerIsNeitherAdoptedNorStopped() throws Exception {
    PostgresLayout layout = PostgresLayout.of(data, Map.of());
    Path pidFile = Postmaster.pidFile(layout.folder());
    String stale;
    try (RunningPostgres _ = EmbeddedPostgres.start(data)) {
      stale = Files.readString(pidFile);
    }
    try (RunningPostgres other = EmbeddedPostgres.start(data.resolve("other"))) {
      other.release();
      Files.writeString(pidFile, stale.replaceFirst("\\d+", Long.toString(other.pid())));
      layout.account().takeOwnership(pidFile);

      assertThat(EmbeddedPostgres.find(data)).isEmpty();
      assertThat(EmbeddedPostgres.isRunningIn(data)).isFalse();
      EmbeddedPostgres.stop(layout);
      try (RunningPostgres running = EmbeddedPostgres.start(data)) {
        assertThat(running.wasAdopted()).isFalse();
        assertThat(ask(running, "select 1")).isEqualTo("1");
      }
      assertThat(ask(other, "select 1")).isEqualTo("1");
    }
  }

  @Test
  void aServerBelongsToItsFolderAfterAMoveAndNotToACopyInItsOldPlace() throws Exception {
    Path original = data.resolve("original");
    Path moved = data.resolve("moved");
    RunningPostgres first = EmbeddedPostgres.start(original);
    first.release();
    Files.move(original, moved);
    try (RunningPostgres adopted = EmbeddedPostgres.start(moved)) {
      assertThat(adopted.pid()).isEqualTo(first.pid());
      // The exit code is ignored, because a temporary file of the server may vanish meanwhile.
      new ProcessBuilder("cp", "-pR", moved.toString(), original.toString()).start().waitFor();
      assertThat(original.resolve("pg/data/postmaster.pid")).exists();

      assertThat(EmbeddedPostgres.find(original)).isEmpty();
      try (RunningPostgres second = EmbeddedPostgres.start(original)) {
        assertThat(second.url()).isNotEqualTo(adopted.url());
      }
      assertThat(EmbeddedPostgres.isRunningIn(moved)).isTrue();
    }
  }

  @Test
  void aServerThatRefusesThePasswordKeepsItsFolder() throws Exception {
    try (RunningPostgres running = EmbeddedPostgres.start(data)) {
      Files.writeString(data.resolve("pg/password"), "another");

      assertThatThrownBy(() -> EmbeddedPostgres.restart(PostgresLayout.of(data, Map.of()), 1))
          .hasMessageContaining("\"postmaster.pid\" already exists");
      Files.writeString(data.resolve("pg/password"), running.password());
      assertThat(ask(running, "select 1")).isEqualTo("1");
    }
  }

  @Test
  void aServerWithoutFreeConnectionsIsNeitherReplacedNorTakenForDead() throws Exception {
    var settings = Map.of("max_connections", "1", "superuser_reserved_connections", "0");
    try (RunningPostgres running = EmbeddedPostgres.start(data, settings)) {
      Callable<Connection> connect =
          () -> DriverManager.getConnection(running.url(), running.user(), running.password());
      try (Connection only = retry(connect)) {
        assertThat(EmbeddedPostgres.isRunningIn(data)).isTrue();
        assertThatThrownBy(() -> EmbeddedPostgres.restart(PostgresLayout.of(data, Map.of()), 1))
            .hasMessageContaining("is not ready");
        assertThat(only.isValid(10)).isTrue();
      }
    }
  }

  /** The server frees the slot of a closed connection a moment later. */
  private static Connection retry(Callable<Connection> connect) throws Exception {
    for (int attempt = 0; ; attempt++) {
      try {
        return connect.call();
      } catch (SQLException e) {
        assertThat(attempt).as(e.getMessage()).isLessThan(600);
        RetryPause.of(POLL);
      }
    }
  }

  @Test
  void startsWithAnEmptyPidFileInAFolderThatItsGroupCanWriteTo() throws Exception {
    EmbeddedPostgres.start(data).close();
    Files.createFile(data.resolve("pg/data/postmaster.pid"));
    Files.setPosixFilePermissions(
        data.resolve("pg/data"), PosixFilePermissions.fromString("rwxrwx---"));
    try (RunningPostgres running = EmbeddedPostgres.start(data)) {
      assertThat(ask(running, "select 1")).isEqualTo("1");
    }
  }

  @Test
  void findsAServerWhoseClusterFolderIsALink() throws Exception {
    EmbeddedPostgres.start(data).close();
    Path cluster = data.resolve("pg/data");
    Files.createSymbolicLink(cluster, Files.move(cluster, data.resolve("disk")));
    try (RunningPostgres running = EmbeddedPostgres.start(data)) {
      assertThat(EmbeddedPostgres.find(data).orElseThrow().url()).isEqualTo(running.url());
    }
    assertThat(cluster.resolve("postmaster.pid")).doesNotExist();
  }

  @Test
  void rootWorksOnAnotherUsersDatabaseAsThatUser() throws Exception {
    int owner = (int) Files.getAttribute(data, "unix:uid");
    if (owner == 0) {
      owner = 10001;
      Files.setAttribute(data, "unix:uid", owner);
    }
    var root = new PostgresAccount(PostgresAccount.UNPRIVILEGED_UID);

    assertThat(root.forFolder(data).uid()).isEqualTo(owner);
    assertThat(root.forFolder(data.resolve("new"))).isEqualTo(root);
    assertThat(new PostgresAccount(-1).forFolder(data).isSeparateUser()).isFalse();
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
    assertThat(PostgresLogReader.open(home).lastFatalError()).as("an earlier error").isEmpty();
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
