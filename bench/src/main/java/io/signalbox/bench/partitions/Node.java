package io.signalbox.bench.partitions;

import io.signalbox.boot.postgres.Pause;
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
final class Node {
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final Place place;
  private final Clock clock;
  private final ProcessBuilder command;
  private final AtomicReference<Optional<Process>> process =
      new AtomicReference<>(Optional.empty());
  private final AtomicInteger lives = new AtomicInteger();
  private final AtomicBoolean heldDown = new AtomicBoolean();

  Node(Place place, Clock clock, Map<String, String> environment, List<String> command, Path log) {
    this.place = place;
    this.clock = clock;
    this.command =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    this.command.environment().putAll(environment);
    Thread.ofPlatform().daemon().name(place.text()).start(this::live);
  }

  private void live() {
    try {
      while (true) {
        if (!heldDown.get()) {
          Process life = command.start();
          lives.incrementAndGet();
          process.set(Optional.of(life));
          life.waitFor();
        }
        Pause.of(PAUSE);
      }
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(place.text() + " cannot be started", e);
    }
  }

  Place place() {
    return place;
  }

  Clock clock() {
    return clock;
  }

  /** Returns how often the process was started. */
  int lives() {
    return lives.get();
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
    Optional<Process> living = process.get().filter(Process::isAlive);
    if (living.isPresent()) {
      Network.run("sh", "-c", "kill -" + name + " " + living.get().pid() + " || true");
    }
  }
}
