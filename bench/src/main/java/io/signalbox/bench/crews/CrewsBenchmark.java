package io.signalbox.bench.crews;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.BenchCluster;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.BenchmarkResults;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.RetryingClusterClient;
import io.signalbox.bench.kit.ScratchDirectory;
import io.signalbox.boot.postgres.RetryPause;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Runs crews of five agents and a person, and a round robin of 100 agents, on three nodes that are
 * killed at random moments. Exits with 1 if anything was lost or done twice.
 */
public final class CrewsBenchmark implements Benchmark {
  private static final Duration TIMEOUT = Duration.ofMinutes(8);
  private static final Duration MAX_WAIT_BEFORE_KILL = Duration.ofSeconds(15);
  private static final List<String> MUST_BE_ZERO =
      List.of(
          "crewsNotCompleted",
          "messagesLost",
          "messagesHandledTwice",
          "messagesOutOfOrder",
          "remarksLostOrTwice",
          "settledEffectsRepeated",
          "modelRepliesPaidAgain",
          "modelCallsRepeatedUnshown",
          "questionsLost");

  @Override
  public Set<String> options() {
    return Set.of("crews", "kills", "seed");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    int crews = options.number("crews", options.quick() ? 6 : 200);
    int kills = Math.max(1, options.number("kills", options.quick() ? 1 : 20));
    int seed = options.number("seed", ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE));
    ProgressLog.print("seed " + seed);
    Random random = new Random(seed);
    CrewMemberSimulator members = new CrewMemberSimulator();
    try (ScratchDirectory scratch = ScratchDirectory.create();
        CrewStubServer stub = new CrewStubServer(members::respond, members::act);
        BenchPostgres postgres = BenchPostgres.start(scratch.folder().resolve("postgres"));
        // Nodes that live for only a minute gain nothing from the C2 compiler.
        BenchCluster nodes =
            BenchCluster.start(
                scratch.folder().resolve("data"),
                postgres.createDatabase("crews"),
                stub.jvmFlags("-Xms512m", "-Xmn256m", "-XX:TieredStopAtLevel=1"),
                3)) {
      RetryingClusterClient client = RetryingClusterClient.of(nodes);
      deploy(client, stub, !options.quick());
      List<String> runs = new ArrayList<>();
      if (!options.quick()) {
        runs.add(start(client, CrewMemberSimulator.RING, CrewMemberSimulator.RING));
      }
      Set<String> active = new LinkedHashSet<>(runs);
      for (int kill = 1; kill <= kills; kill++) {
        members.releasedMembers.set(CrewMemberSimulator.RING_SIZE * kill / kills - 1);
        for (int i = crews * (kill - 1) / kills; i < crews * kill / kills; i++) {
          runs.add(start(client, "five", "crew" + i));
          active.add(runs.getLast());
        }
        approveAndPoll(client, active);
        // The kill is timed in model calls, so that crews are in progress however fast the machine
        // is.
        int killAtCall = members.calls.size() + 1 + random.nextInt(15 * Math.max(1, crews / kills));
        for (long deadline = System.nanoTime() + MAX_WAIT_BEFORE_KILL.toNanos();
            members.calls.size() < killAtCall && System.nanoTime() < deadline; ) {
          RetryPause.of(Duration.ofMillis(random.nextInt(100)));
        }
        BenchCluster.Node victim = nodes.running().get(random.nextInt(3));
        nodes.kill(victim);
        ProgressLog.print(
            "kill %d: node %d, with %d crews running"
                .formatted(kill, victim.index(), active.size()));
        nodes.restart(victim.index());
      }
      members.releasedMembers.set(CrewMemberSimulator.RING_SIZE);
      for (long deadline = System.nanoTime() + TIMEOUT.toNanos();
          !active.isEmpty() && System.nanoTime() < deadline;
          RetryPause.of(Duration.ofSeconds(1))) {
        approveAndPoll(client, active);
      }
      BenchmarkResults results = new BenchmarkResults();
      results.count("kills", kills);
      for (String run : runs) {
        verifyRun(client, members, run, results);
      }
      results.count("messagesOutOfOrder", members.outOfOrder.get());
      results.count("modelRepliesPaidAgain", members.repeatedModelCalls.get());
      results.print(options);
      return MUST_BE_ZERO.stream().allMatch(it -> results.get(it) == 0) ? 0 : 1;
    }
  }

  private static void deploy(RetryingClusterClient client, CrewStubServer stub, boolean ring)
      throws IOException {
    client.put(
        "/v1/tools/act",
        Map.of(
            "kind",
            "http",
            "description",
            "Acts",
            "risk",
            "write",
            "onUnknownOutcome",
            "idempotent",
            "config",
            Map.of("method", "post", "url", stub.url() + "/act")));
    client.put("/v1/taint-rules/bench", Map.of("onSteered", "allow"));
    for (int i = 0;
        i < (ring ? CrewMemberSimulator.RING_SIZE : CrewMemberSimulator.CREW_SIZE);
        i++) {
      client.put("/v1/agents/m" + i, Map.of("model", "openai/stand-in", "tools", List.of("act")));
    }
    for (String crew : ring ? List.of("five", CrewMemberSimulator.RING) : List.of("five")) {
      List<Object> participants =
          new ArrayList<>(
              IntStream.range(0, CrewMemberSimulator.size(crew)).mapToObj(it -> "m" + it).toList());
      participants.add(2, Map.of("person", "role:admin"));
      client.put(
          "/v1/crews/" + crew,
          Map.of(
              "process",
              "round-robin",
              "members",
              participants,
              "messages",
              true,
              "until",
              Map.of("messages", participants.size())));
    }
  }

  private static String start(RetryingClusterClient client, String crew, String id)
      throws IOException {
    client.post(
        "/v1/runs",
        Map.of(
            "id",
            id,
            "workflow",
            Map.of("namespace", "crews", "name", crew),
            "input",
            Map.of("topic", "topic " + id + ";")));
    return id;
  }

  /** Approves all open approvals and removes the crews that have ended from the active set. */
  private static void approveAndPoll(RetryingClusterClient client, Set<String> active)
      throws IOException {
    for (JsonNode it : client.get("/v1/approvals?status=open&limit=500").path("items")) {
      client.post(
          "/v1/approvals/" + it.path("id").asText() + "/decisions",
          Map.of("decision", "approve", "reason", "go on"));
    }
    client
        .get("/v1/runs?limit=500")
        .path("items")
        .valueStream()
        .filter(it -> it.has("endedAt"))
        .forEach(it -> active.remove(it.path("id").asText()));
  }

  private static void verifyRun(
      RetryingClusterClient client,
      CrewMemberSimulator members,
      String run,
      BenchmarkResults results)
      throws IOException {
    JsonNode state = client.get("/v1/runs/" + run);
    boolean completed = state.path("status").asText().equals("completed");
    if (!completed) {
      ProgressLog.print(state.toString());
    }
    results.count("crews", 1);
    results.count("crewsNotCompleted", completed ? 0 : 1);
    Map<String, Integer> sent = new HashMap<>();
    Set<String> settled = new HashSet<>();
    long reported = 0;
    for (JsonNode event : client.getAllPages("/v1/runs/" + run + "/history")) {
      String key = event.at("/data/key").asText();
      if (event.path("type").asText().equals("tool.called") && !settled.contains(key)) {
        sent.merge(key, 1, Integer::sum);
      }
      if (event.path("type").asText().equals("tool.returned")) {
        settled.add(key);
        reported += event.findPath("repeatedModelCalls").asLong();
      }
    }
    List<String> remarks =
        client.getAllPages("/v1/runs/" + run + "/conversations/main").stream()
            .map(it -> it.path("text").asText())
            .toList();
    long repeated = 0;
    for (int member = 0; member < CrewMemberSimulator.size(run); member++) {
      for (String kind : List.of("turn", "note1", "note2")) {
        String action = run + "/" + member + "/" + kind;
        List<String> keys = members.actionKeys.getOrDefault(action, List.of());
        results.count("messages", 1);
        results.count("messagesLost", keys.isEmpty() ? 1 : 0);
        results.count("messagesHandledTwice", Set.copyOf(keys).size() > 1 ? 1 : 0);
        results.count(
            "remarksLostOrTwice", Collections.frequency(remarks, "done " + action) == 1 ? 0 : 1);
        results.count("effectsInFlightSentAgain", Math.max(0, keys.size() - 1));
        results.count(
            "settledEffectsRepeated",
            keys.isEmpty() ? 0 : Math.max(0, keys.size() - sent.getOrDefault(keys.getFirst(), 0)));
        repeated +=
            members.calls.getOrDefault(action + "/1", 1)
                + members.calls.getOrDefault(action + "/2", 1)
                - 2;
      }
    }
    results.count("modelCallsInFlightMadeAgain", repeated);
    results.count("modelCallsRepeatedUnshown", Math.max(0, repeated - reported));
    results.count("questionsLost", Collections.frequency(remarks, "go on") == 1 ? 0 : 1);
  }
}
