package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.boot.GatewayNode;
import io.signalbox.boot.postgres.RetryPause;
import io.signalbox.testing.TestTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Fails over between two replicating servers under the load of two nodes. Every other failover
 * loses commits. The expected losses are derived from what the callers and the external service
 * saw, and from the rows in the database.
 */
@Tag("long")
class DatabaseFailoverJourney {
  private static final int FAILOVERS = Integer.getInteger("journey.failovers", 10);
  private static final int CALLERS = 3;

  private static final String ORDER =
      """
      do:
        - reserve: {call: tool, with: {tool: act, arguments: {run: '${ $workflow.id }', step: reserve}}}
        - pause: {wait: {milliseconds: 400}}
        - pay: {call: tool, with: {tool: act, arguments: {run: '${ $workflow.id }', step: pay}}}
        - rest: {wait: {milliseconds: 400}}
        - ship: {call: tool, with: {tool: act, arguments: {run: '${ $workflow.id }', step: ship}}}
      """;

  private static final String STORED_KEYS =
      """
      select distinct fact ->> 'key' from event_journal,
        jsonb_array_elements(cast(convert_from(event_payload, 'UTF8') as jsonb) -> 'facts') fact
      where persistence_id like 'run|%' and fact ->> 'fact' = 'callDispatched'
      """;

  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final AtomicInteger orders = new AtomicInteger();
  private final AtomicBoolean enough = new AtomicBoolean();

  @Test
  void everyLossIsListedAndNoEffectIsRepeatedUnlisted() throws Exception {
    Path data = TestDataFolders.make("failover");
    Path secondData = Files.createDirectory(data.resolve("second"));
    int seed = Ports.free();
    try (RecordingService outside = RecordingService.open();
        ReplicatedPostgres database = new ReplicatedPostgres(data);
        GatewayNode gateway = LiveGateway.start(data, database.url(), cluster(seed, seed));
        GatewayNode second =
            LiveGateway.start(secondData, database.url(), cluster(Ports.free(), seed));
        ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
      gateway.ready().toCompletableFuture().get(TestTime.scale(120), TimeUnit.SECONDS);
      second.ready().toCompletableFuture().get(TestTime.scale(120), TimeUnit.SECONDS);
      Client other = new Client(second.address(), "");
      Client client = new Client(gateway.address(), LiveGateway.key(data));
      outside.on("/act", _ -> RecordingService.Said.json(200, "{}"));
      client
          .put(
              "/v1/tools/act",
              "{kind: http, description: Acts, risk: write, config: {method: post, url: '%s/act'}}"
                  .formatted(outside.url()))
          .expect(201);
      client.deploy("order", ORDER);
      try {
        List<Future<?>> load = new ArrayList<>();
        for (int i = 0; i < CALLERS; i++) {
          load.add(callers.submit(() -> order(client)));
        }
        for (int round = 1; round <= FAILOVERS; round++) {
          failOver(round, database, client, other, outside);
        }
        enough.set(true);
        for (Future<?> caller : load) {
          caller.get(TestTime.scale(60), TimeUnit.SECONDS);
        }
      } finally {
        enough.set(true);
      }
      checkLosses(database, client, outside);
      checkOperatorsWork(client, outside);
      checkReadOnly(database, client);
    } finally {
      TestDataFolders.delete(data);
    }
  }

  private static String cluster(int port, int seed) {
    return "signalbox.cluster { port = %d, seeds = [\"127.0.0.1:%d\"], acceptable-pause = 20s }"
        .formatted(port, seed);
  }

