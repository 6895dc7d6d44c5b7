package io.signalbox.boot.postgres;

import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The database server that a folder's pid file names. Only a connection shows whether it still
 * runs. Its process id may belong to a zombie or to another program by now, and a container does
 * not let one user inspect the processes of another.
 *
 * @param folder the database's folder, which holds its password and its cluster folder
 */
record Postmaster(Path folder, long pid, int port) {
  private static final Logger log = LoggerFactory.getLogger(Postmaster.class);

  /** What a connection to the server's port shows. */
  enum State {
    /** The server runs in this folder and accepts connections. */
    READY,
    /** PostgreSQL listens, but cannot show its folder now, for example because it is starting. */
    UNCONFIRMED,
    /** Nothing listens, or the server runs in the folder of which this one is a copy. */
    GONE,
    /** Something listens, but it does not answer or does not know the folder's password. */
    FOREIGN
  }

  /** Reads the folder's pid file, if it has a complete one. */
  static Optional<Postmaster> read(Path folder) throws IOException {
    try {
      List<String> lines = Files.readAllLines(pidFile(folder));
      long pid = Long.parseLong(lines.get(0).strip());
      return Optional.of(new Postmaster(folder, pid, Integer.parseInt(lines.get(3).strip())));
    } catch (NoSuchFileException | IndexOutOfBoundsException | NumberFormatException e) {
      log.debug("There is no complete pid file in {}.", folder, e);
      return Optional.empty();
    }
  }

  static Path pidFile(Path folder) {
    return folder.resolve("data/postmaster.pid");
  }

  /**
   * Connects to the server. A copy of a folder has the same port and password as its original, and
   * a path may have been moved or mounted elsewhere. The server must therefore read a random value
   * from a file that only this folder has.
   */
  State probe() throws IOException {
    String password = Files.readString(folder.resolve("password")).strip();
    try (Connection connection = EmbeddedPostgres.connect(port, password)) {
      String value = UUID.randomUUID().toString();
      // The folder is private, so the file can be readable for the server's user.
      Path marker = folder.resolve("data/probe-" + UUID.randomUUID());
      try {
        Files.writeString(marker, value);
        Files.setPosixFilePermissions(marker, PosixFilePermissions.fromString("rw-r--r--"));
        String sql = "select pg_read_file(?, true) as content";
        Optional<String> read =
            Sql.single(
                connection,
                sql,
                row -> Sql.optionalText(row, "content"),
                marker.getFileName().toString());
        return read.equals(Optional.of(value)) ? State.READY : State.GONE;
      } catch (IOException e) {
        log.warn(
            "The server on port {} cannot be identified, because {} cannot be written.",
            port,
            marker,
            e);
        return State.UNCONFIRMED;
      } finally {
        Files.deleteIfExists(marker);
      }
    } catch (SQLException e) {
      log.debug("The server of {} does not answer on port {}.", folder, port, e);
      if (e.getCause() instanceof ConnectException) {
        return State.GONE;
      }
      // These classes of SQL states are "insufficient resources" and "operator intervention".
      return String.valueOf(e.getSQLState()).matches("5[37]...")
          ? State.UNCONFIRMED
          : State.FOREIGN;
    }
  }
}
