package io.signalbox.boot.postgres;

import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Copies the files of a running embedded database, as {@code pg_basebackup} would if it were
 * bundled. The files change meanwhile, so the copy ends with the write-ahead log of that time.
 * PostgreSQL replays that log, which yields the state of the moment at which the copy ended.
 */
public final class BaseBackup {
  /** The file that tells PostgreSQL where its replay begins. It is the last one of a copy. */
  public static final String LABEL = "backup_label";

  private static final String CONTROL = "global/pg_control";

  /** PostgreSQL needs these folders, but not their contents. */
  private static final Set<String> EMPTIED =
      Set.of(
          "log",
          "pg_dynshmem",
          "pg_notify",
          "pg_replslot",
          "pg_serial",
          "pg_snapshots",
          "pg_stat_tmp",
          "pg_subtrans",
          "pg_wal");

  private static final Pattern OMITTED =
      Pattern.compile(
          "postmaster\\.(pid|opts)|current_logfiles|backup_label.*|pg_internal\\.init.*|pgsql_tmp.*|probe-.*|"
              + FolderIdentity.FILE
              + ".*");

  // The slot keeps the log from being recycled, and ends with the session however that ends.
  private static final String KEEP_LOG =
      "select from pg_create_physical_replication_slot('backup_' || pg_backend_pid(), true, true)";
  private static final String START =
      "select pg_walfile_name(pg_backup_start('signalbox', true)) as first";
  private static final String STOP =
      """
      select labelfile, last, (pg_split_walfile_name(last)).segment_number
        - (pg_split_walfile_name(?)).segment_number + 1 as segments
      from pg_backup_stop(false), pg_walfile_name(lsn - 1) last
      """;

  private final Path cluster;

  /** Receives the folders and files under their paths in the database's folder. */
  public interface Sink {
    void addFolder(String name) throws IOException;

    /** Adds a file that may change meanwhile, and throws NoSuchFileException if it is gone. */
    void addFile(String name, Path file) throws IOException;

    void addBytes(String name, byte[] content) throws IOException;
  }

  private record End(String label, String lastSegment, int segments) {}

  public BaseBackup(Path data) throws IOException {
    this.cluster = PostgresLayout.of(data, Map.of()).cluster();
  }

  /** Returns the folder that is copied. */
  public Path folder() {
    return cluster;
  }

  /** Copies the database. The connection must have no timeout, and is to be closed afterwards. */
  public void copy(Connection connection, Sink sink) throws IOException, SQLException {
    Sql.execute(connection, KEEP_LOG);
    String first = Sql.single(connection, START, row -> row.getString("first"));
    copyContents(cluster, sink);
    Sql.RowMapper<End> mapper =
        row -> new End(row.getString("labelfile"), row.getString("last"), row.getInt("segments"));
    End end = Sql.single(connection, STOP, mapper, first);
    int segments = 0;
    for (Path file : list(cluster.resolve("pg_wal"))) {
      String name = String.valueOf(file.getFileName());
      if (name.matches("[0-9A-F]{24}")
          && name.compareTo(first) >= 0
          && name.compareTo(end.lastSegment()) <= 0) {
        sink.addFile("pg_wal/" + name, file);
        segments++;
      } else if (name.endsWith(".history")) {
        sink.addFile("pg_wal/" + name, file);
      }
    }
    // A session that has ended has lost its slot, so a segment could have been overwritten.
    Sql.execute(connection, "select 1");
    if (segments != end.segments()) {
      throw new IOException("The database has removed a part of its log. Try again.");
    }
    sink.addBytes(LABEL, end.label().getBytes(StandardCharsets.UTF_8));
  }

  private void copyContents(Path folder, Sink sink) throws IOException {
    for (Path path : list(folder)) {
      if (!OMITTED.matcher(String.valueOf(path.getFileName())).matches()) {
        try {
          copyPath(path, sink);
        } catch (NoSuchFileException _) {
          // The table was dropped meanwhile, which the log records.
        }
      }
    }
  }

  private void copyPath(Path path, Sink sink) throws IOException {
    String name = cluster.relativize(path).toString();
    var found = Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    if (EMPTIED.contains(name)) {
      sink.addFolder(name);
    } else if (found.isDirectory()) {
      sink.addFolder(name);
      copyContents(path, sink);
    } else if (name.equals(CONTROL)) {
      sink.addBytes(name, readWhole(path));
    } else if (found.isRegularFile()) {
      sink.addFile(name, path);
    } else {
      throw new IOException(
          path + " is a link or a special file, such as a tablespace, which a backup cannot hold.");
    }
  }

  /** The log repairs every torn page, but not a control file that was read during a write. */
  private static byte[] readWhole(Path file) throws IOException {
    while (true) {
      byte[] content = Files.readAllBytes(file);
      if (Arrays.equals(content, Files.readAllBytes(file))) {
        return content;
      }
    }
  }

  private static List<Path> list(Path folder) throws IOException {
    try (Stream<Path> paths = Files.list(folder)) {
      return paths.sorted().toList();
    }
  }
}
