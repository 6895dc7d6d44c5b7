package io.signalbox.boot;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A node's lock on its data folder, which is held for the life of the process. */
record DataFolderLock(FileLock lock) implements AutoCloseable {
  /** Acquires the lock. Fails if another process holds it for the same node index. */
  static DataFolderLock acquire(Path data, int node) throws IOException {
    FileChannel channel =
        FileChannel.open(fileOf(data, node), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      FileLock lock = channel.tryLock();
      if (lock != null) {
        return new DataFolderLock(lock);
      }
    } catch (OverlappingFileLockException e) {
      channel.close();
      throw new IOException(inUseMessage(data), e);
    }
    channel.close();
    throw new IOException(inUseMessage(data));
  }

  /** Returns whether that node runs, in whatever container. */
  static boolean isHeld(Path data, int node) throws IOException {
    try (FileChannel channel = FileChannel.open(fileOf(data, node), StandardOpenOption.READ)) {
      return channel.tryLock(0, Long.MAX_VALUE, true) == null;
    } catch (NoSuchFileException neverStarted) {
      return false;
    } catch (OverlappingFileLockException heldByThisProcess) {
      return true;
    }
  }

  private static Path fileOf(Path data, int node) {
    return data.resolve("node-" + node + ".lock");
  }

  private static String inUseMessage(Path data) {
    return "Another gateway runs on the data folder "
        + data
        + ". Give this one its own folder with --data.";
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
