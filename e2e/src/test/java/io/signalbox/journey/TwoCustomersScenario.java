package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.testing.TestTime;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Two customers chat at once with an agent, its handoff target and a crew, all of which are defined
 * with shared memory scopes. The stub answers each model call only when the other customer's is
 * open too.
 */
record TwoCustomersScenario(Client admin, StubOpenAiModel model) {
  void run() throws Exception {
    admin.put("/v1/knowledge/faq", "{}").expect(200);
    admin.send(
        "PUT",
        "/v1/knowledge/faq/documents/faq.md",
        "Every parcel takes zqthree days.",
        "Content-Type",
        "text/markdown");
    String shared =
        "model: openai/m, memory: [agent, namespace, 'agent:pool'], record: agent, recall: 10, knowledge: [faq]";
    admin.put("/v1/agents/expert", "{%s, instructions: zqexpert}".formatted(shared)).expect(201);
    admin
        .put(
            "/v1/agents/front", "{%s, instructions: zqfront, handoffs: [expert]}".formatted(shared))
        .expect(201);
    admin
        .put(
            "/v1/crews/desk",
            "{process: sequential, members: [expert], tasks: [{name: t, member: expert, description: Answer.}]}")
        .expect(201);
    admin.put("/v1/roles/web", "{permissions: ['agent:front:message', 'run:start']}").expect(201);
    Client web = admin.keyFor("service:shop/front", "web");
    CyclicBarrier both = new CyclicBarrier(2);
    int earlier = model.outside().received("/chat").size();
    model.answers(
        request -> {
          both.await(TestTime.scale(60), TimeUnit.SECONDS);
          JsonNode last =
              Json.MAPPER
                  .readTree(request.body())
                  .path("messages")
                  .valueStream()
                  .toList()
                  .getLast();
          String secret = request.body().contains("zqoak") ? "zqoak" : "zqelm";
          if (!last.path("role").asText().equals("tool")) {
            return StubOpenAiModel.calls(
                "memory_add",
                "{scope: \"agent:pool\", text: My parcel note is %s.}".formatted(secret));
          }
          return request.body().contains("zqfront")
              ? StubOpenAiModel.calls(
                  "message_handoff",
                  "{to: expert, message: About the parcel %s.}".formatted(secret))
              : StubOpenAiModel.says("The parcel of " + secret);
        });

    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var oak = threads.submit(() -> chatEverywhere(web, "oakley", "zqoak"));
      var elm = threads.submit(() -> chatEverywhere(web, "elmer", "zqelm"));
      assertThat(oak.get()).contains("zqoak").doesNotContain("zqelm");
      assertThat(elm.get()).contains("zqelm").doesNotContain("zqoak");
    }

    List<String> prompts =
        model.outside().received("/chat").stream()
            .skip(earlier)
            .map(RecordingService.Received::body)
            .toList();
    assertThat(prompts).noneMatch(it -> it.contains("zqoak") && it.contains("zqelm"));
    assertThat(prompts.getLast()).as("the recall").contains("My parcel note is", "zqthree");
    assertThat(admin.get("/v1/memory").expect(200).json().path("items").findValuesAsText("scope"))
        .contains("person::oakley@service:shop", "person::elmer@service:shop")
        .noneMatch(it -> it.startsWith("agent:") || it.startsWith("namespace:"));
  }

  /** Returns all that a customer is shown in two sessions of an agent and one of a crew. */
  private static String chatEverywhere(Client backend, String name, String secret)
      throws Exception {
    StringBuilder seen = new StringBuilder();
    for (String session :
        List.of("agents/front/sessions/a", "agents/front/sessions/b", "crews/desk/sessions/a")) {
      Client page =
          BrowserTokensJourney.customer(
              backend, "/v1/" + session.split("/sessions", -1)[0], "{onBehalfOf: " + name + "}");
      page.post("/v1/" + session + "/messages", "{content: Where is my parcel " + secret + "}")
          .expect(200);
      seen.append(page.get("/v1/" + session + "/events").expect(200).response().body());
    }
    return seen.toString();
  }
}
