package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.testing.TestTime;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The operations that the journeys of replays share. */
record ReplayFixture(Client client) {
  /** The source of a replay that has no answer to any call. */
  static final String EMPTY_RECORDING =
      "{recording: {version: 1, source: {kind: job, id: none, runs: [], threads: []}, input: {}, tools: [], steps: []}}";

  /** Replays a run, and returns the replay's id once it has ended. */
  String replayRun(String run, String options) throws Exception {
    String id =
        client.post("/v1/runs/" + run + "/replay", options).expect(201).json().path("id").asText();
    client.ended(id);
    return id;
  }

  JsonNode comparisonOfRun(String run) throws Exception {
    return client.get("/v1/runs/" + run + "/comparison").expect(200).json();
  }

  JsonNode open(String job, String body) throws Exception {
    return client.put("/jobs/" + job, body).expect(200).json();
  }

  /** Calls a tool as a program without a model does, and returns the texts of the result. */
  String call(String job, String tool, String arguments) throws Exception {
    JsonNode response = agent(job, "").rpc(tool, arguments, 30);
    return response.has("result")
        ? String.join("\n", response.at("/result/content").findValuesAsText("text"))
        : response.toString();
  }

  ExternalAgentSession agent(String job, String prompt) {
    return ExternalAgentSession.begin(client, job, prompt, "Signalbox-Process", "one");
  }

  JsonNode comparison(String job) throws Exception {
    return client.get("/jobs/" + job + "/comparison").expect(200).json();
  }

  JsonNode recording(String job) throws Exception {
    return client.get("/jobs/" + job + "/recording").expect(200).json();
  }

  void assertSame(String job) throws Exception {
    JsonNode comparison = comparison(job);
    assertThat(comparison.path("same").asBoolean()).as(comparison.toString()).isTrue();
  }

  /** Returns the sentence of the first divergence. */
  String divergence(String job) throws Exception {
    JsonNode comparison = comparison(job);
    assertThat(comparison.path("same").asBoolean()).as(comparison.toString()).isFalse();
    return comparison.at("/firstDivergence/summary").asText();
  }

  /** Starts a call that needs an approval, decides it, and returns its result. */
  String callAndDecide(String job, String tool, String arguments, String decision)
      throws Exception {
    CompletableFuture<String> result = new CompletableFuture<>();
    client.put("/jobs/" + job, "{}").expect(200);
    Thread.startVirtualThread(
        () -> {
          try {
            result.complete(call(job, tool, arguments));
          } catch (Exception | AssertionError e) {
            result.completeExceptionally(e);
          }
        });
    String approval = client.waiting(job + ".job", "approval").at("/waitingFor/0/id").asText();
    client.post("/v1/approvals/" + approval + "/decisions", decision).expect(200);
    return result.get(TestTime.scale(30), TimeUnit.SECONDS);
  }
}
