package io.signalbox.boot.postgres;

import io.signalbox.protocol.support.platform.Platform;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.compressors.xz.XZCompressorInputStream;

/** Unpacks the PostgreSQL binaries once into a folder that all data folders share. */
final class PostgresBinaries {

  private static final Set<PosixFilePermission> EXECUTABLE =
      PosixFilePermissions.fromString("rwxr-xr-x");
  private static final Set<PosixFilePermission> NOT_EXECUTABLE =
      PosixFilePermissions.fromString("rw-r--r--");

  /**
   * Returns the folder that contains {@code bin/postgres}, and unpacks it under the given folder if
   * necessary.
   */
  static Path install(Path cache, Platform platform) throws IOException {
    // Machines with different processors may share a home folder.
    String suffix = platform.equals(Platform.LINUX_X86_64) ? "" : "-" + platform.id();
    // The versions are those of the root POM. Each has its own folder, so that they can coexist.
    String version = platform.isMacOs() ? "18.6" : "18.7";
    Path installation = cache.resolve("postgres-" + version + suffix);
    if (Files.isExecutable(installation.resolve("bin/postgres"))) {
      return installation;
    }
    Files.createDirectories(cache);
    Path staging = Files.createTempDirectory(cache, ".unpacking-");
    try {
      unpack(staging, platform);
    } catch (IOException e) {
      DataFolders.delete(staging);
      throw e;
    }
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

  /** Returns the name of the platform's archive on the class path, without its extension. */
  static String resourceName(Platform platform) {
    return "/postgres-%s-%s"
        .formatted(platform.isMacOs() ? "darwin" : "linux", platform.isArm() ? "arm_64" : "x86_64");
  }

  private static void unpack(Path target, Platform platform) throws IOException {
    try (var tar = new TarArchiveInputStream(open(platform))) {
      for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
        write(tar, entry, target);
      }
    }
  }

  /** A distribution has a plain tar file, and a source checkout has the compressed original. */
  private static InputStream open(Platform platform) throws IOException {
    InputStream plain = PostgresBinaries.class.getResourceAsStream(resourceName(platform) + ".tar");
    if (plain != null) {
      return new BufferedInputStream(plain, 1 << 16);
    }
    InputStream packed =
        PostgresBinaries.class.getResourceAsStream(resourceName(platform) + ".txz");
    if (packed == null) {
      throw new IOException(
          ("This build has no embedded PostgreSQL for %s. Use the archive for that platform, build"
                  + " again on this machine, or specify an external database with --db-url.")
              .formatted(platform.id()));
    }
    return new XZCompressorInputStream(new BufferedInputStream(packed));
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
}
