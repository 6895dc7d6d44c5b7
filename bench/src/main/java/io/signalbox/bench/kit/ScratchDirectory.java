package io.signalbox.bench.kit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A temporary directory for one benchmark, deleted on close. It should be on a real disk, because
 * fsync costs nothing in memory.
 */
public record ScratchDirectory(Path folder) implements AutoCloseable {
  public static ScratchDirectory create() throws IOException {
    Path folder = Files.createTempDirectory("signalbox-bench");
    // The database may run as another user, which must be able to traverse the directory.
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    return new ScratchDirectory(folder);
  }

  @Override
  public void close() throws IOException {
    List<Path> paths;
    try (Stream<Path> found = Files.walk(folder)) {
      paths = found.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path path : paths) {
      Files.deleteIfExists(path);
    }
  }
}
