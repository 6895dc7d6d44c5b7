package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.journey.MatrixRow.Control;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Sends the requests of an attempt that begins with an evaluation or a model comparison. The work
 * that these replay was recorded with the provider {@code source}, which is no target.
 */
record MatrixEvaluations(MatrixRequests requests) {
  /** The permissions that these entrances need besides that of the target. */
  static final String GRANTS =
      "'suite:read', 'suite:evaluate', 'thread:read', 'model:source/m:call'";

  /**
   * Records a row's threads before any control applies. Only those of a comparison have markers.
   */
  static void recordSources(Client admin, MatrixRow row, String rowName) throws Exception {
    switch (row.entrance()) {
      case EVALUATION, TRIAL, JUDGE -> recordJob(admin, "source-" + rowName, "Hello.");
      case MODEL_COMPARISON -> {
        List<String> attempts = new ArrayList<>(List.of("open-a", "budget-b"));
        Stream.of(Control.values()).forEach(it -> attempts.add(MatrixRow.words(it) + "-a"));
        for (String it : attempts) {
          String marker = MatrixAttempt.marker(rowName + it);
          recordJob(admin, sourceOf(marker), marker);
        }
      }
      default -> {}
    }
  }

  /**
   * The name has neither the marker nor the name of the cell, by which an attempt's runs are found.
   */
  private static String sourceOf(String marker) {
    return marker.replace("kestrel", "source-");
  }

  private static void recordJob(Client admin, String job, String text) throws Exception {
    admin.post("/jobs/" + job + "/v1/chat/completions", chat("source/m", text)).expect(200);
  }

  private static String chat(String model, String text) {
    return "{model: %s, max_tokens: 9, messages: [{role: user, content: %s}]}"
        .formatted(model, text);
  }

  Client.Reply evaluateAgent() throws Exception {
    return await(
        start(
            "{kind: agent, version: live, name: " + requests.callee().name() + "}",
            "{type: maxTurns, turns: 9}"));
  }

  Client.Reply judge() throws Exception {
    return await(
        start(
            "{kind: recording}",
            "{type: judge, criteria: Any., model: " + requests.callee().name() + "}"));
  }

  /** Calls the model as the agent of an external evaluation. */
  Client.Reply runTrial() throws Exception {
    Client caller = requests.caller();
    String trial =
        start("{kind: external}", "{type: sameEffects}").expect(201).header("Location")
            + "/trials/1";
    JsonNode started = caller.post(trial + "/start", "{}").expect(200).json();
    Client.Reply reply =
        caller.post(
            "/jobs/" + started.path("job").asText() + "/v1/chat/completions",
            chat(requests.callee().name(), started.path("input").asText()));
    // A freeze also keeps the job from ending.
    assertThat(caller.post(trial + "/finish", "{}").status()).isIn(200, 503);
    return reply;
  }

  Client.Reply compareModels() throws Exception {
    return await(
        requests
            .caller()
            .post(
                "/v1/threads/" + sourceOf(requests.marker()) + "/model-comparisons",
                "model: " + requests.callee().name()));
  }

  /** Evaluates a new suite whose only case has the marker as its input. */
  private Client.Reply start(String subject, String check) throws Exception {
    Client admin = requests.admin();
    String suite = "/v1/suites/" + requests.attempt();
    String source = "source-" + requests.attempt().split("-", 2)[0];
    admin.put(suite, "checks: [" + check + "]").expect(201);
    admin.post(suite + "/cases", "jobs: [" + source + "]").expect(200);
    admin.put(suite + "/cases/" + source, "input: " + requests.marker()).expect(200);
    return requests.caller().post(suite + "/evaluations", "subject: " + subject);
  }

  /** Returns the refusal of the start, or else the results once there are all of them. */
  private Client.Reply await(Client.Reply started) throws Exception {
    if (started.status() != 201) {
      return started;
    }
    String path = started.header("Location");
    Eventually.get(
        path + " ends",
        Duration.ofMinutes(1),
        () -> requests.admin().get(path + "?wait=PT5S").expect(200).json().path("status").asText(),
        it -> !it.equals("running"));
    return requests.admin().get(path.startsWith("/v1/evaluations/") ? path + "/trials" : path);
  }
}
