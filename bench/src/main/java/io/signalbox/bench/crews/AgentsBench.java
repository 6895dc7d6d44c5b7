package io.signalbox.bench.crews;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.Bench;
import io.signalbox.bench.kit.Figures;
import io.signalbox.bench.kit.Heap;
import io.signalbox.bench.kit.Insisting;
import io.signalbox.bench.kit.Latencies;
import io.signalbox.bench.kit.Nodes;
import io.signalbox.bench.kit.Options;
import io.signalbox.bench.kit.Postgres;
import io.signalbox.bench.kit.Progress;
import io.signalbox.bench.kit.Scratch;
import io.signalbox.bench.kit.Server;
import io.signalbox.bench.kit.Wire;
import io.signalbox.boot.postgres.Pause;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Measures messaging between scripted agents on one node and on three, and many concurrent sessions
 * with a stub model.
 */
public final class AgentsBench implements Bench {
  private static final int ASKS = 10;
  private static final int CALLERS = 32;
  private static final int IN_RUN = 50;
  private static final String MANY =
      """
      document: {dsl: '1.0.3', namespace: bench, name: many, version: '1.0.0'}
      do:
        - all: {call: map, with: {in: '${ [range(%1$d)] }', concurrency: %1$d, do: [{one: {call: agent, with: {agent: slow, message: Hello}}}]}}
      """
          .formatted(IN_RUN);

  @Override
  public Set<String> options() {
    return Set.of("sessions", "seconds");
  }

  @Override
  public int run(Options options) throws IOException, InterruptedException {
    Figures figures = new Figures();
    Duration time = Duration.ofSeconds(options.number("seconds", options.quick() ? 2 : 20));
    try (Scratch scratch = Scratch.make();
        Postgres postgres = Postgres.start(scratch.folder().resolve("postgres"))) {
      try (Server server =
          Server.start(scratch.folder().resolve("one"), postgres.fresh("one"), List.of())) {
        messages(new Insisting(() -> List.of(server)), "oneNode", time, figures);
      }
      try (Nodes nodes =
          Nodes.start(scratch.folder().resolve("three"), postgres.fresh("three"), List.of(), 3)) {
        messages(Insisting.of(nodes), "threeNodes", time, figures);
      }
      sessions(
          scratch,
          postgres,
          Math.max(1, options.number("sessions", options.quick() ? 500 : 10_000) / IN_RUN),
          figures);
    }
    figures.print(options);
    return 0;
  }

  /**
   * A hop is a question and its reply, timed from the journal row that sends it to the row that
   * records the reply.
   */
  private static void messages(Insisting client, String where, Duration time, Figures figures)
      throws IOException, InterruptedException {
    client.put(
        "/v1/agents/echo",
        Map.of("model", "scripted/echo", "script", List.of(Map.of("reply", "{{message}}"))));
    client.put(
        "/v1/agents/asker",
        Map.of(
            "model",
            "scripted/asker",
            "messages",
            List.of("echo"),
            "script",
            IntStream.rangeClosed(0, ASKS)
                .mapToObj(
                    i ->
                        i == ASKS
                            ? Map.of("reply", "{{result.message}}")
                            : Map.of(
                                "tool",
                                "message.ask",
                                "arguments",
                                Map.of("to", "echo", "message", "number " + i)))
                .toList()));
    Progress.say(where + ": warming up");
    talk(client, CALLERS, time.multipliedBy(3));
    long began = System.nanoTime();
    int done = talk(client, CALLERS, time).size();
    figures.put(where + "AnsweredMessagesASecond", done * ASKS * 1e9 / (System.nanoTime() - began));
    Latencies hops = new Latencies();
    for (String run : talk(client, 1, time.dividedBy(2))) {
      Map<String, Instant> sent = new HashMap<>();
      for (JsonNode event : client.all("/v1/runs/" + run + "/history")) {
        String key = event.at("/data/key").asText();
        Instant at = Instant.parse(event.path("time").asText());
        Optional.ofNullable(sent.remove(key))
            .ifPresent(then -> hops.add(Duration.between(then, at).toNanos()));
        if (event.at("/data/arguments").has("hop")) {
          sent.put(key, at);
        }
      }
    }
    figures.put(where + "HopP50Ms", hops.millis(0.5));
    figures.put(where + "HopP99Ms", hops.millis(0.99));
  }

