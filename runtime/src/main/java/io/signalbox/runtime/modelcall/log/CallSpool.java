package io.signalbox.runtime.modelcall.log;

import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.runtime.encryption.ContentKeyStore;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file that holds a writer's entries while the database is away. Each record is encrypted and
 * synced, and the file is deleted once all of them are in the database. Not thread-safe.
 */
final class CallSpool {
  private static final Logger log = LoggerFactory.getLogger(CallSpool.class);
  private static final Pattern NAME = Pattern.compile("(-?\\d+)\\.spool");

  private final Path folder;
  private final Path file;
  private Optional<ContentCipher> cipher = Optional.empty();
  private volatile long size;
  private long imported;
  private long peeked;
  private boolean isDamaged;
  private boolean hasForeignRecords;

  CallSpool(Path folder, long writer) {
    this.folder = folder;
    this.file = folder.resolve(writer + ".spool");
    this.size = file.toFile().length();
  }

  /** Returns the writers that have a spool in the folder. */
  static List<Long> findWriters(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      var names = files.map(it -> NAME.matcher(it.toFile().getName()));
      return names.filter(Matcher::matches).map(it -> Long.parseLong(it.group(1))).toList();
    }
  }

  /** Throws if an earlier start's spool is too old, or needs a key that this node lacks. */
  void requireImportable(ContentKeyStore keys) throws IOException {
    Instant oldest = NodeClock.now().minus(StoppedWriters.MAX_SPOOL_AGE);
    if (Files.getLastModifiedTime(file).toInstant().isBefore(oldest)) {
      throw new IOException("It is so old that its calls could be counted twice.");
    }
    List<EntryFrame> first = peek();
    if (!first.isEmpty()) {
      var _ = StagedEntryCodec.decode(first.getFirst().entry(), keys);
    } else if (hasForeignRecords) {
      throw new IOException("It cannot be decrypted with the spool.key in its folder.");
    }
  }

  /** Returns the size of the file. Any thread may call this method. */
  long size() {
    return size;
  }

  /** Adds a record. It overwrites the remains of an attempt that failed. */
  void append(List<EntryFrame> frames) throws IOException {
    byte[] record = cipher().encrypt(EntryFrame.join(frames));
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
      out.setLength(size);
      out.seek(size);
      out.writeInt(record.length);
      out.write(record);
      out.getFD().sync();
    }
    Files.setLastModifiedTime(file, FileTime.from(NodeClock.now()));
    if (size == 0) {
      sync(folder);
    }
    size = file.toFile().length();
  }

  /** Returns the next entries to import. There may be none although the file goes on. */
  List<EntryFrame> peek() throws IOException {
    List<EntryFrame> frames = new ArrayList<>();
    try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
      in.seek(imported);
      while (in.getFilePointer() < Math.min(size, imported + EntryFrame.ROW_BYTES)) {
        frames.addAll(readRecord(in));
      }
      peeked = in.getFilePointer();
    }
    return frames;
  }

  private List<EntryFrame> readRecord(RandomAccessFile in) throws IOException {
    long rest = size - in.getFilePointer() - Integer.BYTES;
    int length = rest < 0 ? 0 : in.readInt();
    if (length <= 0 || length > rest) {
      isDamaged = true;
      in.seek(size);
      return List.of();
    }
    byte[] record = new byte[length];
    in.readFully(record);
    try {
      return EntryFrame.split(cipher().decrypt(record));
    } catch (IllegalArgumentException _) {
      hasForeignRecords = true;
      isDamaged = true;
      return List.of();
    }
  }

  /** Records that the database has the entries of the last {@link #peek}. */
  void advance() throws IOException {
    imported = peeked;
    if (imported < size) {
      return;
    }
    if (isDamaged) {
      log.error(
          "A part of the spool {} cannot be read and is dropped. The rest was imported. A crash during a write causes this too, and then loses no acknowledged entry.",
          file);
    }
    Files.deleteIfExists(file);
    size = 0;
    imported = 0;
    isDamaged = false;
  }

  private ContentCipher cipher() throws IOException {
    if (cipher.isEmpty()) {
      Path key = Files.createDirectories(folder).resolve("spool.key");
      ContentKeyStore.createKeyFile(key);
      sync(key);
      sync(folder.resolve(".."));
      cipher =
          Optional.of(ContentCipher.of(HexFormat.of().parseHex(Files.readString(key).strip())));
    }
    return cipher.orElseThrow();
  }

  private static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }
}
