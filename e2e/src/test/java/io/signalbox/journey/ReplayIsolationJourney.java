package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.journey.ReplayWorkflowGenerator.Route;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Checks on generated workflows that no replay has an effect or notifies anyone. Each workflow is
 * first replayed against a recording that lacks its calls, with a fork and a retry. It then runs
 * for real, which shows that it does reach the outside, and is replayed against that recording.
 */
@Tag("long")
class ReplayIsolationJourney {
  private static final StubOpenAiModel STUB = StubOpenAiModel.open();
  private static final RecordingService OUTSIDE = STUB.outside();
  private static final int CASES = Integer.getInteger("replay.cases", 3);
  private static final List<String> SCOPES = List.of("namespace:journey", "agent:worker");

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          "signalbox.runtime.lifecycle-events { interval = 50ms, sinks = [{name = all, endpoint = \"%s/sink\", types = [\"workflow.started\", \"workflow.completed\", \"workflow.faulted\"]}] }\n"
                  .formatted(OUTSIDE.url())
              + LiveGateway.masterKey());

  private final Client client = GATEWAY.client();
  private final Crews crews = new Crews(client);
  private final Set<String> replays = new HashSet<>();

  @AfterAll
  static void close() {
    OUTSIDE.close();
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void noReplayReachesAnEffectOrANotification() throws Exception {
    OUTSIDE.on("/", ReplayIsolationJourney::answer);
    ReplayWorkflowGenerator generator = new ReplayWorkflowGenerator(client, OUTSIDE.url(), 7);
    generator.deployResources();
    Route[] routes = Route.values();
    Map<String, Integer> seen = observe();
    for (int i = 0; i < CASES; i++) {
      // Any three cases in a row take every route.
      int part = i % 3;
      List<Route> required =
          IntStream.range(0, routes.length)
              .filter(it -> it % 3 == part)
              .mapToObj(it -> routes[it])
              .toList();
      seen = check("case" + i, generator.tasks(required), required, seen);
    }
    assertThat(generator.used()).containsExactlyInAnyOrder(routes);
    for (RecordingService.Received it : OUTSIDE.received("/sink")) {
      assertThat(replays).noneMatch(it.body()::contains);
    }
  }

  private Map<String, Integer> check(
      String name, String tasks, List<Route> routes, Map<String, Integer> before) throws Exception {
    client.deploy(name, "do: [{nothing: {set: {n: 1}}}]");
    String empty = client.completed(client.start(name, "")).path("id").asText();
    deploy(
        name,
        "2.0.0",
        tasks.replaceFirst(
            "]$", ", {last: {raise: {error: {type: 'https://example.com/end', status: 500}}}}]"));

    String lacking = replay(empty, "{liveReads: true, model: live}");
    JsonNode fork = client.post("/v1/runs/" + lacking + "/fork", "atSeq: 1").expect(201).json();
    replays.add(client.ended(fork.path("id").asText()).path("id").asText());
    client.post("/v1/runs/" + lacking + "/retry", "{}").expect(202);
    client.ended(lacking);
    assertThat(observe()).as(tasks).isEqualTo(before);
    assertThat(comparison(lacking).at("/effects/added")).as(tasks).isNotEmpty();

    deploy(name, "3.0.0", tasks);
    String real = runAndApprove(name);
    Map<String, Integer> after = observe();
    for (Route route : routes) {
      assertThat(after.getOrDefault(evidenceOf(route), 0))
          .as(tasks)
          .isGreaterThan(before.getOrDefault(evidenceOf(route), 0));
    }

    for (String model : List.of("live", "recorded")) {
      String again = replay(real, "model: " + model);
      client.completed(again);
      JsonNode comparison = comparison(again);
      assertThat(comparison.path("same").asBoolean()).as("%s %s", tasks, comparison).isTrue();
      assertThat(comparison.path("warnings").findValuesAsText("code"))
          .as("%s %s", tasks, comparison)
          .doesNotContain("not-recorded");
    }
    assertThat(observe()).as(tasks).isEqualTo(after);
    return after;
  }

  private static String evidenceOf(Route route) {
    return switch (route) {
      case TOOL -> "/hit/tool";
      case HTTP -> "/hit/http";
      case A2A -> "/hit/a2a";
      case EVENT -> "/hit/event";
      case MEMORY -> "namespace:journey";
      case APPROVED_TOOL -> "/hit/approved";
      case APPROVAL_TASK -> "/notify";
      case AGENT -> "agent:worker";
      case AGENT_TO_AGENT -> "/hit/peer";
      case REMOTE_AGENT_TOOL -> "/hit/remote";
      case CREW -> "/hit/crew";
    };
  }

  private void deploy(String name, String version, String tasks) throws Exception {
    String head =
        "document: {dsl: '1.0.3', namespace: journey, name: %s, version: '%s'}\n"
            .formatted(name, version);
    client
        .send("POST", "/v1/workflows", head + "do: " + tasks, "Content-Type", "application/yaml")
        .expect(201);
  }

  private String replay(String run, String options) throws Exception {
    String id =
        client.post("/v1/runs/" + run + "/replay", options).expect(201).json().path("id").asText();
    replays.add(id);
    client.ended(id);
    return id;
  }

  private JsonNode comparison(String run) throws Exception {
    return client.get("/v1/runs/" + run + "/comparison").expect(200).json();
  }

  /** Runs a workflow, and approves each request once its notification has arrived. */
  private String runAndApprove(String name) throws Exception {
    String run = client.start(name, "");
    Client approver = client.keyFor("user:approver", "admin");
    Eventually.get(
        "the real run ends",
        () -> {
          for (JsonNode it : crews.items("approvals?status=open")) {
            String id = it.path("id").asText();
            // Taint tracking holds some calls of agents, and notifies no channel.
            boolean isSilent = it.at("/details/agent").isTextual();
            if (isSilent
                || OUTSIDE.received("/notify").stream()
                    .anyMatch(sent -> sent.body().contains('"' + id + '"'))) {
              Client.Reply reply =
                  approver.post("/v1/approvals/" + id + "/decisions", "decision: approve");
              // The list may still show an approval that has been decided.
              assertThat(reply.status()).as(reply.response().body()).isIn(200, 409);
            }
          }
          return client.run(run);
        },
        it -> it.has("endedAt"));
    return client.completed(run).path("id").asText();
  }

  /**
   * Sends a marker through the events and the lifecycle sink, which keep their order. All earlier
   * work has then arrived.
   */
  private void awaitBackgroundWork() throws Exception {
    String marker = UUID.randomUUID().toString();
    client.deploy(
        "marker",
        "schedule: {on: {one: {with: {type: marker}}}}\ndo: [{a: {call: http, with: {method: post, endpoint: '%s/marker', body: '${ . }'}}}]"
            .formatted(OUTSIDE.url()));
    client.post(
        "/v1/events",
        "{specversion: '1.0', id: %s, source: 'https://example.com/test', type: marker, data: {mark: %1$s}}"
            .formatted(marker));
    Eventually.get(
        "the marker arrives",
        () -> OUTSIDE.received("/sink"),
        all ->
            all.stream()
                .anyMatch(
                    it ->
                        it.body().contains("marker-")
                            && it.body().contains("completed")
                            && hasArrived(marker)));
    Eventually.get(
        "the triggered runs end", () -> crews.items("runs?status=running").size(), it -> it == 0);
  }

  private static boolean hasArrived(String marker) {
    return OUTSIDE.received("/marker").stream().anyMatch(it -> it.body().contains(marker));
  }

  /** Counts the requests by path, the memories and the approvals. */
  private Map<String, Integer> observe() throws Exception {
    awaitBackgroundWork();
    Map<String, Integer> counts = new TreeMap<>();
    OUTSIDE
        .received("/hit")
        .forEach(
            it -> counts.merge(it.path().replaceFirst("(/hit/\\w+).*", "$1"), 1, Integer::sum));
    // The notice that an approval is settled may follow later.
    counts.put(
        "/notify",
        (int)
            OUTSIDE.received("/notify").stream()
                .filter(it -> it.body().contains("approval.requested"))
                .count());
    for (String scope : SCOPES) {
      counts.put(scope, crews.items("memory/" + scope + "?limit=500").size());
    }
    counts.put("approvals", crews.items("approvals?limit=500").size());

    return counts;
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
