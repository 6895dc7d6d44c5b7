package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.GatewayNode;
import io.signalbox.boot.postgres.EmbeddedPostgres;
import io.signalbox.boot.postgres.RetryPause;
import io.signalbox.boot.postgres.RunningPostgres;
import io.signalbox.testing.TestTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that no acknowledged write is lost when the database is down at startup or dies under
 * load.
 */
@Tag("long")
class DatabaseFaultJourney {
  private static final Duration OUTAGE = Duration.ofSeconds(Long.getLong("journey.outage", 8));
  private static final int CALLERS = 6;

  private final Map<String, Integer> answers = new ConcurrentHashMap<>();
  private final List<String> odd = java.util.Collections.synchronizedList(new ArrayList<>());
  private Path data = Path.of("unset");

  @BeforeEach
  void folder() throws Exception {
    data = TestDataFolders.make("away");
  }

  @AfterEach
  void clean() throws Exception {
    TestDataFolders.delete(data);
  }

  @Test
  void theGatewaySurvivesDatabaseOutagesAtStartupAndUnderLoad() throws Exception {
    RunningPostgres away = EmbeddedPostgres.start(data);
    away.close();
    String url = away.url() + "?user=" + away.user() + "&password=" + away.password();
    CountDownLatch paid = new CountDownLatch(1);
    CountDownLatch sent = new CountDownLatch(1);
    try (RecordingService outside = RecordingService.open();
        GatewayNode gateway = LiveGateway.start(data, url, "")) {
      Client client = new Client(gateway.address(), LiveGateway.key(data));
      client.get("/health/live").expect(200);
      assertThat(client.get("/health/ready").expect(503).json().path("status").asText())
          .isEqualTo("down");
      assertThat(client.get("/v1/runs").expect(503).header("Retry-After")).isNotEmpty();
      RunningPostgres database = EmbeddedPostgres.start(data);
      gateway.ready().toCompletableFuture().get(TestTime.scale(60), TimeUnit.SECONDS);
      client.get("/health/ready").expect(200);
      client.deploy("steady", "do: [{a: {set: {n: '${ .n }'}}}, {b: {wait: {milliseconds: 500}}}]");
      answers(client, outside, "pay", paid);
      answers(client, outside, "ship", sent);
      String buying = buy(client, outside);
      AtomicBoolean enough = new AtomicBoolean();
      ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor();
      try {
        List<Future<?>> calling = new ArrayList<>();
        for (int i = 0; i < CALLERS; i++) {
          int caller = i;
          calling.add(callers.submit((Callable<Void>) () -> load(client, caller, enough)));
        }
        acknowledged(20);
        database.release();
        ProcessHandle.of(database.pid()).orElseThrow().destroyForcibly();
        ready(client, 503);
        paid.countDown(); // the answer comes while nobody can write it down
        long refusedBefore = count(503);
        RetryPause.of(OUTAGE);
        Eventually.get("requests are refused", () -> count(503), n -> n > refusedBefore);
        try (RunningPostgres restarted = EmbeddedPostgres.start(data)) {
          assertThat(restarted.url()).isEqualTo(away.url());
          ready(client, 200);
          acknowledged((int) count(201) + 20);
          enough.set(true);
          for (Future<?> it : calling) {
            it.get(TestTime.scale(60), TimeUnit.SECONDS);
          }
          assertThat(odd).isEmpty();
          for (Map.Entry<String, Integer> answer : answers.entrySet()) {
            if (answer.getValue() == 201) {
              client.completed(answer.getKey());
            }
          }
          Eventually.get(
              "the answer", () -> client.types(buying), types -> types.contains("tool.returned"));
          sent.countDown();
          client.completed(buying);
          assertThat(client.types(buying)).doesNotContain("tool.unknown");
          assertThat(outside.received("/")).hasSize(2);
        }
      } finally {
        enough.set(true);
        callers.shutdownNow();
      }
    }
  }

  /** A tool that must not be called twice, and answers once the gate is open. */
  private static void answers(
      Client client, RecordingService outside, String tool, CountDownLatch gate) throws Exception {
    outside.on(
        "/" + tool,
        _ -> {
          gate.await();
          return RecordingService.Said.json(200, "{}");
        });
    client
        .put(
            "/v1/tools/" + tool,
            "{kind: http, description: Acts, risk: write, timeout: PT5M, config: {method: post, url: '%s/%s'}}"
                .formatted(outside.url(), tool))
        .expect(201);
  }

  private static String buy(Client client, RecordingService outside) throws Exception {
    client.deploy(
        "buying",
        """
        do:
          - both:
              fork:
                branches:
                  - pay: {call: tool, with: {tool: pay, arguments: {sum: 5}}}
                  - ship: {call: tool, with: {tool: ship, arguments: {to: you}}}
        """);
    String run = client.start("buying", "");
    Eventually.get("both calls", () -> outside.received("/"), calls -> calls.size() == 2);
    return run;
  }

  /** Starts runs one after the other, each under an id of its own. */
  private Void load(Client client, int caller, AtomicBoolean enough) throws Exception {
    for (int i = 0; !enough.get() && i < 5_000; i++) {
      String id = "load-" + caller + "-" + i;
      Client.Reply reply = client.begin("steady", "id: " + id + "\ninput: {n: 1}");
      answers.put(id, reply.status());
      boolean busy = reply.status() == 503 && !reply.header("Retry-After").isEmpty();
      if (reply.status() != 201 && !busy) {
        odd.add(reply.status() + " " + reply.response().body());
      }
      RetryPause.of(Duration.ofMillis(reply.status() == 201 ? 20 : 100));
    }
    return null;
  }

  private void acknowledged(int wanted) throws Exception {
    Eventually.get(wanted + " runs acknowledged", () -> count(201), n -> n >= wanted);
  }

  private long count(int status) {
    return answers.values().stream().filter(it -> it == status).count();
  }

  private static void ready(Client client, int status) throws Exception {
    Eventually.get(
        "readiness is " + status,
        () -> client.get("/health/ready").status(),
        seen -> seen == status);
  }
}
