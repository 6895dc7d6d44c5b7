package io.signalbox.bench.crews;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.kit.BenchCluster;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.BenchmarkResults;
import io.signalbox.bench.kit.CompilerWarmUp;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.HeapProbe;
import io.signalbox.bench.kit.LatencyRecorder;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.RetryingClusterClient;
import io.signalbox.bench.kit.ScratchDirectory;
import io.signalbox.boot.postgres.RetryPause;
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
public final class SessionMeasurements {
  private static final int QUESTIONS_PER_MESSAGE = 10;
  private static final int CALLERS = 32;
  private static final int SESSIONS_PER_RUN = 50;
  private static final String FAN_OUT_WORKFLOW =
      """
      document: {dsl: '1.0.3', namespace: bench, name: many, version: '1.0.0'}
      do:
        - all: {call: map, with: {in: '${ [range(%1$d)] }', concurrency: %1$d, do: [{one: {call: agent, with: {agent: slow, message: Hello}}}]}}
      """
          .formatted(SESSIONS_PER_RUN);

  private SessionMeasurements() {}

  /** Measures messages on one node and on three, and returns their warm-ups. */
  public static List<CompilerWarmUp> measureHops(
      ScratchDirectory scratch, BenchmarkOptions options, BenchmarkResults results)
      throws IOException, InterruptedException {
    try (BenchPostgres postgres = BenchPostgres.start(scratch.folder().resolve("hops"))) {
      CompilerWarmUp oneNode;
      try (GatewayProcess server =
          GatewayProcess.start(
              scratch.folder().resolve("one"), postgres.createDatabase("one"), List.of())) {
        oneNode =
            measureMessages(
                new RetryingClusterClient(() -> List.of(server)), "oneNode", options, results);
      }
      try (BenchCluster nodes =
          BenchCluster.start(
              scratch.folder().resolve("three"), postgres.createDatabase("three"), List.of(), 3)) {
        return List.of(
            oneNode,
            measureMessages(RetryingClusterClient.of(nodes), "threeNodes", options, results));
      }
    }
  }

  /** Measures the heap of many concurrent sessions, and the time until all have answered. */
  public static void measureMemory(
      ScratchDirectory scratch, BenchmarkOptions options, BenchmarkResults results)
      throws IOException, InterruptedException {
    int sessions = options.number("sessions", options.quick() ? 500 : 10_000);
    try (BenchPostgres postgres = BenchPostgres.start(scratch.folder().resolve("memory"))) {
      measureSessions(scratch, postgres, Math.max(1, sessions / SESSIONS_PER_RUN), results);
    }
  }