  private void failOver(
      int round, ReplicatedPostgres database, Client client, Client other, RecordingService outside)
      throws Exception {
    boolean loses = round % 2 == 1;
    boolean hangs = round % 5 == 1;
    database.buildStandby(!loses);
    Client.Reply key =
        client.post("/v1/keys", "{principal: 'user:leaver', roles: [admin]}").expect(201);
    awaitEffects(outside, 10);
    int listedBefore = listed(client, "all").size();
    if (loses) {
      database.cutOffStandby();
      client.deploy("lost-" + round, "do: [{a: {set: {b: 1}}}]");
      client
          .put(
              "/v1/tools/lost",
              "{kind: http, description: Lost, risk: read, config: {url: 'http://127.0.0.1:1'}}")
          .expect(201);
    }
    String revoked = "/v1/keys/" + key.json().path("id").asText();
    assertThat(client.send("DELETE", revoked, "").status()).isIn(200, 204);
    awaitEffects(outside, 30);

    long failedAt = System.nanoTime();
    if (hangs) {
      database.freezePrimary();
    } else {
      database.crashPrimary();
    }
    awaitReadiness(client, 503);
    awaitReadiness(other, 503);
    database.promoteStandby();
    awaitReadiness(client, 200);
    awaitReadiness(other, 200);
    Duration outage = Duration.ofNanos(System.nanoTime() - failedAt);
    int before = acknowledged.size();
    Eventually.get("runs start again", acknowledged::size, it -> it > before + CALLERS);
    if (hangs) {
      database.crashPrimary();
    }
    database.swap();

    int found = listed(client, "all").size() - listedBefore;
    System.out.printf(
        "Failover %d (%s, the primary %s): ready after %d ms, %d runs listed%n",
        round,
        loses ? "loses commits" : "synchronous",
        hangs ? "hangs" : "crashes",
        outage.toMillis(),
        found);
    assertThat(found > 0).as("runs are listed exactly if commits were lost").isEqualTo(loses);
    other.as(key.json().path("secret").asText()).get("/v1/runs").expect(401);
    if (loses) {
      client.begin("lost-" + round, "").expect(404);
      client.get("/v1/tools/lost").expect(404);
    }
  }

  private void checkLosses(ReplicatedPostgres database, Client client, RecordingService outside)
      throws Exception {
    awaitQuiet(client);
    List<OrderEffect> effects = OrderEffect.receivedBy(outside);
    assertThat(effects.stream().map(it -> it.run() + it.step()))
        .as("effects before any resume")
        .doesNotHaveDuplicates();
    List<JsonNode> listed = listed(client, "open");
    Set<String> storedKeys = Set.copyOf(database.queryPrimary(STORED_KEYS));
    List<String> lostKeys =
        effects.stream().map(OrderEffect::key).filter(it -> !storedKeys.contains(it)).toList();
    assertThat(listed.stream().flatMap(it -> it.findValuesAsText("key").stream()))
        .containsAll(lostKeys);
    Set<String> vanished = new HashSet<>(acknowledged);
    database
        .queryPrimary("select split_part(persistence_id, '|', 3) from event_journal")
        .forEach(vanished::remove);
    assertThat(listed.stream().map(it -> it.path("run").asText())).containsAll(vanished);
    System.out.printf(
        "%d runs acknowledged, %d vanished, %d listed; %d calls sent, %d in lost rows%n",
        acknowledged.size(), vanished.size(), listed.size(), effects.size(), lostKeys.size());
    assertThat(vanished).isNotEmpty();
    assertThat(lostKeys).isNotEmpty();
    assertThat(listed).anyMatch(it -> it.path("storedRows").asInt() > 0);
    assertThat(
            database.queryPrimary(
                "select persistence_id from event_journal group by 1 having count(*) <> max(sequence_number)"))
        .as("journals with gaps")
        .isEmpty();
  }