  private static List<String> talk(Insisting client, int callers, Duration time)
      throws IOException, InterruptedException {
    long end = System.nanoTime() + time.toNanos();
    Queue<String> runs = new ConcurrentLinkedQueue<>();
    Callable<Boolean> caller =
        () -> {
          while (System.nanoTime() < end) {
            JsonNode answer =
                client.post(
                    "/v1/agents/asker/sessions/" + UUID.randomUUID() + "/messages",
                    Map.of("content", "Go"));
            if (answer.has("reply")) {
              runs.add(answer.path("run").asText());
            }
          }
          return true;
        };
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<Boolean> it : threads.invokeAll(Collections.nCopies(callers, caller))) {
        it.get();
      }
    } catch (ExecutionException e) {
      throw new IOException("A caller failed.", e);
    }
    return List.copyOf(runs);
  }

  /**
   * In the first round, the model withholds its responses until all sessions are waiting and the
   * heap has been measured.
   */
  private static void sessions(Scratch scratch, Postgres postgres, int runs, Figures figures)
      throws IOException, InterruptedException {
    int count = runs * IN_RUN;
    CountDownLatch asked = new CountDownLatch(count);
    CompletableFuture<Boolean> weighed = new CompletableFuture<>();
    try (StandIn model =
            new StandIn(
                _ -> {
                  asked.countDown();
                  weighed.join();
                  StandIn.think();
                  return Json.object().put("content", "Hello");
                },
                (_, _) -> {});
        Server server =
            Server.start(
                scratch.folder().resolve("many"),
                postgres.fresh("many"),
                model.flags(
                    "-Xmx3g",
                    "-Dsignalbox.agents.models.max-in-flight=" + count,
                    "-Dsignalbox.agents.sessions.passivate-after=10m"));
        Wire wire = server.connect()) {
      Insisting client = new Insisting(() -> List.of(server));
      client.put("/v1/agents/slow", Map.of("model", "openai/stand-in"));
      wire.deploy(MANY);
      Heap heap = new Heap(server.pid());
      long empty = heap.used();
      Progress.say(count + " sessions");
      start(client, "held", runs);
      if (!asked.await(4, TimeUnit.MINUTES)) {
        throw new IOException(asked.getCount() + " sessions did not call their model in time.");
      }
      figures.count("sessionsAtOnce", count);
      figures.count("sessionsPerGibAtWork", ((long) count << 30) / (heap.used() - empty));
      weighed.complete(true);
      await(client, "held", runs);
      figures.count("sessionsPerGibAtRest", ((long) count << 30) / (heap.used() - empty));
      long began = System.nanoTime();
      start(client, "timed", runs);
      await(client, "timed", runs);
      figures.put("secondsUntilAllHaveAnswered", (System.nanoTime() - began) / 1e9);
    }
  }

  private static void start(Insisting client, String name, int runs) throws IOException {
    for (int i = 0; i < runs; i++) {
      client.post(
          "/v1/runs",
          Map.of("id", name + i, "workflow", Map.of("namespace", "bench", "name", "many")));
    }
  }

  private static void await(Insisting client, String name, int runs) throws IOException {
    long end = System.nanoTime() + Duration.ofMinutes(5).toNanos();
    for (int i = 0; i < runs; ) {
      JsonNode run = client.get("/v1/runs/" + name + i);
      if (run.path("status").asText().equals("completed")) {
        i++;
      } else if (run.has("endedAt") || System.nanoTime() > end) {
        throw new IOException("A run did not complete: " + run);
      } else {
        Pause.of(Duration.ofMillis(100));
      }
    }
  }
}
