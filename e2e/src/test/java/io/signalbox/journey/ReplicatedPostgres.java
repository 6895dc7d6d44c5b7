package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.postgres.EmbeddedPostgres;
import io.signalbox.boot.postgres.RunningPostgres;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Two PostgreSQL servers on loopback, of which one follows the other by streaming replication. */
final class ReplicatedPostgres implements AutoCloseable {
  private static final Map<String, String> SETTINGS = Map.of("wal_keep_size", "256MB");

  private Server primary;
  private Server standby;

  /** A server and the data folder in which it runs. */
  private record Server(Path data, RunningPostgres process) {
    Connection connect() throws SQLException {
      return DriverManager.getConnection(process.url(), process.user(), process.password());
    }

    int port() {
      return URI.create(process.url().substring("jdbc:".length())).getPort();
    }

    Path cluster() {
      return process.folder().resolve("data");
    }

    List<String> query(String sql) throws SQLException {
      try (Connection connection = connect()) {
        return Sql.query(connection, sql, row -> row.getString(1));
      }
    }

    void set(String setting, String value) throws SQLException {
      try (Connection connection = connect();
          Statement statement = connection.createStatement()) {
        statement.execute("alter system set " + setting + " = '" + value + "'");
        statement.execute("select pg_reload_conf()");
      }
    }

    void await(String condition) throws Exception {
      Eventually.get(condition, () -> query("select " + condition), List.of("t")::equals);
    }
  }

  ReplicatedPostgres(Path folder) throws IOException {
    primary = start(folder.resolve("a"));
    standby = start(folder.resolve("b"));
    standby.process().close();
    Files.writeString(standby.process().folder().resolve("password"), primary.process().password());
  }

  /** Returns a URL that names both servers. */
  String url() {
    return "jdbc:postgresql://127.0.0.1:%d,127.0.0.1:%d/signalbox?user=%s&password=%s"
        .formatted(
            primary.port(), standby.port(), primary.process().user(), primary.process().password());
  }

  /** Replaces the stopped server with a base backup of the primary, and lets it follow. */
  void buildStandby(boolean synchronous) throws Exception {
    Path target = standby.cluster();
    run("rm", "-rf", target.toString());
    try (Connection connection = primary.connect()) {
      Sql.query(connection, "select pg_backup_start('standby', true)", _ -> true);
      // Files may vanish during the copy. The log that the standby replays accounts for them.
      run("cp", "-a", primary.cluster().toString(), target.toString());
      Files.writeString(
          target.resolve("backup_label"),
          Sql.query(
                  connection,
                  "select labelfile from pg_backup_stop(false)",
                  row -> row.getString(1))
              .getFirst());
    }
    run(
        "find",
        target.resolve("pg_wal").toString(),
        "-type",
        "f",
        "!",
        "-name",
        "*.history",
        "-delete");
    Files.delete(target.resolve("postmaster.pid"));
    Files.writeString(target.resolve("standby.signal"), "");
    Files.writeString(
        target.resolve("postgresql.auto.conf"),
        "primary_conninfo = 'host=127.0.0.1 port=%d user=%s password=%s'%n"
            .formatted(primary.port(), primary.process().user(), primary.process().password()));
    run("chown", "-R", "--reference=" + primary.cluster(), target.toString());
    standby = start(standby.data());
    primary.await("exists (select from pg_stat_replication where state = 'streaming')");
    if (synchronous) {
      primary.set("synchronous_standby_names", "*");
      primary.await("exists (select from pg_stat_replication where sync_state = 'sync')");
    }
    String position = primary.query("select pg_current_wal_lsn()").getFirst();
    standby.await("pg_last_wal_replay_lsn() >= '" + position + "'");
  }

  /** Ends the replication, so that the standby lacks all later commits. */
  void cutOffStandby() throws Exception {
    standby.set("primary_conninfo", "");
    primary.await("not exists (select from pg_stat_replication)");
  }

  /** Makes the primary hang with its sockets open, as if its network had failed. */
  void freezePrimary() throws Exception {
    signalPrimary("-STOP");
  }

  /** Ends the primary without a checkpoint. */
  void crashPrimary() throws Exception {
    primary.process().release();
    ProcessHandle postmaster = ProcessHandle.of(primary.process().pid()).orElseThrow();
    signalPrimary("-QUIT");
    signalPrimary("-CONT");
    Eventually.get("the primary has ended", postmaster::isAlive, alive -> !alive);
  }

  void promoteStandby() throws SQLException {
    assertThat(standby.query("select pg_promote()")).containsExactly("t");
  }

  /** Lets the promoted standby be the primary from now on. */
  void swap() {
    Server promoted = standby;
    standby = primary;
    primary = promoted;
  }

  List<String> queryPrimary(String sql) throws SQLException {
    return primary.query(sql);
  }

  void configurePrimary(String setting, String value) throws IOException {
    Files.writeString(
        primary.cluster().resolve("postgresql.auto.conf"), setting + " = '" + value + "'\n");
    signalPrimary("-HUP");
  }

  @Override
  public void close() throws IOException {
    signalPrimary("-CONT");
    standby.process().close();
    primary.process().close();
  }

  private void signalPrimary(String signal) throws IOException {
    Optional<ProcessHandle> postmaster = ProcessHandle.of(primary.process().pid());
    if (postmaster.isPresent()) {
      Stream<String> pids =
          Stream.concat(postmaster.stream(), postmaster.get().descendants())
              .map(it -> Long.toString(it.pid()));
      run(
          Stream.concat(Stream.of("sh", "-c", "kill \"$@\"", "kill", signal), pids)
              .toArray(String[]::new));
    }
  }

  private static Server start(Path data) throws IOException {
    return new Server(data, EmbeddedPostgres.start(data, SETTINGS));
  }

  private static void run(String... command) throws IOException {
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    var _ = process.onExit().orTimeout(60, TimeUnit.SECONDS).join();
  }
}
