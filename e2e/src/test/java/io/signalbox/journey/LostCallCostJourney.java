package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.boot.TestDatabase;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Kills a node during a model call of each kind, none of which a budget covers. */
@Tag("long")
class LostCallCostJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  private static final String CHAT = "/v1/chat/completions";
  private static final String PROMPT = "word".repeat(500);

  @Test
  void everyLostCallHasAnEstimatedCost() throws Exception {
    Path data = TestDataFolders.make("lost-cost");
    try (RecordingService provider = RecordingService.open()) {
      PausingModel model = new PausingModel(provider, "/v1");
      try (ServerProcess server = ServerProcess.startAlone(data, DATABASE)) {
        startCalls(server.ready(), provider);
        for (int call = 0; call < 4; call++) {
          var _ = model.nextCall();
        }
        server.kill();
      }
      try (ServerProcess server = ServerProcess.startAlone(data, DATABASE)) {
        Client client = server.ready();
        JsonNode usage =
            Eventually.get(
                "the four lost calls are counted",
                () -> client.get("/v1/usage?by=model").json().path("items"),
                it -> it.size() == 4);
        for (JsonNode it : usage) {
          // The prompt costs 500, and the output 1,000 unless the request limits it to 10 tokens.
          long least = it.path("model").asText().equals("own/agent") ? 1500 : 510;
          assertThat(it.path("costMicros").asLong()).as("%s", it).isBetween(least, least + 450);
          assertThat(it.path("estimatedCalls").asInt()).as("%s", it).isOne();
          assertThat(it.path("unpricedCalls").asInt()).as("%s", it).isZero();
        }
        assertThat(client.get("/v1/model-calls").json().path("items"))
            .hasSize(4)
            .allMatch(it -> it.path("costMicros").asLong() > 0);
        server.kill();
      }
    } finally {
      TestDataFolders.delete(data);
    }
  }

  private static void startCalls(Client client, RecordingService provider) throws Exception {
    String own =
        "{kind: openai, baseUrl: '%s/v1', prices: {'*': {input: 1, output: 1}}}"
            .formatted(provider.url());
    client.put("/v1/providers/own", own).expect(201);
    client.put("/v1/model-routes/job", "models: [{model: own/job}]").expect(201);
    client.put("/v1/agents/clerk", "{instructions: Answer., model: own/agent}").expect(201);
    client.put("/jobs/lost", "{}").expect(200);
    client.deploy(
        "asks",
        """
        do:
          - ask:
              call: model
              with: {model: own/workflow, request: {max_tokens: 10, messages: [{role: user, content: %s}]}}
        """
            .formatted(PROMPT));

    var _ = client.start("asks", "");
    var _ = PausingModel.ask(client, CHAT, PausingModel.request("own/direct", true, PROMPT));
    var _ =
        PausingModel.ask(
            client, "/jobs/lost" + CHAT, PausingModel.request("route/job", false, PROMPT));
    String message = "{\"content\": \"%s\"}".formatted(PROMPT);
    var _ = PausingModel.ask(client, "/v1/agents/clerk/sessions/s/messages", message);
  }
}
