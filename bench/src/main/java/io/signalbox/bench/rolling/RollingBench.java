package io.signalbox.bench.rolling;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.Bench;
import io.signalbox.bench.kit.Builds;
import io.signalbox.bench.kit.Insisting;
import io.signalbox.bench.kit.Nodes;
import io.signalbox.bench.kit.Options;
import io.signalbox.bench.kit.Postgres;
import io.signalbox.bench.kit.Progress;
import io.signalbox.bench.kit.Scratch;
import io.signalbox.bench.kit.Server;
import io.signalbox.bench.kit.Wire;
import io.signalbox.boot.postgres.Pause;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Gracefully restarts each of three nodes under load. Nodes that started from another build are
 * replaced by this one. Exits with 1 if a request fails despite retries.
 */
public final class RollingBench implements Bench {
  private static final String WORKFLOW =
      """
      document: {dsl: '1.0.3', namespace: bench, name: brief, version: '1.0.0'}
      do:
        - say: {call: tool, with: {tool: echo, arguments: {text: hello}}}
        - rest: {wait: {milliseconds: 20}}
      """;

  private static final String SESSION = "/v1/agents/old/sessions/old";
  private static final int EXCHANGES = 52;
  private static final int FLAT_OUT =
      10_000; // Requests per second; more than the callers can complete.
  private static final Duration WINDOW = Duration.ofSeconds(15);
  private static final int MOST_WINDOWS = 24;
  private static final Duration SETTLE =
      Duration.ofSeconds(20); // The same value as in the Helm chart.

  @Override
  public Set<String> options() {
    return Set.of("from", "rate", "seconds");
  }

  @Override
  public int run(Options options) throws IOException, InterruptedException {
    Optional<String> from = options.text("from");
    try (Scratch scratch = Scratch.make()) {
      String first =
          from.isEmpty()
              ? Server.OWN
              : Server.classPath(Builds.of(from.get(), scratch.folder()).toString());
      return run(options, scratch, first);
    }
  }

  private static int run(Options options, Scratch scratch, String first)
      throws IOException, InterruptedException {
    Duration steady = Duration.ofSeconds(options.number("seconds", options.quick() ? 10 : 30));
    int rate = options.number("rate", 50);
    try (Postgres postgres = Postgres.start(scratch.folder().resolve("postgres"));
        Nodes nodes =
            Nodes.start(
                scratch.folder().resolve("data"),
                postgres.fresh("rolling"),
                List.of(
                    "-Xms512m", "-Xmn256m", "-XX:TieredStopAtLevel=" + (options.quick() ? 1 : 4)),
                first,
                3)) {
      try (Wire wire = nodes.running().getFirst().server().connect()) {
        wire.deploy(WORKFLOW);
      }
      Insisting client = Insisting.of(nodes);
      client.put(
          "/v1/agents/old",
          Map.of("model", "scripted/old", "script", List.of(Map.of("reply", "{{message}}"))));
      // Send enough messages to trigger a snapshot.
      for (int i = 0; i < EXCHANGES; i++) {
        client.post(SESSION + "/messages", Map.of("content", "before"));
      }
      warm(nodes, options.quick() ? 1 : MOST_WINDOWS);
      Duration settle = options.quick() ? SETTLE.dividedBy(4) : SETTLE;
      try (Callers callers = new Callers(nodes, rate)) {
        Pause.of(steady);
        callers.now(Callers.Phase.DURING);
        List<Double> leaving = restart(nodes, settle);
        callers.now(Callers.Phase.AFTER);
        Pause.of(steady);
        Map<Callers.Phase, Callers.Seen> seen = callers.end();
        client.post(SESSION + "/messages", Map.of("content", "after"));
        if (client.get(SESSION).path("transcript").size() < 2 * (EXCHANGES + 1)) {
          throw new IOException("A session has lost messages from before the restart.");
        }
        System.out.print(options.json() ? json(seen, leaving) + "\n" : text(seen, leaving));
        return seen.values().stream().allMatch(it -> it.failed == 0) ? 0 : 1;
      }
    }
  }

  /**
   * Applies load until throughput stops rising. Nodes that share processors with their JIT
   * compilers need minutes.
   */
  private static void warm(Nodes nodes, int most) throws IOException, InterruptedException {
    List<Long> done = new ArrayList<>();
    for (int i = 0; i < most; i++) {
      try (Callers callers = new Callers(nodes, FLAT_OUT)) {
        Pause.of(WINDOW);
        done.add(callers.end().values().stream().mapToLong(it -> it.latencies.count()).sum());
      }
      Progress.say("warming up: %d runs a second".formatted(done.getLast() / WINDOW.toSeconds()));
      if (i > 1 && done.getLast() < 1.05 * done.get(i - 2)) {
        return;
      }
    }
  }

  private static List<Double> restart(Nodes nodes, Duration settle) throws IOException {
    List<Double> leaving = new ArrayList<>();
    for (Nodes.Node node : nodes.running()) {
      double seconds = nodes.stop(node).toMillis() / 1e3;
      leaving.add(seconds);
      Progress.say("node %d left in %.1f s".formatted(node.index(), seconds));
      nodes.again(node.index());
      Pause.of(settle);
    }
    return leaving;
  }

  private static ObjectNode json(Map<Callers.Phase, Callers.Seen> seen, List<Double> leaving) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    leaving.forEach(json.putArray("leaveSeconds")::add);
    seen.forEach(
        (phase, it) ->
            json.putObject(phase.name().toLowerCase(Locale.ROOT))
                .put("requests", it.latencies.count())
                .put("failed", it.failed)
                .put("askedAgain", it.retried)
                .put("p50Millis", Math.round(it.latencies.millis(0.5) * 10) / 10.0)
                .put("p99Millis", Math.round(it.latencies.millis(0.99) * 10) / 10.0));
    return json;
  }

  private static String text(Map<Callers.Phase, Callers.Seen> seen, List<Double> leaving) {
    StringBuilder text = new StringBuilder("seconds to leave: " + leaving + "\n");
    seen.forEach(
        (phase, it) ->
            text.append(
                String.format(
                    Locale.ROOT,
                    "%-7s %6d requests, %d failed, %d asked again, p50 %.1f ms, p99 %.1f ms%n",
                    phase.name().toLowerCase(Locale.ROOT),
                    it.latencies.count(),
                    it.failed,
                    it.retried,
                    it.latencies.millis(0.5),
                    it.latencies.millis(0.99))));
    return text.toString();
  }
}
