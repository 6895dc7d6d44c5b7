package io.signalbox.cli.regression;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A running command whose output is passed on line by line, and which ends with its children. */
final class AgentProcess {
  private static final int MAX_LINE_LENGTH = 16_384;
  private static final Duration GRACE = Duration.ofSeconds(2);

  private final Process process;
  private final List<Thread> readers;

  AgentProcess(Process process, Consumer<String> out, Consumer<String> err) {
    this.process = process;
    readers = List.of(read(process.getInputStream(), out), read(process.getErrorStream(), err));
  }

  /** Returns the exit code, or nothing if the command was stopped after the timeout. */
  OptionalInt await(Duration timeout) {
    boolean hasExited = hasExitedWithin(timeout);
    if (!hasExited) {
      stop();
    }
    try {
      for (Thread reader : readers) {
        // A child in the background can keep the pipe open.
        reader.join(GRACE);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return hasExited ? OptionalInt.of(process.exitValue()) : OptionalInt.empty();
  }

  /** Sends SIGTERM to the command and its descendants, and then SIGKILL to those that remain. */
  void stop() {
    List<ProcessHandle> tree =
        Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
    tree.forEach(ProcessHandle::destroy);
    hasExitedWithin(GRACE);
    tree.stream()
        .flatMap(it -> Stream.concat(Stream.of(it), it.descendants()))
        .toList()
        .forEach(ProcessHandle::destroyForcibly);
  }

  private boolean hasExitedWithin(Duration timeout) {
    try {
      return process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Reading a pipe blocks its carrier thread, so each pipe gets a platform thread. */
  private static Thread read(InputStream pipe, Consumer<String> lines) {
    return Thread.ofPlatform().daemon().start(() -> copyLines(pipe, lines));
  }

  private static void copyLines(InputStream pipe, Consumer<String> lines) {
    StringBuilder line = new StringBuilder();
    try (Reader reader = new BufferedReader(new InputStreamReader(pipe, StandardCharsets.UTF_8))) {
      for (int next = reader.read(); next >= 0; next = reader.read()) {
        if (next != '\n') {
          line.append(next == '\t' ? "    " : Character.toString(next));
        }
        if (next == '\n' || line.length() >= MAX_LINE_LENGTH) {
          lines.accept(line.toString().replaceFirst("\r$", ""));
          line.setLength(0);
        }
      }
    } catch (IOException closed) {
      line.append(" (The rest of the output cannot be read.)");
    }
    if (!line.isEmpty()) {
      lines.accept(line.toString());
    }
  }
}
