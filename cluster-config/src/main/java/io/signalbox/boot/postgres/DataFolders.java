package io.signalbox.boot.postgres;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Creates files and folders with the permissions that the database requires. */
public final class DataFolders {
  private static final Set<PosixFilePermission> OWNER_FOLDER =
      PosixFilePermissions.fromString("rwx------");
  private static final Set<PosixFilePermission> OWNER_FILE =
      PosixFilePermissions.fromString("rw-------");

  private static final Set<PosixFilePermission> TRAVERSABLE =
      PosixFilePermissions.fromString("rwx--x--x");

  private DataFolders() {}

  /** Creates the folder if necessary, so that other users can traverse it but not list it. */
  public static Path createTraversable(Path folder) throws IOException {
    if (Files.isDirectory(folder)) {
      return folder;
    }
    Files.createDirectories(folder);
    return Files.setPosixFilePermissions(folder, TRAVERSABLE);
  }

  /** Creates a folder that only its owner can enter. */
  static Path createPrivate(Path folder, PostgresAccount account) throws IOException {
    Path parent = folder.getParent();
    if (parent != null) {
      Files.createDirectories(parent);
    }
    try {
      Files.createDirectory(folder, PosixFilePermissions.asFileAttribute(OWNER_FOLDER));
    } catch (FileAlreadyExistsException e) {
      if (!Files.isDirectory(folder)) {
        throw e;
      }
      if (!Files.isWritable(folder)) {
        throw new IOException(
            "The folder %s belongs to the user %s. Run this command as the user that runs the gateway, or as root."
                .formatted(folder, Files.getOwner(folder).getName()),
            e);
      }
      Files.setPosixFilePermissions(folder, OWNER_FOLDER);
    }
    account.takeOwnership(folder);
    return folder;
  }

  /** Atomically replaces a file that only its owner can read. */
  static void writeSecret(Path file, String content, PostgresAccount account) throws IOException {
    writeSecret(file, new ByteArrayInputStream(content.getBytes(StandardCharsets.UTF_8)), account);
  }

  static void writeSecret(Path file, InputStream content, PostgresAccount account)
      throws IOException {
    Path tempFile = file.resolveSibling(file.getFileName() + ".new");
    Files.deleteIfExists(tempFile);
    Files.createFile(tempFile, PosixFilePermissions.asFileAttribute(OWNER_FILE));
    try (OutputStream out = Files.newOutputStream(tempFile)) {
      content.transferTo(out);
    }
    sync(tempFile);
    account.takeOwnership(tempFile);
    Files.move(tempFile, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  /** Returns once a file's content, or a folder's list of files, is on the disk. */
  public static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }

  /**
   * Returns whether a user with this id and no groups can traverse every folder down to this one.
   */
  static boolean isTraversable(Path folder, int uid) throws IOException {
    for (Path ancestor = folder.toAbsolutePath().normalize();
        ancestor != null;
        ancestor = ancestor.getParent()) {
      if (Files.exists(ancestor)) {
        PosixFileAttributes found = Files.readAttributes(ancestor, PosixFileAttributes.class);
        boolean isOwner = uid == (int) Files.getAttribute(ancestor, "unix:uid");
        PosixFilePermission needed =
            isOwner ? PosixFilePermission.OWNER_EXECUTE : PosixFilePermission.OTHERS_EXECUTE;
        if (!found.permissions().contains(needed)) {
          return false;
        }
      }
    }
    return true;
  }

  static void delete(Path folder) throws IOException {
    if (!Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    List<Path> all;
    try (Stream<Path> found = Files.walk(folder)) {
      all = found.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path path : all) {
      Files.deleteIfExists(path);
    }
  }
}
