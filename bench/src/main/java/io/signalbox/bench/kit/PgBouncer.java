package io.signalbox.bench.kit;

import io.signalbox.bench.kit.BenchPostgres.DatabaseHandle;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The installed PgBouncer on loopback, in transaction mode and otherwise with its defaults. */
public final class PgBouncer implements AutoCloseable {
  private final Process process;
  private final DatabaseHandle database;

  private PgBouncer(Process process, DatabaseHandle database) {
    this.process = process;
    this.database = database;
  }

  /** Returns the program, if it is installed. */
  public static Optional<Path> find() {
    return Stream.of((System.getenv("PATH") + ":/usr/sbin").split(":"))
        .map(it -> Path.of(it, "pgbouncer"))
        .filter(Files::isExecutable)
        .findFirst();
  }

  /**
   * Starts a pooler in front of a database on loopback, and returns once it listens.
   *
   * @param folder receives the settings and {@code pgbouncer.log}
   * @param extraSettings lines such as {@code default_pool_size = 5}
   */
  public static PgBouncer start(Path folder, DatabaseHandle target, String... extraSettings)
      throws IOException {
    Path program = find().orElseThrow(() -> new IOException("Install the package pgbouncer."));
    int port = freePort();
    Path users = Files.createDirectories(folder).resolve("pgbouncer.users").toAbsolutePath();
    Path settings = folder.resolve("pgbouncer.ini");
    Path log = folder.resolve("pgbouncer.log");
    Files.writeString(users, "\"%s\" \"%s\"%n".formatted(target.user(), target.password()));
    Files.writeString(
        settings,
        """
      [databases]
      * = host=127.0.0.1 port=%d
      [pgbouncer]
      listen_addr = 127.0.0.1
      listen_port = %d
      unix_socket_dir =
      auth_file = %s
      pool_mode = transaction
      %s
      """
            .formatted(target.port(), port, users, String.join("\n", extraSettings)));
    List<String> command = new ArrayList<>(List.of(program.toString(), settings.toString()));
    if (System.getProperty("user.name").equals("root")) {
      command.add(1, "--user=nobody");
    }
    var builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    builder.environment().clear();
    String url = "jdbc:postgresql://127.0.0.1:" + port + "/" + target.name();
    var pooler =
        new PgBouncer(builder.start(), new DatabaseHandle(url, target.user(), target.password()));
    Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(pooler::close));
    if (!Blocking.pollUntil(Duration.ofSeconds(20), Duration.ofMillis(20), () -> listens(port))) {
      pooler.close();
      throw new IOException("PgBouncer did not start: " + Files.readString(log));
    }
    return pooler;
  }

  /** Returns the database as it is reached through the pooler. */
  public DatabaseHandle database() {
    return database;
  }

  private static int freePort() throws IOException {
    try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  private static boolean listens(int port) {
    try (var _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
