package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Replays an agent whose live search is embedded by a remote model that a budget counts. */
@Tag("long")
class ReplayEmbeddingsJourney {
  private static final RecordingService OUTSIDE = StubOpenAiModel.open().outside();

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          """
          signalbox.agents.embeddings { model = other, base-url = "%s" }
          signalbox.agents.tools.secrets.values.hook = signature-of-notices
          """
              .formatted(OUTSIDE.url()));

  private final Client client = GATEWAY.client();

  @AfterAll
  static void stop() {
    OUTSIDE.close();
  }

  private String ask() throws Exception {
    return client
        .post("/v1/agents/seeker/sessions/" + UUID.randomUUID() + "/messages", "content: Look.")
        .expect(200)
        .json()
        .path("run")
        .asText();
  }

  @Test
  void aLiveSearchWarnsOnlyAtTheNextCallOutsideTheReplay() throws Exception {
    OUTSIDE.on(
        "/embeddings",
        _ -> RecordingService.Said.json(200, "{\"data\": [{\"embedding\": [1, 0]}]}"));
    OUTSIDE.on("/notices", _ -> RecordingService.Said.json(200, "{}"));
    String agent = "{model: scripted/a, memory: [agent], script: [%s{reply: Done.}]}";
    client.put("/v1/agents/seeker", agent.formatted("")).expect(201);
    String run = ask();
    // The argument with which a replay marks its searches has no effect in a real call.
    client.put(
        "/v1/agents/seeker",
        agent.formatted("{tool: memory.search, arguments: {query: plum, inReplay: true}}, "));
    client
        .put(
            "/v1/channels/ops",
            "{kind: webhook, config: {url: '%s/notices', secret: hook}}".formatted(OUTSIDE.url()))
        .expect(201);
    String budget = "/v1/budgets/search";
    client
        .put(
            budget,
            "{scope: 'model:openai/other', limits: {calls: 100}, warn: {percent: 1, channels: [ops]}}")
        .expect(201);

    Eventually.get(
        "a replay's embedding is counted",
        () -> {
          client.completed(
              client
                  .post("/v1/runs/" + run + "/replay", "liveReads: true")
                  .expect(201)
                  .json()
                  .path("id")
                  .asText());
          return client.get(budget).json().findValues("used").toString();
        },
        it -> it.matches(".*calls\":[1-9].*"));
    ask();

    // A warning is sent once, and one that the replay had caused would say "1 call".
    assertThat(
            Eventually.get(
                    "the warning is sent", () -> OUTSIDE.received("/notices"), it -> !it.isEmpty())
                .getFirst()
                .body())
        .containsPattern("has used \\d+ calls");
    assertThat(client.get("/v1/usage?by=key,model").expect(200).json().path("items"))
        .filteredOn(it -> it.path("key").asText().equals("system:memory"))
        .extracting(it -> it.path("model").asText() + " " + it.path("calls"))
        .containsExactly("openai/other " + OUTSIDE.received("/embeddings").size());
  }
}
