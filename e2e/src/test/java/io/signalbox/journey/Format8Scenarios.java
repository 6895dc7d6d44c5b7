package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.journey.RecordingService.Said;

/**
 * Checks that the data which {@code e2e/record-release} leaves since format 8 still has its effect.
 * The stored tools and the stored provider call the server of {@code model}.
 */
record Format8Scenarios(Client client, StubOpenAiModel model) {
  void run() throws Exception {
    model.outside().on("/shop", _ -> Said.json(200, "{}"));
    model.answers(
        it ->
            it.body().contains("\"role\":\"tool\"")
                ? StubOpenAiModel.says("Done.")
                : StubOpenAiModel.calls("tip", "{order: T-1}"));
    aPaidOrderIsNotPaidAgain();
    theEarlierPaymentCountsTowardsTheLimit();
    theDroppedTurnStaysDropped();
    theTipOfTheDroppedTurnIsNotRepeated();
    theServiceHasSpentItsCap();
  }

  private void aPaidOrderIsNotPaidAgain() throws Exception {
    String approval = pay("A-1", 1).expect(202).json().path("approvalId").asText();
    JsonNode related =
        client.get("/v1/approvals/" + approval).expect(200).json().path("relatedActions");
    assertThat(related.findValuesAsText("state")).containsExactly("succeeded");
    client.post("/v1/approvals/" + approval + "/decisions", "{decision: reject}").expect(200);
    client.ended(approval.substring(0, approval.lastIndexOf('-')));
    assertThat(payments("A-1")).isZero();
  }

  /** The release paid 400, and its rule allows a sum of 500. */
  private void theEarlierPaymentCountsTowardsTheLimit() throws Exception {
    long before = payments("A-2");
    pay("A-2", 101).problem(403);
    pay("A-2", 100).expect(200);
    assertThat(payments("A-2")).isEqualTo(before + 1);
  }

  private void theDroppedTurnStaysDropped() throws Exception {
    assertThat(client.get("/v1/agents/waiter/chat/page").expect(200).response().body())
        .contains("edited words", "T-1")
        .doesNotContain("dropped words");
  }

  private void theTipOfTheDroppedTurnIsNotRepeated() throws Exception {
    Crews crews = new Crews(client);
    crews.put("agents/waiter", "{model: openai/m, tools: [tip]}");
    assertThat(crews.reply("waiter", "page", "Tip.")).isEqualTo("Done.");
    assertThat(payments("T-1")).isZero();
    assertThat(model.lastPrompt())
        .contains("The newest calls for this chat", "This call was not sent")
        .doesNotContain("dropped words");
  }

  private void theServiceHasSpentItsCap() throws Exception {
    String request = "{model: priced/m, max_tokens: 1, messages: [{role: user, content: more}]}";
    Client.Reply capped =
        client.keyFor("service:build/ci", "").post("/v1/chat/completions", request);
    assertThat(capped.expect(429).response().body()).contains("team:build:service:");
    client.keyFor("service:build/other", "").post("/v1/chat/completions", request).expect(200);
  }

  private Client.Reply pay(String order, int amount) throws Exception {
    return client.post(
        "/v1/tools/pay/call", "arguments: {order: %s, amount: %d}".formatted(order, amount));
  }

  private long payments(String order) {
    return model.outside().received("/shop").stream()
        .filter(it -> it.body().contains(order))
        .count();
  }
}
