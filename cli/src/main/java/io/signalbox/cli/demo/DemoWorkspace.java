package io.signalbox.cli.demo;

import io.signalbox.cli.CliException;
import io.signalbox.cli.PollDelay;
import io.signalbox.cli.TerminalWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The demo's temporary directory. It holds the server's data, the sandbox's journal and the output
 * of both processes.
 */
record DemoWorkspace(Path directory) {
  private static final Duration STOP_POLL = Duration.ofMillis(100);
  private static final int MAX_STOP_POLLS = 100;

  static DemoWorkspace create() throws CliException {
    try {
      Path directory = Files.createTempDirectory("signalbox-demo-");
      // The embedded database may run as another user, who must be able to traverse the directory.
      Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x--x"));
      // The sandbox's journal may hold the user's code.
      Files.createDirectory(
          directory.resolve("sandbox"),
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      return new DemoWorkspace(directory);
    } catch (IOException e) {
      throw CliException.local(
          "Cannot create a directory for the demo: " + e.getMessage(),
          "Set JAVA_TOOL_OPTIONS=-Djava.io.tmpdir=DIR to a writable directory.");
    }
  }

  Path dataDirectory() {
    return directory.resolve("data");
  }

  Path sandboxDirectory() {
    return directory.resolve("sandbox");
  }

  Path outputFile(String name) {
    return directory.resolve(name + ".out");
  }

  String adminKey() throws CliException {
    try {
      return Files.readString(dataDirectory().resolve("admin.key")).strip();
    } catch (IOException e) {
      throw CliException.local(
          "The server's admin key cannot be read: " + e.getMessage(), "see " + directory);
    }
  }

  /** Stops the database in this directory if a killed server left it running. */
  void stopDatabase() {
    for (Path file : findFiles("postmaster.pid")) {
      try {
        String pid = Files.readAllLines(file).getFirst().strip();
        Optional<ProcessHandle> process = ProcessHandle.of(Long.parseLong(pid));
        if (process.isPresent() && process.get().destroy()) {
          // The process itself stays as a zombie in a container whose first process collects none.
          for (int waited = 0; Files.exists(file) && waited < MAX_STOP_POLLS; waited++) {
            PollDelay.sleep(STOP_POLL);
          }
        }
      } catch (IOException | NumberFormatException e) {
        TerminalWriter.standardError()
            .println("signalbox: " + file + " cannot be read: " + e.getMessage());
      }
    }
  }

  void delete() {
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(path);
      }
    } catch (IOException e) {
      TerminalWriter.standardError()
          .println("signalbox: " + directory + " could not be deleted: " + e.getMessage());
    }
  }

  private List<Path> findFiles(String name) {
    try (Stream<Path> paths = Files.walk(directory, 5)) {
      return paths.filter(path -> path.endsWith(name)).toList();
    } catch (IOException | java.io.UncheckedIOException inaccessible) {
      return List.of(); // The directory belongs to another user, so no pid file in it can be read.
    }
  }
}
