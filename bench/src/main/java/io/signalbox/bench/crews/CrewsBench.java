package io.signalbox.bench.crews;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.Bench;
import io.signalbox.bench.kit.Figures;
import io.signalbox.bench.kit.Insisting;
import io.signalbox.bench.kit.Nodes;
import io.signalbox.bench.kit.Options;
import io.signalbox.bench.kit.Postgres;
import io.signalbox.bench.kit.Progress;
import io.signalbox.bench.kit.Scratch;
import io.signalbox.boot.postgres.Pause;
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
public final class CrewsBench implements Bench {
  private static final Duration PATIENCE = Duration.ofMinutes(8);
  private static final Duration LULL = Duration.ofSeconds(15);
  private static final List<String> NEVER =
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
  public int run(Options options) throws IOException, InterruptedException {
    int crews = options.number("crews", options.quick() ? 6 : 200);
    int kills = Math.max(1, options.number("kills", options.quick() ? 1 : 20));
    int seed = options.number("seed", ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE));
    Progress.say("seed " + seed);
    Random random = new Random(seed);
    Members members = new Members();
    try (Scratch scratch = Scratch.make();
        StandIn outside = new StandIn(members::think, members::act);
        Postgres postgres = Postgres.start(scratch.folder().resolve("postgres"));
        // Nodes that live for only a minute gain nothing from the C2 compiler.
        Nodes nodes =
            Nodes.start(
                scratch.folder().resolve("data"),
                postgres.fresh("crews"),
                outside.flags("-Xms512m", "-Xmn256m", "-XX:TieredStopAtLevel=1"),
                3)) {
      Insisting client = Insisting.of(nodes);
      deploy(client, outside, !options.quick());
      List<String> runs = new ArrayList<>();
      if (!options.quick()) {
        runs.add(start(client, Members.RING, Members.RING));
      }
      Set<String> open = new LinkedHashSet<>(runs);
      for (int kill = 1; kill <= kills; kill++) {
        members.open.set(Members.IN_RING * kill / kills - 1);
        for (int i = crews * (kill - 1) / kills; i < crews * kill / kills; i++) {
          runs.add(start(client, "five", "crew" + i));
          open.add(runs.getLast());
        }
        attend(client, open);
        // The kill is timed in model calls, so that crews are in progress however fast the machine
        // is.
        int moment = members.calls.size() + 1 + random.nextInt(15 * Math.max(1, crews / kills));
        for (long end = System.nanoTime() + LULL.toNanos();
            members.calls.size() < moment && System.nanoTime() < end; ) {
          Pause.of(Duration.ofMillis(random.nextInt(100)));
        }
        Nodes.Node victim = nodes.running().get(random.nextInt(3));
        nodes.kill(victim);
        Progress.say(
            "kill %d: node %d, with %d crews running".formatted(kill, victim.index(), open.size()));
        nodes.again(victim.index());
      }
      members.open.set(Members.IN_RING);
      for (long end = System.nanoTime() + PATIENCE.toNanos();
          !open.isEmpty() && System.nanoTime() < end;
          Pause.of(Duration.ofSeconds(1))) {
        attend(client, open);
      }
      Figures figures = new Figures();
      figures.count("kills", kills);
      for (String run : runs) {
        judge(client, members, run, figures);
      }
      figures.count("messagesOutOfOrder", members.overtaking.get());
      figures.count("modelRepliesPaidAgain", members.paidAgain.get());
      figures.print(options);
      return NEVER.stream().allMatch(it -> figures.of(it) == 0) ? 0 : 1;
    }
  }

  private static void deploy(Insisting client, StandIn outside, boolean ring) throws IOException {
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
            Map.of("method", "post", "url", outside.url() + "/act")));
    client.put("/v1/taint-rules/bench", Map.of("onSteered", "allow"));
    for (int i = 0; i < (ring ? Members.IN_RING : Members.IN_CREW); i++) {
      client.put("/v1/agents/m" + i, Map.of("model", "openai/stand-in", "tools", List.of("act")));
    }
    for (String crew : ring ? List.of("five", Members.RING) : List.of("five")) {
      List<Object> all =
          new ArrayList<>(IntStream.range(0, Members.size(crew)).mapToObj(it -> "m" + it).toList());
      all.add(2, Map.of("person", "role:admin"));
      client.put(
          "/v1/crews/" + crew,
          Map.of(
              "process",
              "round-robin",
              "members",
              all,
              "messages",
              true,
              "until",
              Map.of("messages", all.size())));
    }
  }

  private static String start(Insisting client, String crew, String id) throws IOException {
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
  private static void attend(Insisting client, Set<String> open) throws IOException {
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
        .forEach(it -> open.remove(it.path("id").asText()));
  }

  private static void judge(Insisting client, Members members, String run, Figures figures)
      throws IOException {
    JsonNode state = client.get("/v1/runs/" + run);
    boolean completed = state.path("status").asText().equals("completed");
    if (!completed) {
      Progress.say(state.toString());
    }
    figures.count("crews", 1);
    figures.count("crewsNotCompleted", completed ? 0 : 1);
    Map<String, Integer> sent = new HashMap<>();
    Set<String> settled = new HashSet<>();
    long shown = 0;
    for (JsonNode event : client.all("/v1/runs/" + run + "/history")) {
      String key = event.at("/data/key").asText();
      if (event.path("type").asText().equals("tool.called") && !settled.contains(key)) {
        sent.merge(key, 1, Integer::sum);
      }
      if (event.path("type").asText().equals("tool.returned")) {
        settled.add(key);
        shown += event.findPath("repeatedModelCalls").asLong();
      }
    }
    List<String> said =
        client.all("/v1/runs/" + run + "/conversations/main").stream()
            .map(it -> it.path("text").asText())
            .toList();
    long again = 0;
    for (int member = 0; member < Members.size(run); member++) {
      for (String kind : List.of("turn", "note1", "note2")) {
        String what = run + "/" + member + "/" + kind;
        List<String> keys = members.acts.getOrDefault(what, List.of());
        figures.count("messages", 1);
        figures.count("messagesLost", keys.isEmpty() ? 1 : 0);
        figures.count("messagesHandledTwice", Set.copyOf(keys).size() > 1 ? 1 : 0);
        figures.count(
            "remarksLostOrTwice", Collections.frequency(said, "done " + what) == 1 ? 0 : 1);
        figures.count("effectsInFlightSentAgain", Math.max(0, keys.size() - 1));
        figures.count(
            "settledEffectsRepeated",
            keys.isEmpty() ? 0 : Math.max(0, keys.size() - sent.getOrDefault(keys.getFirst(), 0)));
        again +=
            members.calls.getOrDefault(what + "/1", 1)
                + members.calls.getOrDefault(what + "/2", 1)
                - 2;
      }
    }
    figures.count("modelCallsInFlightMadeAgain", again);
    figures.count("modelCallsRepeatedUnshown", Math.max(0, again - shown));
    figures.count("questionsLost", Collections.frequency(said, "go on") == 1 ? 0 : 1);
  }
}
