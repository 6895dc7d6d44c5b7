package io.signalbox.bench.fairness;

import io.signalbox.bench.kit.FiveSteps;
import io.signalbox.bench.kit.Server;
import io.signalbox.bench.kit.Wire;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** Callers that each start a new run as soon as their previous one has ended. */
final class Flood {
  private final List<Wire> connections = new ArrayList<>();
  private final AtomicLong done = new AtomicLong();

  /** What goes on beside it. */
  interface Beside {
    void run() throws IOException, InterruptedException;
  }

  Flood(Server server, String key, int callers) throws IOException {
    for (int i = 0; i < callers; i++) {
      connections.add(Wire.open(server.address(), "Authorization: Bearer " + key + "\r\n"));
    }
    FiveSteps.deploy(connections.getFirst());
  }

  /** Runs that were answered so far. */
  long done() {
    return done.get();
  }

  /** Floods for as long as the other thing takes. */
  void run(Beside beside) throws IOException, InterruptedException {
    AtomicBoolean on = new AtomicBoolean(true);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> loops = new ArrayList<>();
      for (Wire wire : connections) {
        loops.add(threads.submit(() -> loop(wire, on)));
      }
      try {
        beside.run();
      } finally {
        on.set(false);
      }
      for (Future<?> loop : loops) {
        loop.get();
      }
    } catch (ExecutionException e) {
      throw new IOException("The flood failed: " + e.getMessage(), e);
    }
  }

  /** A request that was turned away is one that was answered. */
  private Void loop(Wire wire, AtomicBoolean on) throws IOException {
    while (on.get()) {
      if (FiveSteps.run(wire)) {
        done.incrementAndGet();
      }
    }
    return null;
  }
}
