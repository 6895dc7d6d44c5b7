package io.signalbox.cli.demo;

import io.signalbox.cli.CliException;
import io.signalbox.cli.PollDelay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A child process of the demo whose output is redirected to a file. */
record DemoProcess(String name, Process process, Path output) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  static DemoProcess start(
      String name, Path output, Map<String, String> environment, List<String> command)
      throws CliException {
    try {
      Files.deleteIfExists(output);
      ProcessBuilder builder =
          new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
      // Settings meant for another server must not reach the demo's server.
      var variables = builder.environment().keySet();
      variables.removeIf(it -> it.startsWith("SIGNALBOX_") && !isInherited(it));
      builder.environment().putAll(environment);
      builder.redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
      return new DemoProcess(name, builder.start(), output);
    } catch (IOException e) {
      String message = "Cannot start the " + name + ": " + e.getMessage();
      throw CliException.local(message, "Fix the error above and run the demo again.");
    }
  }

  private static boolean isInherited(String variable) {
    return variable.equals("SIGNALBOX_JAVA_OPTS") || variable.equals("SIGNALBOX_DB_URL");
  }

  /** Waits for the first output line with the given prefix and returns the rest of that line. */
  String awaitLine(String prefix, Duration timeout) throws CliException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (System.nanoTime() < deadline) {
      Optional<String> line = findLine(prefix);
      if (line.isPresent()) {
        return line.get().substring(prefix.length()).strip();
      }
      if (!process.isAlive()) {
        throw CliException.fromProcess(
            "The " + name + " exited before it was ready:", readOutput(), "see " + output);
      }
      PollDelay.sleep(POLL_INTERVAL);
    }
    throw CliException.local(
        "The " + name + " was not ready after " + timeout.toSeconds() + " s.", "see " + output);
  }

  long pid() {
    return process.pid();
  }

  /** Sends SIGKILL, so the process cannot shut down cleanly. */
  void kill() {
    process.destroyForcibly();
    awaitExit(Duration.ofSeconds(10));
  }

  /** Sends SIGTERM, and then SIGKILL if the process does not exit in time. */
  void stop() {
    process.destroy();
    if (!awaitExit(Duration.ofSeconds(40))) {
      kill();
    }
  }

  private boolean awaitExit(Duration timeout) {
    try {
      return process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return !process.isAlive();
    }
  }

  private Optional<String> findLine(String prefix) {
    return readOutput().lines().filter(it -> it.startsWith(prefix)).findFirst();
  }

  private String readOutput() {
    try {
      return Files.exists(output) ? Files.readString(output) : "";
    } catch (IOException e) {
      return "(The output cannot be read: " + e.getMessage() + ")";
    }
  }
}
