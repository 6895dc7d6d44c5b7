package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Checks on generated workflows that no replay has an effect or notifies anyone. Each workflow is
 * first replayed against a recording that lacks its calls, with a fork and a retry, and as a job's
 * tool. It then runs for real, which must deliver the marker of every path, and is replayed against
 * that recording. {@code -Dreplay.seed} chooses other workflows for the long test.
 */
class ReplayIsolationJourney {
  private static final RecordingService OUTSIDE = StubOpenAiModel.open().outside();

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          "signalbox.runtime.lifecycle-events { interval = 50ms, sinks = [{name = all, endpoint = \"%s/sink\", types = [\"workflow.started\", \"workflow.completed\", \"workflow.faulted\"]}] }\n"
                  .formatted(OUTSIDE.url())
              + LiveGateway.masterKey());

  private static final Set<String> ENDED = new HashSet<>();

  private final Client client = GATEWAY.client();
  private final Crews crews = new Crews(client);
  private final ReplayFixture replays = new ReplayFixture(client);
  private final Set<String> replayIds = new HashSet<>();

  @BeforeAll
  static void deployResources() throws Exception {
    OUTSIDE.on("/", ReplayIsolationJourney::answer);
    ReplayWorkflowGenerator.deployResources(GATEWAY.client(), OUTSIDE.url());
    GATEWAY
        .client()
        .deploy(
            "barrier", "schedule: {on: {one: {with: {type: barrier}}}}\ndo: [{a: {set: {n: 1}}}]");
  }

  @AfterAll
  static void close() {
    OUTSIDE.close();
  }

  @Test
  void noReplayReachesAnyKindOfEffectOrNotification() throws Exception {
    check(1, 1, ReplayWorkflowGenerator.Effect.values().length, 1);
  }

  @Test
  @Tag("long")
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void noReplayReachesAnEffectThroughAnyNesting() throws Exception {
    long first = Long.getLong("replay.seed", 100);
    for (long seed = first; seed < first + Integer.getInteger("replay.rounds", 5); seed++) {
      check(seed, 6, 4, 3);
    }
  }

  private void check(long seed, int workflows, int paths, int maxDepth) throws Exception {
    ReplayWorkflowGenerator generator = new ReplayWorkflowGenerator(client, OUTSIDE.url(), seed);
    Map<String, List<String>> generated = new LinkedHashMap<>();
    for (int i = 0; i < workflows; i++) {
      generated.put(generator.name("case"), generator.tasks(paths, maxDepth));
    }
    List<String> before = observe();
    for (Map.Entry<String, List<String>> it : generated.entrySet()) {
      replayWithoutAnswers(
          it.getKey(), String.join(", ", it.getValue()) + ", " + generator.raise());
    }
    assertThat(observe()).as("%s", generator.paths()).isEqualTo(before);

    List<String> originals = new ArrayList<>();
    for (Map.Entry<String, List<String>> it : generated.entrySet()) {
      deploy(it.getKey(), "3.0.0", String.join(", ", it.getValue()));
      originals.add(client.start(it.getKey(), ""));
    }
    approveUntilDone(originals);
    List<String> after = observe();
    generator
        .paths()
        .forEach(
            (marker, path) ->
                assertThat(after)
                    .as("the real run takes %s", path)
                    .anyMatch(it -> it.contains(marker)));

    List<String> faithful = new ArrayList<>();
    for (String original : originals) {
      faithful.add(replay(original, "model: live"));
      faithful.add(replay(original, "model: recorded"));
    }
    assertThat(observe()).as("%s", generator.paths()).isEqualTo(after);
    for (String replay : faithful) {
      ObjectNode comparison = ((ObjectNode) replays.comparisonOfRun(replay)).without("steps");
      assertThat(comparison.path("same").asBoolean())
          .as("%s %s", comparison, generator.paths())
          .isTrue();
      assertThat(comparison.path("warnings").findValuesAsText("code"))
          .as("%s %s", comparison, generator.paths())
          .doesNotContain("not-recorded");
    }
    for (RecordingService.Received it : OUTSIDE.received("/sink")) {
      assertThat(replayIds).noneMatch(it.body()::contains);
    }
  }

  private void replayWithoutAnswers(String name, String tasks) throws Exception {
    deploy(name, "1.0.0", "{nothing: {set: {n: 1}}}");
    String empty = client.completed(client.start(name, "")).path("id").asText();
    deploy(name, "2.0.0", tasks);
    String replay = replay(empty, "{liveReads: true}");
    JsonNode fork = client.post("/v1/runs/" + replay + "/fork", "atSeq: 1").expect(201).json();
    replayIds.add(client.ended(fork.path("id").asText()).path("id").asText());
    client.post("/v1/runs/" + replay + "/retry", "{}").expect(202);
    client.ended(replay);

    replays.open(name, "{liveReads: true, replay: %s}".formatted(ReplayFixture.EMPTY_RECORDING));
    replayIds.add(name + ".job");
    replays.call(name, "workflow.journey." + name, "{}");
    assertThat(replays.divergence(name)).startsWith("The replay also calls");
    client.send("DELETE", "/jobs/" + name, "").expect(204);
  }

  private void deploy(String name, String version, String tasks) throws Exception {
    String text =
        "document: {dsl: '1.0.3', namespace: journey, name: %s, version: '%s'}\ndo: [%s]"
            .formatted(name, version, tasks);
    client.send("POST", "/v1/workflows", text, "Content-Type", "application/yaml").expect(201);
  }

  private String replay(String run, String options) throws Exception {
    String id = replays.replayRun(run, options);
    replayIds.add(id);
    return id;
  }

  /** Approves each request once its notification has arrived, until all runs have ended. */
  private void approveUntilDone(List<String> runs) throws Exception {
    Client approver = client.keyFor("user:approver", "admin");
    Eventually.get(
        "the real runs end",
        Duration.ofMinutes(3),
        () -> {
          for (JsonNode it : crews.items("approvals?status=open")) {
            String id = it.path("id").asText();
            boolean hasChannel = !it.has("tool") || it.path("tool").asText().equals("approved");
            if (!hasChannel
                || OUTSIDE.received("/notify").stream()
                    .anyMatch(sent -> sent.body().contains('"' + id + '"'))) {
              Client.Reply reply =
                  approver.post("/v1/approvals/" + id + "/decisions", "decision: approve");
              // The list may still show an approval that has been decided.
              assertThat(reply.status()).as(reply.response().body()).isIn(200, 409);
            }
          }
          return findOpenRuns();
        },
        List::isEmpty);
    for (String run : runs) {
      client.completed(run);
    }
  }

  /** Finds the runs in the journal, because the list of runs may not show a new one yet. */
  private List<String> findOpenRuns() throws Exception {
    List<String> open = new ArrayList<>();
    try (var connection = JournalChainReader.open(GATEWAY.database())) {
      MatrixDatabase database = new MatrixDatabase(connection);
      List<String> runs = database.findRuns("runStarted");
      assertThat(runs).isNotEmpty();
      for (String run : runs) {
        if (!ENDED.contains(run)) {
          // Even a run that has just ended counts, because it may have started a child meanwhile.
          open.add(run);
          if (client.run(run).has("endedAt")) {
            ENDED.add(run);
          }
        }
      }
    }
    return open;
  }

  /** Sends an event through the router and the lifecycle sink, after all earlier work has ended. */
  private void awaitBackgroundWork() throws Exception {
    long before = countBarriers();
    if (before > 0) {
      Eventually.get("all runs end", this::findOpenRuns, List::isEmpty);
    }
    client.post(
        "/v1/events",
        "{specversion: '1.0', id: %s, source: 'https://example.com/test', type: barrier}"
            .formatted(UUID.randomUUID()));
    Eventually.get("the event arrives", ReplayIsolationJourney::countBarriers, it -> it > before);
    Eventually.get("the triggered runs end", this::findOpenRuns, List::isEmpty);
  }

  private static long countBarriers() {
    return OUTSIDE.received("/sink").stream()
        .filter(it -> it.body().contains("barrier") && it.body().contains("workflow.completed"))
        .count();
  }

  /** Returns every request to a service, every notification, every memory and every approval. */
  private List<String> observe() throws Exception {
    awaitBackgroundWork();
    List<String> seen = new ArrayList<>();
    OUTSIDE.received("/hit").forEach(it -> seen.add(it.path() + " " + it.body()));
    // The notice that an approval is settled may follow later.
    OUTSIDE.received("/notify").stream()
        .map(RecordingService.Received::body)
        .filter(it -> it.contains("approval.requested"))
        .forEach(seen::add);
    for (JsonNode it : crews.items("memory/" + ReplayWorkflowGenerator.SCOPE + "?limit=500")) {
      seen.add(it.path("id").asText() + " " + it.path("text").asText());
    }
    crews.items("approvals?limit=500").forEach(it -> seen.add(it.path("id").asText()));
    return seen.stream().sorted().toList();
  }

  /** Answers as a plain service, or as an A2A 0.3 agent that replies with a message. */
  private static RecordingService.Said answer(RecordingService.Received request)
      throws IOException {
    if (request.path().contains("agent-card") || request.path().contains("agent.json")) {
      String url = OUTSIDE.url() + request.path().replaceFirst("/\\.well-known.*", "");
      return RecordingService.Said.json(
          200,
          Client.yaml(
                  "{name: remote, protocolVersion: '0.3.0', url: '%s', capabilities: {}, skills: []}"
                      .formatted(url))
              .toString());
    }
    if (!request.body().contains("jsonrpc")) {
      return RecordingService.Said.json(200, "{}");
    }
    return RecordingService.Said.json(
        200,
        Client.yaml(
                "{jsonrpc: '2.0', id: %s, result: {kind: message, role: agent, messageId: m, parts: [{kind: text, text: done}]}}"
                    .formatted(Json.MAPPER.readTree(request.body()).get("id")))
            .toString());
  }
}
