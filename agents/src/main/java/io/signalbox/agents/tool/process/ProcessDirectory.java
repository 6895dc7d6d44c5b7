package io.signalbox.agents.tool.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The private working directory of one process. It is deleted when the process ends. */
record ProcessDirectory(Path folder) implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ProcessDirectory.class);

  static ProcessDirectory create(Path parent, Map<String, String> files, Optional<String> user)
      throws IOException {
    var ownerOnly =
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
    Path folder = Files.createTempDirectory(parent, "signalbox-run-", ownerOnly);
    for (Map.Entry<String, String> file : files.entrySet()) {
      setOwner(Files.writeString(folder.resolve(file.getKey()), file.getValue()), user);
    }
    setOwner(folder, user);
    return new ProcessDirectory(folder);
  }

  private static void setOwner(Path path, Optional<String> user) throws IOException {
    if (user.isPresent()) {
      String[] ids = user.get().split(":", 2);
      Files.setAttribute(path, "unix:uid", Integer.parseInt(ids[0]));
      Files.setAttribute(path, "unix:gid", Integer.parseInt(ids[1]));
    }
  }

  @Override
  public void close() {
    try {
      Files.walkFileTree(folder, new DeletingVisitor());
    } catch (IOException | UncheckedIOException e) {
      LOG.warn("Could not remove the directory {}. Delete it manually: {}", folder, e.toString());
    }
  }

  private static final class DeletingVisitor extends SimpleFileVisitor<Path> {
    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
      Files.delete(file);
      return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult postVisitDirectory(Path folder, @Nullable IOException failure)
        throws IOException {
      if (failure != null) {
        throw failure;
      }
      Files.delete(folder);
      return FileVisitResult.CONTINUE;
    }
  }
}
