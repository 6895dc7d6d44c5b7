package io.signalbox.boot.backup;

import io.signalbox.boot.postgres.BaseBackup;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/**
 * Writes a backup as a compressed tar stream. The manifest comes first, then the call log's spool,
 * and then the database. Memory use does not depend on their size.
 */
final class BackupWriter implements AutoCloseable {
  static final String MANIFEST = "signalbox-backup.json";
  static final String DATABASE = "database/";
  static final String SPOOL = "spool/";
  static final int BUFFER_SIZE = 1 << 16;

  private final TarArchiveOutputStream tar;
  private final BackupProgress progress;
  private final byte[] buffer = new byte[BUFFER_SIZE];

  BackupWriter(OutputStream out, BackupManifest manifest, BackupProgress progress)
      throws IOException {
    this.tar = new TarArchiveOutputStream(new FastGzipStream(out), "UTF-8");
    this.progress = progress;
    tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
    under("").addBytes(MANIFEST, Json.MAPPER.writeValueAsBytes(manifest));
  }

  /** Returns the receiver of the files whose names get this prefix. */
  BaseBackup.Sink under(String prefix) {
    return new BaseBackup.Sink() {
      @Override
      public void addFolder(String name) throws IOException {
        begin(prefix + name + "/", 0);
        tar.closeArchiveEntry();
      }

      @Override
      public void addFile(String name, Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, LinkOption.NOFOLLOW_LINKS)) {
          long size = channel.size();
          begin(prefix + name, size);
          copy(Channels.newInputStream(channel), size);
          tar.closeArchiveEntry();
        }
      }

      @Override
      public void addBytes(String name, byte[] content) throws IOException {
        begin(prefix + name, content.length);
        tar.write(content);
        tar.closeArchiveEntry();
      }
    };
  }

  private void begin(String name, long size) throws IOException {
    TarArchiveEntry entry = new TarArchiveEntry(name);
    entry.setSize(size);
    entry.setMode(entry.isDirectory() ? 0700 : 0600);
    tar.putArchiveEntry(entry);
  }

  /** A file that shrinks meanwhile is filled up with zeros, and the log's replay shortens it. */
  private void copy(InputStream in, long size) throws IOException {
    for (long left = size; left > 0; left -= BUFFER_SIZE) {
      int length = (int) Math.min(left, BUFFER_SIZE);
      Arrays.fill(buffer, in.readNBytes(buffer, 0, length), length, (byte) 0);
      tar.write(buffer, 0, length);
      progress.add(length);
    }
  }

  @Override
  public void close() throws IOException {
    tar.close();
  }

  /** Encrypted content does not compress, so a higher level would only cost time. */
  private static final class FastGzipStream extends GZIPOutputStream {
    FastGzipStream(OutputStream out) throws IOException {
      super(out, BUFFER_SIZE);
      def.setLevel(Deflater.BEST_SPEED);
    }
  }
}
