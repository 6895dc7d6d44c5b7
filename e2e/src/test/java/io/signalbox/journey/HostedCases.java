package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.model.ChatFormat;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Saves and evaluates the work of hosted agents, whose stand-in model depends on its history. */
record HostedCases(Client client) {
  static final List<String> MODELS = List.of("live", "recorded");

  private static final Pattern ORDER = Pattern.compile("ORD-\\d+|(?<![\\w.-])[\\w.-]++@[\\w.]+\\w");

  /**
   * Answers a request for a refund with a call that lists the orders, addresses and images of the
   * whole prompt. Any difference in the history therefore changes the effect.
   */
  static RecordingService.Said answer(RecordingService.Received request, AtomicBoolean isDown)
      throws IOException {
    if (isDown.get()) {
      return RecordingService.Said.json(503, "{}");
    }
    JsonNode messages = Json.MAPPER.readTree(request.body()).path("messages");
    JsonNode last = messages.get(messages.size() - 1);
    String text = ChatFormat.text(last.path("content"));
    String all = messages.toString();
    List<String> orders = ORDER.matcher(all).results().map(MatchResult::group).distinct().toList();
    if (text.contains("Sum up this session")) {
      return StubOpenAiModel.says("The orders were " + orders);
    }
    if (last.path("role").asText().equals("user") && text.contains("Refund")) {
      return StubOpenAiModel.calls(
          all.contains("Ask first") ? "payout" : "refund",
          "{amount: %d, orders: %s, images: %d}"
              .formatted(
                  all.contains("Be generous") ? 41 : 40,
                  Json.tree(orders),
                  messages.findValues("image_url").size()));
    }
    return StubOpenAiModel.says(all.contains("Reply in JSON") ? "{\"done\": true}" : "Done.");
  }

  /** Approves whatever a run waits for, with an answer to any question, and returns its id. */
  String complete(String run) throws Exception {
    JsonNode ended =
        Eventually.get(
            "run " + run + " ends",
            () -> {
              JsonNode view = client.run(run);
              for (JsonNode it : view.path("waitingFor")) {
                if (it.path("kind").asText().equals("approval")) {
                  client.post(
                      "/v1/approvals/" + it.path("id").asText() + "/decisions",
                      "{decision: approve, reason: CAD}");
                }
              }
              return view;
            },
            it -> it.path("status").asText().matches("completed|faulted"));
    assertThat(ended.path("status").asText()).as("%s", ended).isEqualTo("completed");
    return run;
  }

  /** Saves sources such as {@code sessions: [a/b]}. */
  void save(String suite, String sources) throws Exception {
    JsonNode saved = client.post("/v1/suites/" + suite + "/cases", sources).expect(200).json();
    assertThat(saved.path("skipped")).isEmpty();
  }

  /** Returns the trials of an evaluation that has ended. */
  JsonNode evaluate(String suite, String subject, String model) throws Exception {
    String path =
        SuiteGateway.start(client, suite, "{subject: {%s}, model: %s}".formatted(subject, model));
    SuiteGateway.await(client, path);
    return client.get(path + "/trials").expect(200).json().path("items");
  }

  void assertPasses(String suite, String subject, List<String> models) throws Exception {
    for (String model : models) {
      assertThat(evaluate(suite, subject, model))
          .as("%s with the model %s", suite, model)
          .isNotEmpty()
          .allSatisfy(
              it -> assertThat(it.path("status").asText()).as("%s", it).isEqualTo("passed"));
    }
  }

  /** Requires that the agent passes the suite of its name, which also compares the results. */
  void assertAgentPasses(String name) throws Exception {
    client
        .put(
            "/v1/suites/" + name,
            "checks: [{type: sameEffects}, {type: expression, expression: '%s'}]"
                .formatted("[., $recorded | [.message?, .data?]] | .[0] == .[1]"))
        .expect(200);
    assertPasses(name, "kind: agent, name: %s, version: live".formatted(name), MODELS);
  }

  void assertFailsAtTheAmount(String suite, String subject) throws Exception {
    assertThat(evaluate(suite, subject, "live"))
        .isNotEmpty()
        .allSatisfy(
            it ->
                assertThat(it.path("detail").asText())
                    .as("%s", it)
                    .contains("differs: amount was 40 and is now 41."));
  }
}
