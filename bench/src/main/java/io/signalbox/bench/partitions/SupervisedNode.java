package io.signalbox.bench.partitions;

import io.signalbox.boot.postgres.RetryPause;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A gateway node whose process is restarted whenever it exits, as a service manager would do,
 * unless it is held down.
 */
final class SupervisedNode {
  private static final Duration RESTART_DELAY = Duration.ofSeconds(1);

  private final VirtualHost host;
  private final FakeNodeClock clock;
  private final ProcessBuilder command;
  private final AtomicReference<Optional<Process>> process =
      new AtomicReference<>(Optional.empty());
  private final AtomicInteger starts = new AtomicInteger();
  private final AtomicBoolean heldDown = new AtomicBoolean();

  SupervisedNode(
      VirtualHost host,
      FakeNodeClock clock,
      Map<String, String> environment,
      List<String> command,
      Path log) {
    this.host = host;
    this.clock = clock;
    this.command =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    this.command.environment().putAll(environment);
    Thread.ofPlatform().daemon().name(host.text()).start(this::supervise);
  }

  private void supervise() {
    try {
      while (true) {
        if (!heldDown.get()) {
          Process started = command.start();
          starts.incrementAndGet();
          process.set(Optional.of(started));
          started.waitFor();
        }
        RetryPause.of(RESTART_DELAY);
      }
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(host.text() + " cannot be started", e);
    }
  }

  FakeNodeClock clock() {
    return clock;
  }

  /** Returns how often the process was started. */
  int startCount() {
    return starts.get();
  }

  /** Sends SIGKILL and does not restart the process until it is released. */
  void kill() {
    heldDown.set(true);
    process.get().ifPresent(Process::destroyForcibly);
  }

  void release() {
    heldDown.set(false);
  }

  /** Sends a signal to the process if it is running. */
  void signal(String name) throws IOException, InterruptedException {
    Optional<Process> running = process.get().filter(Process::isAlive);
    if (running.isPresent()) {
      VirtualNetwork.run("sh", "-c", "kill -" + name + " " + running.get().pid() + " || true");
    }
  }
}
