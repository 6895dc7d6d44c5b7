package io.signalbox.boot.postgres;

import io.signalbox.protocol.support.platform.Platform;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A database that is being restored beside the place where a gateway looks for it. It moves there
 * in one step, and only once it is marked as a copy, so no interruption leaves an unmarked one.
 */
public final class StagedDatabase implements AutoCloseable {
  private static final Duration REPLAY_TIMEOUT = Duration.ofHours(12);

  private final PostgresLayout layout;
  private final PostgresAccount owner;

  private StagedDatabase(PostgresLayout layout, PostgresAccount owner) {
    this.layout = layout;
    this.owner = owner;
  }

  /** Returns the folder in which a data folder already has a database. It changes nothing. */
  public static Optional<Path> findExisting(Path data) throws IOException {
    for (Path cluster : PostgresLayout.findClusters(data)) {
      if (Files.exists(cluster)) {
        try (Stream<Path> files = Files.list(cluster)) {
          if (files.findAny().isPresent()) {
            return Optional.of(cluster);
          }
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Begins a restore, and discards what an interrupted one has left. If root restores into another
   * user's folder, that user gets the files. The caller holds the data folder's lock.
   */
  public static StagedDatabase begin(Path data) throws IOException {
    PostgresAccount owner = PostgresAccount.current(Platform.current()).ownerOf(data);
    if (owner.isSeparateUser()) {
      DataFolders.createPrivate(data.resolve("pg"), owner.forFolder(data.resolve("pg")));
    }
    PostgresLayout layout = PostgresLayout.of(data, Map.of());
    // The folder itself stays, because it keeps a gateway from creating an empty database.
    DataFolders.createPrivate(layout.restoring(), layout.account());
    var staged = new StagedDatabase(layout, owner);
    DataFolders.delete(staged.cluster());
    DataFolders.createPrivate(staged.cluster(), layout.account());
    return staged;
  }

  /** Returns the free space, in bytes. */
  public long freeSpace() throws IOException {
    return Files.getFileStore(cluster()).getUsableSpace();
  }

  /** Adds a folder, whose path the caller has validated. */
  public void addFolder(String name) throws IOException {
    DataFolders.createPrivate(cluster().resolve(name), layout.account());
  }

  /** Adds a file, whose path the caller has validated. */
  public void addFile(String name, InputStream content) throws IOException {
    Path file = cluster().resolve(name);
    try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.CREATE_NEW)) {
      content.transferTo(out);
    }
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    layout.account().takeOwnership(file);
  }

  /** Atomically adds a private file to the data folder, unless that file exists. */
  public void addToDataFolder(Path file, InputStream content) throws IOException {
    if (!Files.exists(file)) {
      DataFolders.writeSecret(file, content, owner);
    }
  }

  /** Gives a file or folder to the data folder's owner, if root restores for that user. */
  public void handOver(Path path) throws IOException {
    owner.takeOwnership(path);
  }

  /**
   * Replays the log, gives the database this folder's password and marks it as a copy. PostgreSQL
   * runs without a port meanwhile, and syncs all files.
   */
  public void recover(String reason) throws IOException {
    String statements =
        """
        alter role %s password '%s'
        insert into database_copy (reason) values ('%s') \
        on conflict (singleton) do update set reason = excluded.reason, found_at = now()
        """
            .formatted(EmbeddedPostgres.USER, escape(layout.password()), escape(reason));
    layout
        .account()
        .runWithInput(
            statements,
            REPLAY_TIMEOUT,
            layout.program("postgres"),
            "--single",
            "-D",
            cluster().toString(),
            "--exit_on_error=on",
            "--log_min_error_statement=panic",
            EmbeddedPostgres.DATABASE);
    new FolderIdentity(cluster(), layout.account()).renew();
  }

  /** Makes the recovered database that of the data folder. */
  public void commit() throws IOException {
    if (!Files.exists(layout.lock())) {
      DataFolders.writeSecret(layout.lock(), "", layout.account());
    }
    Files.move(cluster(), layout.cluster(), StandardCopyOption.ATOMIC_MOVE);
    DataFolders.sync(layout.folder());
  }

  /** Deletes whatever was not committed. */
  @Override
  public void close() throws IOException {
    DataFolders.delete(layout.restoring());
  }

  private Path cluster() {
    return layout.restoring().resolve("data");
  }

  private static String escape(String text) {
    return text.replace("'", "''").replace('\n', ' ');
  }
}