  private void checkOperatorsWork(Client client, RecordingService outside) throws Exception {
    List<JsonNode> listed = listed(client, "open");
    String first = listed.getFirst().path("run").asText();
    assertThat(
            client
                .get("/v1/runs/" + first + "/diagnosis")
                .expect(200)
                .json()
                .at("/causes/0/kind")
                .asText())
        .isEqualTo("lostDatabase");
    Eventually.get(
        "the audit entry",
        () -> client.get("/v1/audit?action=database.run-affected&run=" + first).json(),
        it -> !it.path("items").isEmpty());
    assertThat(client.get("/v1/audit?action=database.change-lost").json().path("items"))
        .isNotEmpty();

    Set<String> runs = new LinkedHashSet<>();
    listed.forEach(it -> runs.add(it.path("run").asText()));
    int restarted = 0;
    // Dismissal must not end the protection of the lost runs that are started again below.
    JsonNode dismissed = client.post("/v1/affected-runs/dismiss", "{all: true}").expect(200).json();
    assertThat(dismissed.path("dismissed").asInt()).isPositive();
    for (String run : runs) {
      if (client.get("/v1/runs/" + run).status() == 404) {
        if (++restarted > 5) {
          continue;
        }
        client.begin("order", "id: " + run).expect(201);
      }
      assertThat(client.run(run).path("status").asText()).as(run).isEqualTo("suspended");
      assertThat(client.post("/v1/runs/" + run + "/resume", "{}").status()).isIn(200, 202);
    }
    awaitQuiet(client);

    List<OrderEffect> effects = OrderEffect.receivedBy(outside);
    Set<String> listedKeys =
        listed.stream()
            .flatMap(it -> it.findValuesAsText("key").stream())
            .collect(Collectors.toSet());
    assertThat(effects.stream().map(OrderEffect::key)).doesNotHaveDuplicates();
    assertThat(
            effects.stream()
                .filter(it -> !listedKeys.contains(it.key()))
                .map(it -> it.run() + it.step()))
        .as("effects that are repeated without being listed")
        .doesNotHaveDuplicates();
    assertThat(effects.stream().map(it -> it.run() + it.step()).distinct().count())
        .as("resumed runs repeat listed calls")
        .isLessThan(effects.size());

    client.post("/v1/affected-runs/dismiss", "{}").expect(422);
    client.post("/v1/affected-runs/dismiss", "{all: true}").expect(200);
    Eventually.get("all entries are closed", () -> listed(client, "open"), List::isEmpty);
    JsonNode verdict = client.get("/v1/audit/verify").expect(200).json();
    assertThat(verdict.path("valid").asBoolean()).as(verdict.toString()).isTrue();
  }

  private static void checkReadOnly(ReplicatedPostgres database, Client client) throws Exception {
    for (Map.Entry<String, String> setting :
        Map.of("default_transaction_read_only", "on", "synchronous_standby_names", "absent")
            .entrySet()) {
      database.configurePrimary(setting.getKey(), setting.getValue());
      awaitReadiness(client, 503);
      database.configurePrimary("synchronous_standby_names", "");
      awaitReadiness(client, 200);
      client.completed(client.startInCluster("order", ""));
    }
  }

  private boolean order(Client client) throws Exception {
    while (!enough.get()) {
      String id = "order-" + orders.incrementAndGet();
      Client.Reply reply = client.begin("order", "id: " + id);
      assertThat(reply.status()).as(reply.response().body()).isIn(201, 503);
      if (reply.status() == 201) {
        acknowledged.add(id);
      }
      RetryPause.of(Duration.ofMillis(200));
    }
    return true;
  }

  /** Waits until every run has ended, is suspended or waits for a person. */
  private static void awaitQuiet(Client client) throws Exception {
    client.completed(client.start("order", ""));
    for (String status : List.of("running", "waiting")) {
      Eventually.get(
          "no run is " + status + " on its own",
          Duration.ofSeconds(90),
          () -> client.get("/v1/runs?limit=500&status=" + status).expect(200).json().path("items"),
          runs ->
              runs.valueStream()
                  .allMatch(it -> it.path("waitingFor").toString().contains("outcome")));
    }
  }

  private static void awaitEffects(RecordingService outside, int more) throws Exception {
    int wanted = outside.received("/act").size() + more;
    Eventually.get(wanted + " calls", () -> outside.received("/act").size(), it -> it >= wanted);
  }

  private static void awaitReadiness(Client client, int status) throws Exception {
    Eventually.get(
        "readiness is " + status, () -> client.get("/health/ready").status(), it -> it == status);
  }

  private static List<JsonNode> listed(Client client, String status) throws Exception {
    List<JsonNode> all = new ArrayList<>();
    String cursor = "";
    do {
      String path =
          "/v1/affected-runs?limit=40&status="
              + status
              + (cursor.isEmpty() ? "" : "&cursor=" + cursor);
      JsonNode page = client.get(path).expect(200).json();
      page.path("items").forEach(all::add);
      cursor = page.path("nextCursor").asText("");
    } while (!cursor.isEmpty());
    return all;
  }
}
