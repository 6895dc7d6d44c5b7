package io.signalbox.boot.postgres;

import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.support.platform.Platform;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The locations of one database: its cluster folder, its saved port and password, and its binaries.
 *
 * @param folder owned by the account, with mode 0700
 * @param settings server settings in addition to those that the gateway needs
 */
record PostgresLayout(
    Path folder, Path binaries, PostgresAccount account, Map<String, String> settings) {
  private static final Logger log = LoggerFactory.getLogger(PostgresLayout.class);
  private static final Path SYSTEM_DATA = Path.of("/var/lib/signalbox");
  private static final Path SYSTEM_CACHE = Path.of("/var/cache/signalbox");
  // These ports are below those that operating systems give to outgoing connections. Such a
  // connection could otherwise take the port while the server restarts.
  private static final int FIRST_PORT = 20_000;
  private static final int END_PORT = 25_000;
  private static final int PORT_ATTEMPTS = 100;

  PostgresLayout {
    settings = Map.copyOf(settings);
  }

  /** Returns the layout for a data folder of the gateway. */
  static PostgresLayout of(Path data, Map<String, String> settings) throws IOException {
    Path real = DataFolders.createTraversable(data).toRealPath();
    Platform platform = Platform.current();
    PostgresAccount account = PostgresAccount.current(platform);
    Path relocated = SYSTEM_DATA.resolve(digest(real.toString()));
    if (!Files.exists(relocated.resolve("pg"))) {
      account = account.forFolder(real.resolve("pg"));
    }
    Path base = real;
    if (account.isSeparateUser() && !DataFolders.isTraversable(real, account.uid())) {
      base = relocated;
      Files.createDirectories(base);
      log.info(
          "User {} cannot reach {}, so its database is stored in {}.", account.uid(), real, base);
    }
    Path folder = DataFolders.createPrivate(base.resolve("pg"), account);
    var binaries = PostgresBinaries.install(binariesCache(base, account), platform);
    return new PostgresLayout(folder, binaries, account, settings);
  }

  /** Returns the places in which {@link #of} would find a database. It creates nothing. */
  static List<Path> findClusters(Path data) throws IOException {
    Path existing = data.toAbsolutePath();
    while (!Files.exists(existing)) {
      existing = Objects.requireNonNull(existing.getParent());
    }
    Path real = existing.toRealPath().resolve(existing.relativize(data.toAbsolutePath()));
    PostgresAccount account = PostgresAccount.current(Platform.current());
    Path own = data.resolve("pg/data");
    return account.isSeparateUser() && !DataFolders.isTraversable(real, account.uid())
        ? List.of(own, SYSTEM_DATA.resolve(digest(real.toString())).resolve("pg/data"))
        : List.of(own);
  }

  /** Returns the folder that exists while a backup is being restored. */
  Path restoring() {
    return folder.resolve("restoring");
  }

  Path cluster() {
    return folder.resolve("data");
  }

  Path lock() {
    return folder.resolve("lock");
  }

  Path log() {
    return folder.resolve("start.log");
  }

  String program(String name) {
    return binaries.resolve("bin").resolve(name).toString();
  }

  /** Returns the password, which is generated on first use. */
  String password() throws IOException {
    Path file = folder.resolve("password");
    if (!Files.exists(file)) {
      byte[] random = new byte[24];
      new SecureRandom().nextBytes(random);
      DataFolders.writeSecret(file, HexFormat.of().formatHex(random), account);
    }
    return Files.readString(file, StandardCharsets.UTF_8).strip();
  }

  Path passwordFile() {
    return folder.resolve("password");
  }

  /** Returns the previous port if it is free. Otherwise picks a new port and saves it. */
  int port() throws IOException {
    Path file = folder.resolve("port");
    if (Files.exists(file)) {
      int savedPort = Integer.parseInt(Files.readString(file, StandardCharsets.UTF_8).strip());
      if (isFree(savedPort)) {
        return savedPort;
      }
      log.info("Port {} of the embedded database is in use by another process.", savedPort);
    }
    for (int attempt = 0; attempt < PORT_ATTEMPTS; attempt++) {
      int port = ThreadLocalRandom.current().nextInt(FIRST_PORT, END_PORT);
      if (isFree(port)) {
        DataFolders.writeSecret(file, Integer.toString(port), account);
        return port;
      }
    }
    throw new IOException("No port is free between " + FIRST_PORT + " and " + END_PORT + ".");
  }

  static boolean isFree(int port) {
    try (ServerSocket probe = new ServerSocket()) {
      probe.setReuseAddress(true);
      probe.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port), 1);
      return true;
    } catch (IOException e) {
      log.trace("Port {} cannot be bound.", port, e);
      return false;
    }
  }

  private static Path binariesCache(Path base, PostgresAccount account) {
    Path shared =
        account.isSeparateUser()
            ? SYSTEM_CACHE
            : Path.of(System.getProperty("user.home", "/nonexistent"), ".cache", "signalbox");
    try {
      Files.createDirectories(shared);
      if (Files.isWritable(shared)
          && (!account.isSeparateUser() || DataFolders.isTraversable(shared, account.uid()))) {
        return shared;
      }
    } catch (IOException e) {
      log.debug("The shared cache at {} is not usable.", shared, e);
    }
    return base.resolve("pg-programs");
  }

  private static String digest(String text) {
    return Sha256.hex(text).substring(0, 16);
  }
}
