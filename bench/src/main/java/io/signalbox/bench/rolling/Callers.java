package io.signalbox.bench.rolling;

import io.signalbox.bench.kit.Latencies;
import io.signalbox.bench.kit.Nodes;
import io.signalbox.bench.kit.Progress;
import io.signalbox.bench.kit.Wire;
import io.signalbox.boot.postgres.Pause;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Sends requests at a fixed rate, each of which starts a run and waits for its end. Like a
 * well-behaved client, a caller that is refused or disconnected retries on another node with the
 * same Idempotency-Key.
 */
final class Callers implements AutoCloseable {
  /** The phase of the benchmark relative to the restarts. */
  enum Phase {
    BEFORE,
    DURING,
    AFTER
  }

  /** The measurements of one phase. */
  static final class Seen {
    final Latencies latencies = new Latencies();
    int failed;
    int retried;
  }

  private static final int CALLERS = 64;
  private static final int TRIES = 100;
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final String RUN =
      "{\"workflow\": {\"namespace\": \"bench\", \"name\": \"brief\"}}";

  private final Nodes nodes;
  private final double rate;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<Future<Map<Phase, Seen>>> loops = new ArrayList<>();
  private volatile Phase phase = Phase.BEFORE;
  private volatile boolean over;

  Callers(Nodes nodes, int rate) {
    this.nodes = nodes;
    this.rate = rate;
    long begun = System.nanoTime();
    for (int i = 0; i < CALLERS; i++) {
      int number = i;
      loops.add(threads.submit(() -> loop(begun, number)));
    }
  }

  void now(Phase next) {
    phase = next;
  }

  /** Stops the callers and returns their combined measurements. */
  Map<Phase, Seen> end() throws IOException, InterruptedException {
    over = true;
    Map<Phase, Seen> all = new EnumMap<>(Phase.class);
    try {
      for (Future<Map<Phase, Seen>> loop : loops) {
        loop.get().forEach((when, seen) -> all.merge(when, seen, Callers::sum));
      }
    } catch (ExecutionException e) {
      throw new IOException("A caller failed.", e.getCause());
    }
    return all;
  }

  private static Seen sum(Seen one, Seen other) {
    one.latencies.addAll(other.latencies);
    one.failed += other.failed;
    one.retried += other.retried;
    return one;
  }

  /** Times each request from the moment it was due, even if the caller is late. */
  private Map<Phase, Seen> loop(long begun, int number) throws IOException {
    Map<Phase, Seen> seen = new EnumMap<>(Phase.class);
    Map<Nodes.Node, Wire> wires = new HashMap<>();
    for (long k = 0; !over; k++) {
      long due = begun + (long) ((k * CALLERS + number) * 1e9 / rate);
      long early = due - System.nanoTime();
      if (early > 0) {
        Pause.of(Duration.ofNanos(early));
      }
      Seen here = seen.computeIfAbsent(phase, _ -> new Seen());
      int tries = ask(wires, UUID.randomUUID().toString(), (int) k + number);
      here.latencies.add(System.nanoTime() - due);
      here.retried += tries > 1 ? 1 : 0;
      here.failed += tries > TRIES ? 1 : 0;
    }
    for (Wire wire : wires.values()) {
      wire.close();
    }
    return seen;
  }

  /** Returns the number of attempts, or one more than the maximum if all failed. */
  private int ask(Map<Nodes.Node, Wire> wires, String key, int first) throws IOException {
    Set<String> heard = new LinkedHashSet<>();
    for (int tries = 1; tries <= TRIES; tries++) {
      List<Nodes.Node> there = nodes.running();
      if (!there.isEmpty()) {
        Nodes.Node node = there.get(Math.floorMod(first + tries, there.size()));
        Optional<String> instead = ask(wires, node, key);
        if (instead.isEmpty()) {
          return tries;
        }
        heard.add("node " + node.index() + ": " + instead.get());
      }
      if (tries % 3 == 0) {
        Pause.of(PAUSE);
      }
    }
    Progress.say("A request failed. The responses were:\n  " + String.join("\n  ", heard));
    return TRIES + 1;
  }

  /** Returns a description of the failure, or empty if the run completed. */
  private static Optional<String> ask(Map<Nodes.Node, Wire> wires, Nodes.Node node, String key)
      throws IOException {
    try {
      Wire wire = wires.get(node);
      if (wire == null) {
        wire = node.server().connect();
        wires.put(node, wire);
      }
      Wire.Answer answer =
          wire.post("/v1/runs?wait=PT20S", RUN, "application/json", "Idempotency-Key: " + key);
      return answer.status() == 201 && answer.body().contains("\"completed\"")
          ? Optional.empty()
          : Optional.of(answer.toString());
    } catch (IOException cutOff) {
      Wire broken = wires.remove(node);
      if (broken != null) {
        broken.close();
      }
      return Optional.of(cutOff.toString());
    }
  }

  @Override
  public void close() {
    over = true;
    threads.close();
  }
}
