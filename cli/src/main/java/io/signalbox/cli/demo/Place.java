package io.signalbox.cli.demo;

import io.signalbox.cli.Trouble;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The demo's temporary directory. It holds the server's data, the sandbox's journal and the output
 * of both processes.
 */
record Place(Path folder) {
  static Place fresh() throws Trouble {
    try {
      Path folder = Files.createTempDirectory("signalbox-demo-");
      // The embedded database may run as another user, who must be able to traverse the directory.
      Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
      return new Place(folder);
    } catch (IOException e) {
      throw Trouble.here(
          "Cannot create a directory for the demo: " + e.getMessage(),
          "Set JAVA_TOOL_OPTIONS=-Djava.io.tmpdir=DIR to a writable directory.");
    }
  }

  Path data() {
    return folder.resolve("data");
  }

  Path sandbox() {
    return folder.resolve("sandbox");
  }

  Path output(String name) {
    return folder.resolve(name + ".out");
  }

  String adminKey() throws Trouble {
    try {
      return Files.readString(data().resolve("admin.key")).strip();
    } catch (IOException e) {
      throw Trouble.here(
          "The server's admin key cannot be read: " + e.getMessage(), "see " + folder);
    }
  }

  /** Stops the database in this directory if a killed server left it running. */
  void endDatabase() {
    for (Path file : found("postmaster.pid")) {
      try {
        String pid = Files.readAllLines(file).getFirst().strip();
        ProcessHandle.of(Long.parseLong(pid))
            .ifPresent(
                it -> {
                  if (it.destroy()) {
                    it.onExit().join();
                  }
                });
      } catch (IOException | NumberFormatException e) {
        System.err.println("signalbox: " + file + " cannot be read: " + e.getMessage());
      }
    }
  }

  void delete() {
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(path);
      }
    } catch (IOException e) {
      System.err.println("signalbox: " + folder + " could not be deleted: " + e.getMessage());
    }
  }

  private List<Path> found(String name) {
    try (Stream<Path> all = Files.walk(folder, 5)) {
      return all.filter(path -> path.endsWith(name)).toList();
    } catch (IOException | java.io.UncheckedIOException closed) {
      return List.of(); // The directory belongs to another user, so no pid file in it can be read.
    }
  }
}
