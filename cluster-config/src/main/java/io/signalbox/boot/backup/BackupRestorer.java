package io.signalbox.boot.backup;

import com.typesafe.config.Config;
import io.signalbox.boot.DataFolderLock;
import io.signalbox.boot.backup.BackupRefusedException.Reason;
import io.signalbox.boot.postgres.DataFolders;
import io.signalbox.boot.postgres.StagedDatabase;
import io.signalbox.runtime.encryption.MasterKeyCheck;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Restores a backup into a data folder that has no database, always as a frozen copy. It checks the
 * backup, the keys and the folder before it changes anything, and replaces no file.
 *
 * @param keys the folder from which the key files are copied
 */
record BackupRestorer(Path data, Optional<Path> keys, Config config, BackupProgress progress) {
  /** Where a key of the restored gateway comes from. */
  enum KeyOrigin {
    /** The data folder had it already. */
    KEPT,
    COPIED,
    /** The gateway will use the key that its settings name, or generate one. */
    ABSENT
  }

  /** A finished restore. */
  record Result(
      Path data, BackupManifest manifest, Path keyFile, KeyOrigin adminKey, KeyOrigin auditKey) {}

  Result restore(Path file) throws IOException {
    BackupReader backup = new BackupReader(file);
    BackupManifest manifest = backup.readManifest();
    manifest.requireReadable();
    if (DataFolderLock.isHeld(data, 1)) {
      throw serverRunning();
    }
    requireNoDatabase();
    Path keyFile = MasterKeyFile.locate(data, config);
    requireKeys(manifest, keyFile);
    progress.begin("Checking " + file + ".", 0);
    long size = backup.verify(progress);

    DataFolders.createTraversable(data);
    try (DataFolderLock _ = DataFolderLock.tryAcquire(data, 1).orElseThrow(this::serverRunning)) {
      requireNoDatabase();
      try (StagedDatabase staged = StagedDatabase.begin(data)) {
        staged.handOver(DataFolderLock.file(data, 1));
        requireSpace(size, staged.freeSpace());
        progress.begin("Unpacking it into " + data + ".", size);
        var _ = backup.read((name, content) -> unpack(name, content, staged), progress);
        progress.begin("Replaying the database's log, and marking it as a copy.", 0);
        staged.recover("It was restored from a backup of " + manifest.createdAt() + ".");
        var _ = copyKey(MasterKeyFile.NAME, keyFile, staged);
        KeyOrigin admin = copyKey("admin.key", data.resolve("admin.key"), staged);
        KeyOrigin audit = copyKey("audit.key", data.resolve("audit.key"), staged);
        staged.commit();
        return new Result(data, manifest, keyFile, admin, audit);
      }
    }
  }

  private void unpack(String name, InputStream content, StagedDatabase staged) throws IOException {
    if (name.startsWith(BackupWriter.DATABASE)) {
      String path = name.substring(BackupWriter.DATABASE.length());
      if (name.endsWith("/")) {
        staged.addFolder(path);
      } else {
        staged.addFile(path, content);
      }
    } else if (!name.endsWith("/")) {
      Path folder = Files.createDirectories(Objects.requireNonNull(data.resolve(name).getParent()));
      staged.handOver(data.resolve(BackupWriter.SPOOL));
      staged.handOver(folder);
      staged.addToDataFolder(data.resolve(name), content);
    }
  }

  private KeyOrigin copyKey(String name, Path target, StagedDatabase staged) throws IOException {
    if (Files.exists(target)) {
      return KeyOrigin.KEPT;
    }
    Optional<Path> source = keys.map(it -> it.resolve(name)).filter(Files::exists);
    if (source.isEmpty()) {
      return KeyOrigin.ABSENT;
    }
    try (InputStream content = Files.newInputStream(source.get())) {
      staged.addToDataFolder(target, content);
    }
    return KeyOrigin.COPIED;
  }

  /** Checks the file that the restored gateway will use. An existing one is never replaced. */
  private void requireKeys(BackupManifest manifest, Path keyFile) throws IOException {
    if (keys.isPresent() && !Files.isDirectory(keys.get())) {
      throw new BackupRefusedException(
          Reason.KEY_MISSING,
          keys.get() + " is no folder. Give --keys the folder that holds content.key.");
    }
    boolean isInPlace = Files.exists(keyFile);
    Path source =
        isInPlace ? keyFile : keys.map(it -> it.resolve(MasterKeyFile.NAME)).orElse(keyFile);
    Set<String> present;
    try {
      present = MasterKeyFile.readIds(source);
    } catch (IOException e) {
      throw new BackupRefusedException(
          Reason.KEY_WRONG,
          "The master key %s cannot be used: %s".formatted(source, BackupCommand.describe(e)));
    }
    List<String> lost = config.getStringList(MasterKeyCheck.LOST_KEYS);
    List<String> missing =
        manifest.keys().stream().filter(it -> !present.contains(it) && !lost.contains(it)).toList();
    if (missing.isEmpty()) {
      return;
    }
    String needs = "The backup needs " + BackupCommand.nameKeys(missing);
    if (present.isEmpty()) {
      throw new BackupRefusedException(
          Reason.KEY_MISSING,
          "%s, but there is no file %s. Name the folder that holds your copy of content.key with --keys."
              .formatted(needs, source));
    }
    throw new BackupRefusedException(
        Reason.KEY_WRONG,
        "%s, but %s has only %s. %s"
            .formatted(
                needs,
                source,
                String.join(", ", present),
                isInPlace
                    ? "A restore replaces no key file, so add the key to it as a further line."
                    : "Use the content.key of the time of the backup, or add its key as a further line."));
  }

  private void requireNoDatabase() throws IOException {
    Optional<Path> existing = StagedDatabase.findExisting(data);
    if (existing.isPresent()) {
      throw new BackupRefusedException(
          Reason.FOLDER_HAS_DATA,
          "The folder %s already has a database, and a restore deletes nothing. Choose another folder with --data, or move %s away."
              .formatted(data, existing.get().startsWith(data) ? "this one" : existing.get()));
    }
  }

  private void requireSpace(long needed, long free) throws BackupRefusedException {
    if (needed > free) {
      throw new BackupRefusedException(
          Reason.NO_SPACE,
          "The database needs %s, but the disk of %s has %s free."
              .formatted(BackupProgress.megabytes(needed), data, BackupProgress.megabytes(free)));
    }
  }

  private BackupRefusedException serverRunning() {
    return new BackupRefusedException(
        Reason.SERVER_RUNNING,
        "A server or another command is running on the folder %s. Stop it with `signalbox server stop`, or choose another folder with --data."
            .formatted(data));
  }
}