  /**
   * A hop is a question and its reply, timed from the journal row that sends it to the row that
   * records the reply.
   */
  private static CompilerWarmUp measureMessages(
      RetryingClusterClient client,
      String prefix,
      BenchmarkOptions options,
      BenchmarkResults results)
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
            IntStream.rangeClosed(0, QUESTIONS_PER_MESSAGE)
                .mapToObj(
                    i ->
                        i == QUESTIONS_PER_MESSAGE
                            ? Map.of("reply", "{{result.message}}")
                            : Map.of(
                                "tool",
                                "message.ask",
                                "arguments",
                                Map.of("to", "echo", "message", "number " + i)))
                .toList()));
    Duration time = Duration.ofSeconds(options.number("seconds", options.quick() ? 2 : 10));
    CompilerWarmUp warmUp =
        CompilerWarmUp.run(
            prefix,
            client.servers().get().stream().map(GatewayProcess::pid).toList(),
            Duration.ofSeconds(options.number("warmup", options.quick() ? 6 : 60)),
            () -> sendMessages(client, CALLERS, CompilerWarmUp.WINDOW));
    long startNanos = System.nanoTime();
    int done = sendMessages(client, CALLERS, time).size();
    results.put(
        prefix + "AnsweredMessagesASecond",
        done * QUESTIONS_PER_MESSAGE * 1e9 / (System.nanoTime() - startNanos));
    LatencyRecorder hops = new LatencyRecorder();
    for (String run : sendMessages(client, 1, time.dividedBy(2))) {
      Map<String, Instant> sent = new HashMap<>();
      for (JsonNode event : client.getAllPages("/v1/runs/" + run + "/history")) {
        String key = event.at("/data/key").asText();
        Instant at = Instant.parse(event.path("time").asText());
        Optional.ofNullable(sent.remove(key))
            .ifPresent(sentAt -> hops.add(Duration.between(sentAt, at).toNanos()));
        if (event.at("/data/arguments").has("hop")) {
          sent.put(key, at);
        }
      }
    }
    results.put(prefix + "HopP50Ms", hops.quantileMillis(0.5));
    results.put(prefix + "HopP99Ms", hops.quantileMillis(0.99));
    return warmUp;
  }

  private static List<String> sendMessages(RetryingClusterClient client, int callers, Duration time)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + time.toNanos();
    Queue<String> runs = new ConcurrentLinkedQueue<>();
    Callable<Boolean> caller =
        () -> {
          while (System.nanoTime() < deadline) {
            JsonNode response =
                client.post(
                    "/v1/agents/asker/sessions/" + UUID.randomUUID() + "/messages",
                    Map.of("content", "Go"));
            if (response.has("reply")) {
              runs.add(response.path("run").asText());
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
  private static void measureSessions(
      ScratchDirectory scratch, BenchPostgres postgres, int runs, BenchmarkResults results)
      throws IOException, InterruptedException {
    int count = runs * SESSIONS_PER_RUN;
    CountDownLatch modelCalls = new CountDownLatch(count);
    CompletableFuture<Boolean> heapMeasured = new CompletableFuture<>();
    try (CrewStubServer model =
            new CrewStubServer(
                _ -> {
                  modelCalls.countDown();
                  heapMeasured.join();
                  CrewStubServer.simulateLatency();
                  return Json.object().put("content", "Hello");
                },
                (_, _) -> {});
        GatewayProcess server =
            GatewayProcess.start(
                scratch.folder().resolve("many"),
                postgres.createDatabase("many"),
                model.jvmFlags(
                    "-Xmx3g",
                    "-Dsignalbox.agents.models.max-in-flight=" + count,
                    "-Dsignalbox.agents.sessions.passivate-after=10m"));
        BenchHttpConnection connection = server.connect()) {
      RetryingClusterClient client = new RetryingClusterClient(() -> List.of(server));
      client.put("/v1/agents/slow", Map.of("model", "openai/stand-in"));
      connection.deploy(FAN_OUT_WORKFLOW);
      HeapProbe heap = new HeapProbe(server.pid());
      long baseline = heap.liveBytes();
      ProgressLog.print(count + " sessions");
      start(client, "held", runs);
      if (!modelCalls.await(4, TimeUnit.MINUTES)) {
        throw new IOException(
            modelCalls.getCount() + " sessions did not call their model in time.");
      }
      results.count("sessionsAtOnce", count);
      results.count("sessionsPerGibAtWork", ((long) count << 30) / (heap.liveBytes() - baseline));
      heapMeasured.complete(true);
      await(client, "held", runs);
      results.count("sessionsPerGibAtRest", ((long) count << 30) / (heap.liveBytes() - baseline));
      long startNanos = System.nanoTime();
      start(client, "timed", runs);
      await(client, "timed", runs);
      results.put("secondsUntilAllHaveAnswered", (System.nanoTime() - startNanos) / 1e9);
    }
  }

  private static void start(RetryingClusterClient client, String name, int runs)
      throws IOException {
    for (int i = 0; i < runs; i++) {
      client.post(
          "/v1/runs",
          Map.of("id", name + i, "workflow", Map.of("namespace", "bench", "name", "many")));
    }
  }

  private static void await(RetryingClusterClient client, String name, int runs)
      throws IOException {
    long deadline = System.nanoTime() + Duration.ofMinutes(5).toNanos();
    for (int i = 0; i < runs; ) {
      JsonNode run = client.get("/v1/runs/" + name + i);
      if (run.path("status").asText().equals("completed")) {
        i++;
      } else if (run.has("endedAt") || System.nanoTime() > deadline) {
        throw new IOException("A run did not complete: " + run);
      } else {
        RetryPause.of(Duration.ofMillis(100));
      }
    }
  }
}
