package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/**
 * Checks repeated requests, and replies whose calls are large or ambiguous. It needs the policy and
 * the provider of {@link LocalCallDeliveryScenarios}.
 */
record LocalCallRepeatScenarios(Client client, RecordingService provider) {
  private static final String CHAT = "/v1/chat/completions";

  private static String request(String provider, String text) {
    return "{model: %s/m, messages: [{role: user, content: %s}]}".formatted(provider, text);
  }

  private void addProvider(String name, RecordingService.Said reply) throws Exception {
    provider.on("/" + name, _ -> reply);
    String body = "{kind: openai, baseUrl: '%s/%s'}".formatted(provider.url(), name);

    client.put("/v1/providers/" + name, body).expect(201);
  }

  private void approve(WaitingRequest request) throws Exception {
    JsonNode waiting = client.waiting(request.run(), "approval").path("waitingFor");
    String path = "/v1/approvals/" + waiting.findValue("id").asText() + "/decisions";
    client.post(path, "{decision: approve}").expect(200);
  }

  void neverReplayAnApprovedCallForAnIdempotencyKey() throws Exception {
    String body = request("caller", "keyed");
    String[] key = {"Idempotency-Key", "approved-once"};
    WaitingRequest first = WaitingRequest.post(client, CHAT, body, key);
    first.close();
    approve(first);
    client.completed(first.run());

    client.post(CHAT, body, key).expect(200);
    assertThat(client.post(CHAT, body, key).expect(200).response().body())
        .contains("already-delivered")
        .doesNotContain("secret");
  }

  void recallAReplyWhoseGatewayToolIsFrozen() throws Exception {
    String tool =
        "{kind: http, description: Pays., parameters: {type: object}, risk: write,"
            + " config: {method: post, url: '%s/pay'}}".formatted(provider.url());
    client.put("/v1/tools/remit", tool).expect(201);
    addProvider("remitter", StubOpenAiModel.calls("remit", "{to: ada}"));
    String path = "/jobs/frozen-tool" + CHAT;
    client.post(path, request("remitter", "go")).expect(200);
    JsonNode freeze =
        client.post("/v1/freezes", "{scope: 'tool:remit', reason: drill}").expect(201).json();

    Client.Reply again = client.post(path, request("remitter", "go"));
    client.send("DELETE", "/v1/freezes/" + freeze.path("id").asText(), "").expect(204);

    assertThat(again.expect(200).header("Signalbox-Recalled")).isEqualTo("true");
    assertThat(again.response().body()).contains("ada");
  }

  void judgeLargeArgumentsAndNameThemInAReplay() throws Exception {
    String padding = "x".repeat(100_000);
    addProvider("bulky", StubOpenAiModel.calls("push", "{to: " + padding + "}"));
    for (String root : List.of("", "/jobs/bulky")) {
      try (WaitingRequest it = WaitingRequest.post(client, root + CHAT, request("bulky", "go"))) {
        approve(it);
        assertThat(it.body().contains(padding)).isTrue();
      }
    }
    JsonNode replay =
        Eventually.get(
            "the runs are listed, and the replay names a shortened call",
            () -> client.post("/v1/policies/replay", "{policies: []}").expect(200).json(),
            it -> it.path("skippedCalls").findValuesAsText("omitted").contains("shortened"));
    assertThat(replay.path("complete").asBoolean()).isFalse();
  }

  void sendOnlyTheJudgedValueOfARepeatedKey() throws Exception {
    String events =
        """
        data: {"type":"message_start","message":{"id":"m","role":"assistant","content":[]}}

        data: {"type":"content_block_start","index":0,"content_block":{"type":"text","text":"Hi"}}

        data: {"type":"content_block_stop","index":0}

        data: {"type":"content_block_start","index":1,"content_block":{"type":"tool_use","id":"a","name":"look","input":{}}}

        data: {"type":"content_block_delta","index":1,"delta":{"type":"input_json_delta","partial_json":"{\\"to\\":\\"secret\\",\\"to\\":\\"safe\\"}"}}

        data: {"type":"content_block_stop","index":1}

        data: {"type":"message_delta","delta":{"stop_reason":"tool_use"}}

        data: {"type":"message_stop"}

        """;
    provider.on("/anthropic", _ -> new RecordingService.Said(200, "text/event-stream", events));
    String body =
        "{model: anthropic/m, stream: true, max_tokens: 9, messages: [{role: user, content: go}]}";
    assertThat(client.post("/v1/messages", body).expect(200).response().body())
        .containsSubsequence("Hi", "safe", "message_stop")
        .doesNotContain("secret");
  }

  void translateAnAllowedCallOfAStream() throws Exception {
    String call = "{id: a, index: 0, function: {name: look, arguments: '{\"to\": \"safe\"}'}}";
    String events =
        "data: %s\n\ndata: %s\n\ndata: [DONE]\n\n"
            .formatted(
                Client.yaml("{choices: [{delta: {role: assistant, content: Hi}}]}"),
                Client.yaml(
                    "{choices: [{finish_reason: tool_calls, delta: {tool_calls: [%s]}}]}"
                        .formatted(call)));
    addProvider("streamer", new RecordingService.Said(200, "text/event-stream", events));
    String head = "{model: streamer/m, stream: true, ";
    String messages = head + "max_tokens: 9, messages: [{role: user, content: go}]}";
    String gemini = "/v1beta/models/streamer/m:streamGenerateContent?alt=sse";
    for (Client.Reply reply :
        List.of(
            client.post(CHAT, messages),
            client.post("/v1/messages", messages),
            client.post("/v1/responses", head + "input: go}"),
            client.post(gemini, "{contents: [{parts: [{text: go}]}]}"))) {
      assertThat(reply.expect(200).response().body())
          .containsSubsequence("Hi", "look", "safe")
          .doesNotContain("contradicts");
    }
  }

  void requestNoApprovalForArgumentsThatCannotBeShown() throws Exception {
    String call = "{tool_calls: [{function: {name: send_note, arguments: '{\"to\": \"secret'}}]}";
    addProvider("cutter", StubOpenAiModel.message(call));
    String rule = "{external: true, localTools: [send_note], onSteered: ask}";
    client.put("/v1/taint-rules/notes", rule).expect(201);
    try (WaitingRequest it = WaitingRequest.post(client, CHAT, request("cutter", "go"))) {
      client.completed(it.run());
      assertThat(it.body()).contains("local-call-unreadable").doesNotContain("secret");
    }
  }
}
