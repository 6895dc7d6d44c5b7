package io.signalbox.boot;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/** A node's lock on its data folder, which is held for the life of the process. */
public record DataFolderLock(FileLock lock) implements AutoCloseable {
  /** Acquires the lock. Fails if another process holds it for the same node index. */
  static DataFolderLock acquire(Path data, int node) throws IOException {
    return tryAcquire(data, node)
        .orElseThrow(
            () ->
                new IOException(
                    "Another gateway runs on the data folder %s, or a command is reading its database. Give this one its own folder with --data."
                        .formatted(data)));
  }

  /** Acquires the lock unless a process holds it, in whatever container. */
  public static Optional<DataFolderLock> tryAcquire(Path data, int node) throws IOException {
    Path file = file(data, node);
    FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    FileLock lock;
    try {
      lock = channel.tryLock();
    } catch (OverlappingFileLockException heldByThisProcess) {
      lock = null;
    }
    if (lock == null) {
      channel.close();
    }
    return Optional.ofNullable(lock).map(DataFolderLock::new);
  }

  /** Returns whether a process holds the lock. It creates no file. */
  public static boolean isHeld(Path data, int node) throws IOException {
    if (!Files.exists(file(data, node))) {
      return false;
    }
    Optional<DataFolderLock> free = tryAcquire(data, node);
    free.ifPresent(DataFolderLock::close);
    return free.isEmpty();
  }

  public static Path file(Path data, int node) {
    return data.resolve("node-" + node + ".lock");
  }

  @Override
  public void close() {
    try {
      lock.acquiredBy().close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
