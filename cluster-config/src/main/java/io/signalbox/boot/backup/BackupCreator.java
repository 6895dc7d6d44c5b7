package io.signalbox.boot.backup;

import com.typesafe.config.Config;
import io.signalbox.boot.BorrowedDatabase;
import io.signalbox.boot.backup.BackupRefusedException.Reason;
import io.signalbox.boot.database.DatabaseSessions;
import io.signalbox.boot.database.StoredFormatCheck;
import io.signalbox.boot.postgres.BaseBackup;
import io.signalbox.boot.postgres.DataFolders;
import io.signalbox.boot.postgres.EmbeddedPostgres;
import io.signalbox.protocol.support.platform.BuildInfo;
import io.signalbox.runtime.encryption.MasterKeyCheck;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Backs up a data folder's embedded database, whether its gateway runs or not. The file is private,
 * appears only when it is complete, and holds no key and no password.
 */
record BackupCreator(Path data, Config config, BackupProgress progress) {
  private static final String OVERVIEW =
      "select date_trunc('second', now()) as at, cast(sum(pg_database_size(oid)) as bigint) as size from pg_database";

  /**
   * A finished backup.
   *
   * @param keyFile the file in which this folder's gateway looks for its master keys
   * @param missingKeys the keys that the backup needs and that file lacks
   */
  record Result(
      Path file, long sizeBytes, BackupManifest manifest, Path keyFile, List<String> missingKeys) {}

  private record Overview(Instant at, long size) {}

  Result create(Path file, boolean mayReplace) throws IOException, SQLException {
    if (!EmbeddedPostgres.exists(data)) {
      throw new BackupRefusedException(
          Reason.NO_DATABASE,
          "The folder %s has no database. Name the server's folder with --data. Back up an external database with pg_dump (docs/operations/postgresql.md)."
              .formatted(data));
    }
    requireFree(file, mayReplace);
    BaseBackup source = new BaseBackup(data);
    Path folder = Objects.requireNonNull(file.getParent());
    if (!Files.isDirectory(folder) || folder.toRealPath().startsWith(source.folder())) {
      throw new IOException(folder + " must be an existing folder outside the database's own.");
    }
    Path keyFile = MasterKeyFile.locate(data, config);
    Set<String> present = MasterKeyFile.readIds(keyFile);
    // Only its owner can read a temporary file.
    Path partial = Files.createTempFile(folder, ".signalbox-backup", ".partial");
    partial.toFile().deleteOnExit();
    try {
      BackupManifest manifest;
      try (BorrowedDatabase database = BorrowedDatabase.open(data);
          Connection connection = DatabaseSessions.openPatient(database.address());
          OutputStream out = Files.newOutputStream(partial)) {
        manifest = write(connection, source, present, out);
      }
      DataFolders.sync(partial);
      requireFree(file, mayReplace);
      Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
      DataFolders.sync(folder);
      List<String> missing = manifest.keys().stream().filter(it -> !present.contains(it)).toList();
      return new Result(file, Files.size(file), manifest, keyFile, missing);
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  private BackupManifest write(
      Connection connection, BaseBackup source, Set<String> present, OutputStream out)
      throws IOException, SQLException {
    if (!StoredFormatCheck.hasColumn(connection, "database_copy", "reason")) {
      throw new BackupRefusedException(
          Reason.OLDER_RELEASE,
          "No release since 0.7 has used this database, so it could not be restored as a frozen copy. Stop the server, and archive its data folder with tar instead.");
    }
    Overview overview =
        Sql.single(
            connection, OVERVIEW, row -> new Overview(Sql.instant(row, "at"), row.getLong("size")));
    List<String> keys = new ArrayList<>(MasterKeyCheck.findNeeded(connection, config));
    if (keys.isEmpty()) {
      // The first content may be stored during the backup.
      present.stream().limit(1).forEach(keys::add);
    }
    var manifest =
        new BackupManifest(
            BuildInfo.VERSION, StoredFormatCheck.readLevel(connection), overview.at(), keys);
    progress.begin("Copying the database of " + data + ".", overview.size());
    try (BackupWriter writer = new BackupWriter(out, manifest, progress)) {
      // An entry that leaves the spool meanwhile is in the database before the copy of that ends.
      copySpool(writer.under(BackupWriter.SPOOL));
      source.copy(connection, writer.under(BackupWriter.DATABASE));
    }
    if (!keys.containsAll(MasterKeyCheck.findNeeded(connection, config))
        || StoredFormatCheck.readLevel(connection) != manifest.formatLevel()) {
      throw new IOException(
          "The master key or the format level changed during the backup. Try again.");
    }
    return manifest;
  }

  private void copySpool(BaseBackup.Sink sink) throws IOException {
    Path spool = data.resolve(BackupWriter.SPOOL);
    List<Path> folders = new ArrayList<>(List.of(spool));
    while (!folders.isEmpty()) {
      for (Path path : list(folders.removeFirst())) {
        String name = spool.relativize(path).toString();
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
          folders.add(path);
        } else if (name.endsWith(".spool")) {
          try {
            sink.addFile(name, path);
          } catch (NoSuchFileException _) {
            // The node has imported it.
          }
        }
      }
    }
  }

  private static List<Path> list(Path folder) throws IOException {
    try (Stream<Path> paths = Files.list(folder)) {
      return paths.toList();
    } catch (NoSuchFileException _) {
      return List.of();
    }
  }

  private static void requireFree(Path file, boolean mayReplace) throws BackupRefusedException {
    boolean isFile = Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS);
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS) && !(isFile && mayReplace)) {
      throw new BackupRefusedException(
          Reason.FILE_EXISTS,
          file
              + " exists. Choose another name"
              + (isFile ? ", or pass --force to replace it." : "."));
    }
  }
}
