package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.testing.TestTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Checks threads on a gateway whose model answers {@code reply 1}, {@code reply 2} and so on. */
record ThreadScenarios(Client client, Crews crews) {
  void listReadAndErase() throws Exception {
    Client app = client.keyFor("service:threads", "member");
    List<String> runs = new ArrayList<>();
    for (String more : List.of("", ", {role: assistant, content: b}, {role: user, content: c}")) {
      runs.add(
          app.post(
                  "/v1/chat/completions",
                  "{model: m, messages: [{role: user, content: a}" + more + "]}",
                  "Signalbox-Thread",
                  "order-4711",
                  "Signalbox-Tags",
                  "team=search")
              .expect(200)
              .header("Signalbox-Run"));
    }
    String path = "/v1/threads/order-4711";
    JsonNode second = client.get(path).expect(200).json().at("/items/1");
    assertThat(second.path("messages").findValuesAsText("content")).containsExactly("b", "c");
    assertThat(second.at("/response/choices/0/message/content").asText()).isEqualTo("reply 2");
    assertThat(crews.items("model-calls?caller=service:threads&status=200").findValuesAsText("run"))
        .isEqualTo(runs.reversed());
    client.get("/v1/usage?by=colour").problem(422);
    client.get("/v1/usage?from=yesterday").problem(422);

    client
        .put("/v1/audit/holds/order", "{run: '" + runs.getFirst() + "', reason: a dispute}")
        .expect(200);
    String erasure = "{thread: order-4711, reason: asked}";
    JsonNode partly = client.post("/v1/audit/erasures", erasure).expect(200).json();
    String thread = partly.findValue("thread").asText();
    assertThat(partly.path("refused").toString()).contains("The legal hold order");
    assertThat(
            client
                .get(path)
                .json()
                .path("items")
                .valueStream()
                .map(it -> it.path("content").asText()))
        .containsExactly("kept", "erased");
    client.send("DELETE", "/v1/audit/holds/order", "").expect(204);
    client.post("/v1/audit/erasures", erasure).expect(200);
    client.get(path).problem(404);
    assertThat(client.run(runs.getFirst()).toString()).doesNotContain("reply 1");
    Eventually.get(
        "the erasures are audited",
        () -> crews.items("audit?action=thread.erase"),
        it -> it.valueStream().filter(entry -> entry.toString().contains(thread)).count() == 2);

    client.send("DELETE", "/v1/runs/" + runs.getLast(), "").expect(204);
    Eventually.get(
        "the call leaves the log",
        () -> crews.items("model-calls?caller=service:threads"),
        it -> it.size() == 1);
    assertThat(
            client
                .get("/v1/usage?by=team,key,tag:team", "Accept", "text/csv")
                .expect(200)
                .response()
                .body())
        .contains("\nthreads,service:threads,search,2,180,0,20,2000000,0,0,0,0,2.000000,");
  }

  void showContentInRunsAndApprovals() throws Exception {
    String run =
        client.post("/v1/responses", "{model: m, input: plum}").expect(200).header("Signalbox-Run");
    JsonNode shown = client.run(run);
    assertThat(shown.at("/input/request/input").asText()).isEqualTo("plum");
    assertThat(shown.at("/output" + ChatFormat.MESSAGE_POINTER + "/content").asText())
        .isEqualTo("reply 1");
    assertThat(shown.at("/output/signalbox").isObject()).isTrue();
    assertThat(client.history(run).toString()).contains("plum", "reply 1");
    assertThat(
            client
                .get("/v1/runs/" + run + "/history", "Accept", "text/event-stream")
                .response()
                .body())
        .contains("plum", "reply 1");

    JsonNode call = crews.items("model-calls?run=" + run).get(0);
    client.deploy("forges", "do: [{a: {set: {b: 1}}}]");
    String forged =
        client.start(
            "forges",
            "input: {storedResponse: {api: responses, thread: '%s', id: '%s'}}"
                .formatted(call.path("thread").asText(), call.path("id").asText()));
    assertThat(client.completed(forged).toString()).doesNotContain("reply 1");

    crews.put(
        "guardrails/held",
        "{approvers: ['role:admin'], checks: [{detector: words, any: [quince], 'on': [input], action: ask}]}");
    try {
      CompletableFuture<Client.Reply> held = new CompletableFuture<>();
      Thread.startVirtualThread(
          () -> {
            try {
              held.complete(
                  client.post(
                      "/jobs/held/v1/chat/completions",
                      "{model: m, messages: [{role: user, content: a ripe quince}]}"));
            } catch (Exception e) {
              held.completeExceptionally(e);
            }
          });
      JsonNode approval =
          Eventually.get(
                  "the call is held",
                  () -> crews.items("approvals?status=open"),
                  it -> it.size() == 1)
              .get(0);
      assertThat(approval.at("/arguments/request/messages/0/content").asText())
          .isEqualTo("a ripe quince");
      assertThat(
              client.get("/v1/approvals/" + approval.path("id").asText()).json().path("arguments"))
          .isEqualTo(approval.path("arguments"));
      client.post("/v1/runs/" + approval.path("run").asText() + "/cancel", "{}").expect(202);
      assertThat(held.get(TestTime.scale(60), TimeUnit.SECONDS).response().body())
          .contains("error");
    } finally {
      client.send("DELETE", "/v1/guardrails/held", "").expect(204);
    }
  }
}
