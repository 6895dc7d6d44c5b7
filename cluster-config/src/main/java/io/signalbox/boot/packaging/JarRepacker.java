package io.signalbox.boot.packaging;

import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.support.platform.Platform;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.compressors.xz.XZCompressorInputStream;

/**
 * Copies a jar for one platform, without debug symbols and foreign native libraries. The copy is
 * not compressed, because the archive then compresses better and the server starts sooner.
 */
record JarRepacker(Platform platform) {
  private static final LocalDateTime ENTRY_TIME = LocalDateTime.of(2026, 1, 1, 0, 0);

  void repack(Path source, Path target) throws IOException {
    try (var jar = new ZipFile(source.toFile());
        var out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(target)))) {
      Set<String> seen = new HashSet<>();
      for (ZipEntry entry : Collections.list(jar.entries())) {
        String name = entry.getName();
        if (NativeLibraries.isUnneeded(name, platform) || !seen.add(name)) {
          continue;
        }
        byte[] content = jar.getInputStream(entry).readAllBytes();
        if (name.matches("postgres-.*\\.txz")) {
          store(out, name.replace(".txz", ".tar"), repackPostgres(content));
        } else if (NativeLibraries.isLibrary(name)) {
          store(out, name, UniversalBinaries.thin(name, content, platform));
        } else {
          store(out, name, content);
        }
      }
    }
  }

  /** The build for macOS has code for two processors, and up to three copies of each library. */
  private byte[] repackPostgres(byte[] archive) throws IOException {
    var result = new ByteArrayOutputStream();
    Map<String, Path> libraries = new HashMap<>();
    try (var in =
            new TarArchiveInputStream(
                new XZCompressorInputStream(new ByteArrayInputStream(archive)));
        TarArchiveOutputStream out = ReproducibleTar.open(result)) {
      for (TarArchiveEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        String name = entry.getName();
        if (entry.isDirectory()) {
          ReproducibleTar.addFolder(out, name);
        } else if (entry.isSymbolicLink()) {
          ReproducibleTar.addLink(out, name, entry.getLinkName());
        } else if (!NativeLibraries.isNeverNeeded(name)) {
          byte[] content = UniversalBinaries.thin(name, in.readAllBytes(), platform);
          Path path = Path.of(name);
          Path first =
              NativeLibraries.isLibrary(name)
                  ? libraries.putIfAbsent(Sha256.hex(content), path)
                  : null;
          if (first != null && path.equals(first.resolveSibling(path.getFileName()))) {
            ReproducibleTar.addLink(out, name, String.valueOf(first.getFileName()));
          } else {
            ReproducibleTar.addFile(out, name, content, (entry.getMode() & 0100) != 0);
          }
        }
      }
    }
    return result.toByteArray();
  }

  private static void store(ZipOutputStream out, String name, byte[] content) throws IOException {
    var checksum = new CRC32();
    checksum.update(content);
    var entry = new ZipEntry(name);
    entry.setMethod(ZipEntry.STORED);
    entry.setSize(content.length);
    entry.setCrc(checksum.getValue());
    entry.setTimeLocal(ENTRY_TIME);
    out.putNextEntry(entry);
    out.write(content);
    out.closeEntry();
  }
}
