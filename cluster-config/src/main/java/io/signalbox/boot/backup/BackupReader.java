package io.signalbox.boot.backup;

import io.signalbox.boot.backup.BackupRefusedException.Reason;
import io.signalbox.boot.postgres.BaseBackup;
import io.signalbox.protocol.Json;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

/**
 * Reads what {@link BackupWriter} has written. It passes on only plain files and folders whose
 * paths stay inside their part of the backup.
 */
record BackupReader(Path file) {
  private static final int MAX_MANIFEST_SIZE = 1 << 16;

  /** Receives an entry. The name of a folder ends with a slash. */
  @FunctionalInterface
  interface EntryHandler {
    void accept(String name, InputStream content) throws IOException;
  }

  BackupManifest readManifest() throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new BackupRefusedException(Reason.NOT_A_BACKUP, "There is no file " + file + ".");
    }
    try (InputStream in = Files.newInputStream(file)) {
      try (var tar = new TarArchiveInputStream(new GZIPInputStream(in), "UTF-8")) {
        TarArchiveEntry first = tar.getNextEntry();
        if (first == null || !first.getName().equals(BackupWriter.MANIFEST)) {
          throw new IOException("It has no manifest.");
        }
        return Json.MAPPER.readValue(tar.readNBytes(MAX_MANIFEST_SIZE), BackupManifest.class);
      } catch (EOFException e) {
        throw truncated();
      } catch (IOException | IllegalArgumentException e) {
        throw new BackupRefusedException(
            Reason.NOT_A_BACKUP,
            "%s was not made by `signalbox server backup`, or its beginning is damaged. Unpack an archive of the data folder with tar instead (docs/reference/copies.md)."
                .formatted(file));
      }
    }
  }

  /** Reads the whole backup to compare it with its checksum, and returns its unpacked size. */
  long verify(BackupProgress progress) throws IOException {
    try {
      return read((_, content) -> content.transferTo(OutputStream.nullOutputStream()), progress);
    } catch (BackupRefusedException e) {
      throw e;
    } catch (EOFException e) {
      throw truncated();
    } catch (IOException | IllegalArgumentException e) {
      throw damaged(String.valueOf(e.getMessage()));
    }
  }

  /** Passes on all entries after the manifest, and returns the sum of their sizes. */
  long read(EntryHandler handler, BackupProgress progress) throws IOException {
    try (InputStream in = Files.newInputStream(file);
        InputStream gzip = new GZIPInputStream(in, BackupWriter.BUFFER_SIZE);
        var tar = new TarArchiveInputStream(gzip, "UTF-8")) {
      var _ = tar.getNextEntry();
      long size = 0;
      String last = "";
      for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
        last = requireSafeName(entry);
        handler.accept(last, tar);
        size += entry.getSize();
        progress.add(entry.getSize());
      }
      // The checksum is compared only at the very end of the stream.
      gzip.transferTo(OutputStream.nullOutputStream());
      if (!last.equals(BackupWriter.DATABASE + BaseBackup.LABEL)) {
        throw truncated();
      }
      return size;
    }
  }

  private String requireSafeName(TarArchiveEntry entry) throws BackupRefusedException {
    String name = entry.getName();
    byte kind = name.endsWith("/") ? TarConstants.LF_DIR : TarConstants.LF_NORMAL;
    List<String> segments = List.of(name.replaceFirst("/$", "").split("/", -1));
    if (entry.getLinkFlag() != kind
        || !(name.startsWith(BackupWriter.DATABASE) || name.startsWith(BackupWriter.SPOOL))
        || segments.stream().anyMatch(it -> it.matches("\\.{0,2}"))) {
      throw damaged("It has the entry " + name + ", which is a link or lies outside its folder");
    }
    return name;
  }

  private BackupRefusedException truncated() {
    return new BackupRefusedException(
        Reason.TRUNCATED,
        "The backup " + file + " is incomplete. Copy it again, or use another backup.");
  }

  private BackupRefusedException damaged(String cause) {
    return new BackupRefusedException(
        Reason.DAMAGED,
        "The backup %s is damaged (%s). Copy it again, or use another backup."
            .formatted(file, cause));
  }
}
