package io.signalbox.boot.postgres;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Locale;
import java.util.Set;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.compressors.xz.XZCompressorInputStream;

/** Unpacks the PostgreSQL binaries once into a folder that all data folders share. */
final class PostgresBinaries {
  /** The version is part of the folder's name, so that different versions can coexist. */
  static final String VERSION = "18.6";

  private static final Set<PosixFilePermission> EXECUTABLE =
      PosixFilePermissions.fromString("rwxr-xr-x");
  private static final Set<PosixFilePermission> NOT_EXECUTABLE =
      PosixFilePermissions.fromString("rw-r--r--");

  private PostgresBinaries() {}

  /**
   * Returns the folder that contains {@code bin/postgres}, and unpacks it under the given folder if
   * necessary.
   */
  static Path install(Path cache) throws IOException {
    Path installation = cache.resolve("postgres-" + VERSION);
    if (Files.isExecutable(installation.resolve("bin/postgres"))) {
      return installation;
    }
    Files.createDirectories(cache);
    Path staging = Files.createTempDirectory(cache, ".unpacking-");
    unpack(staging);
    Files.setPosixFilePermissions(staging, EXECUTABLE);
    try {
      return Files.move(staging, installation, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      if (Files.isExecutable(installation.resolve("bin/postgres"))) {
        DataFolders.delete(staging); // Another process unpacked it first.
        return installation;
      }
      throw e;
    }
  }

  private static void unpack(Path target) throws IOException {
    String archive = "/postgres-linux-" + architecture() + ".txz";
    try (InputStream packed = PostgresBinaries.class.getResourceAsStream(archive)) {
      if (packed == null) {
        throw new IOException(
            "The class path has no PostgreSQL for this machine ("
                + archive
                + "). Specify an external database with --db-url.");
      }
      try (TarArchiveInputStream tar =
          new TarArchiveInputStream(new XZCompressorInputStream(new BufferedInputStream(packed)))) {
        for (TarArchiveEntry entry = tar.getNextEntry();
            entry != null;
            entry = tar.getNextEntry()) {
          write(tar, entry, target);
        }
      }
    }
  }

  private static void write(TarArchiveInputStream tar, TarArchiveEntry entry, Path target)
      throws IOException {
    Path path = target.resolve(entry.getName()).normalize();
    if (!path.startsWith(target)) {
      throw new IOException("The archive has an entry outside its folder: " + entry.getName());
    }
    if (entry.isDirectory()) {
      Files.createDirectories(path);
      Files.setPosixFilePermissions(path, EXECUTABLE);
      return;
    }
    Path parent = path.getParent();
    if (parent != null) {
      Files.createDirectories(parent);
    }
    if (entry.isSymbolicLink()) {
      Files.createSymbolicLink(path, Path.of(entry.getLinkName()));
    } else {
      Files.copy(tar, path);
      Files.setPosixFilePermissions(
          path, (entry.getMode() & 0100) != 0 ? EXECUTABLE : NOT_EXECUTABLE);
    }
  }

  private static String architecture() {
    String name = System.getProperty("os.arch", "").toLowerCase(Locale.ROOT);
    return switch (name) {
      case "amd64", "x86_64" -> "x86_64";
      case "aarch64", "arm64" -> "arm_64";
      default -> name;
    };
  }
}
