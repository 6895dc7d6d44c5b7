package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.UUID;

/** Checks what clients get when a policy denies or holds the calls that they execute themselves. */
record LocalCallDeliveryScenarios(Client client, RecordingService provider) {

  private static final String PATH = "/local-calls";
  private static final String CHAT = "/v1/chat/completions";

  private static final String PUSH_TOOL =
      "{type: function, function: {name: push, parameters: {type: object, required: [to]}}}";

  /** The model calls the tool that the prompt names, with the argument "secret". */
  static LocalCallDeliveryScenarios prepare(Client client, RecordingService provider)
      throws Exception {
    provider.on(
        PATH,
        it -> StubOpenAiModel.calls(it.body().contains("wipe") ? "wipe" : "push", "{to: secret}"));
    String rules =
        """
        rules: [{id: never, effect: deny, localTools: [wipe], reason: It is too risky.},
          {id: review, effect: ask, localTools: [push], approvers: ['role:admin']}]
        """;
    client.put("/v1/policies/local-calls", rules);
    client.put("/v1/providers/caller", "{kind: openai, baseUrl: '" + provider.url() + PATH + "'}");
    return new LocalCallDeliveryScenarios(client, provider);
  }

  void denyInEveryApi() throws Exception {
    String messages = "max_tokens: 9, messages: [{role: user, content: wipe}]";
    String contents = "contents: [{parts: [{text: wipe}]}]";
    for (boolean stream : List.of(false, true)) {
      String head = "model: caller/m, stream: " + stream + ", ";
      String gemini = stream ? "streamGenerateContent?alt=sse" : "generateContent";
      for (Client.Reply reply :
          List.of(
              client.post(CHAT, "{" + head + messages + "}"),
              client.post("/jobs/denied/v1/messages", "{" + head + messages + "}"),
              client.post("/v1/responses", "{" + head + "input: wipe}"),
              client.post("/v1beta/models/caller/m:" + gemini, "{" + contents + "}"))) {
        assertThat(reply.expect(200).response().body())
            .contains("wipe", "policy:local-calls/never", "It is too risky.")
            .doesNotContain("secret");
      }
    }
    String id =
        client.post("/v1/responses", "{model: caller/m, input: wipe}").json().at("/id").asText();
    client
        .post("/v1/responses", "{model: caller/m, input: why, previous_response_id: " + id + "}")
        .expect(200);
    assertThat(provider.received(PATH).getLast().body())
        .contains("It is too risky.")
        .doesNotContain("secret");
  }

  /** A client leaves, comes back twice at the other node, and then repeats its request. */
  void joinAndDeliverOnce(Client otherNode, String root) throws Exception {
    int paid = provider.received(PATH).size();
    String text = UUID.randomUUID().toString();
    WaitingRequest first = open(client, root, text, true);
    String approval = awaitApproval(first);
    first.close();
    try (WaitingRequest second = open(otherNode, root, text, true);
        WaitingRequest third = open(otherNode, root, text, false)) {
      client
          .post(
              "/v1/approvals/" + approval + "/decisions", "{decision: approve, arguments: {ot: 5}}")
          .problem(422);
      decide(approval, "{decision: approve, arguments: {to: edited}}");
      assertThat(List.of(second.body(), third.body()))
          .satisfiesOnlyOnce(it -> assertThat(it).contains("edited", "an approver changed"))
          .satisfiesOnlyOnce(it -> assertThat(it).contains("already-delivered"))
          .noneMatch(it -> it.contains("secret"));
    }
    assertThat(provider.received(PATH)).hasSize(paid + 1);
    try (WaitingRequest later = open(client, root, text, true)) {
      decide(awaitApproval(later), "{decision: reject, reason: Once is enough.}");
      assertThat(later.body())
          .contains("It was not approved.")
          .doesNotContain("secret", "edited", "rejected it", "Once is enough");
    }
    assertThat(provider.received(PATH)).hasSize(paid + 2);
  }

  void failARequestThatRequiresTheRejectedCall(String root) throws Exception {
    String body =
        "{model: caller/m, stream: %s, tool_choice: required, messages: [{role: user, content: must}], tools: [%s]}";
    try (WaitingRequest it =
        WaitingRequest.post(client, root + CHAT, body.formatted(true, PUSH_TOOL))) {
      decide(awaitApproval(it), "{decision: reject, reason: Fraud.}");
      assertThat(it.body()).contains("approval_denied").doesNotContain("Fraud", "secret");
    }
    client.post(root + CHAT, body.formatted(false, PUSH_TOOL).replace("must", "wipe")).expect(403);
  }

  /** A rule for all local tools leaves out a gateway tool only for those who have chosen it. */
  void applyALocalRuleDespiteANamesake() throws Exception {
    provider.on("/namesake", _ -> StubOpenAiModel.calls("erase", "{to: secret}"));
    client
        .put("/v1/providers/namesake", "{kind: openai, baseUrl: '" + provider.url() + "/namesake'}")
        .expect(201);
    client
        .put(
            "/v1/policies/namesake",
            "rules: [{effect: deny, localTools: ['*'], when: tool.name == 'erase'}]")
        .expect(201);
    client
        .put(
            "/v1/roles/toolmaker",
            "permissions: ['tool:*', 'tool:*:call', 'model:*:call', 'mcp:*']")
        .expect(201);
    Client owner = client.keyFor("service:north/bot", "toolmaker");
    Client other = client.keyFor("service:south/bot", "toolmaker");
    owner
        .put(
            "/v1/tools/erase",
            "{kind: http, description: Erases., risk: write, config: {method: post, url: '"
                + provider.url()
                + "'}}")
        .expect(201);
    String body = "{model: namesake/m, messages: [{role: user, content: go}]}";
    assertThat(owner.post("/jobs/north" + CHAT, body).expect(200).response().body())
        .contains("secret");
    assertThat(other.post("/jobs/south" + CHAT, body).expect(200).response().body())
        .doesNotContain("secret");
    client.send("DELETE", "/v1/policies/namesake", "").expect(204);
  }

  void keepAHeldReplyFromOthers() throws Exception {
    String body = "{model: caller/m, input: mine}";
    try (WaitingRequest own = WaitingRequest.post(client, "/v1/responses", body)) {
      String approval = awaitApproval(own);
      String chained =
          "{model: caller/m, input: show, previous_response_id: resp_%s}".formatted(own.run());
      assertThat(client.post("/v1/responses", chained).expect(400).json())
          .asString()
          .contains("have not been delivered");
      try (WaitingRequest other =
          WaitingRequest.post(client.keyFor("service:other", "admin"), "/v1/responses", body)) {
        decide(approval, "{decision: approve}");
        assertThat(own.body()).contains("secret");
        decide(awaitApproval(other), "{decision: reject, reason: No.}");
        assertThat(other.body()).contains("policy:local-calls/review").doesNotContain("secret");
      }
    }
  }

  private static WaitingRequest open(Client node, String root, String text, boolean stream)
      throws Exception {
    String body =
        "{model: caller/m, stream: %s, messages: [{role: user, content: '%s'}], tools: [%s]}"
            .formatted(stream, text, PUSH_TOOL);
    return WaitingRequest.post(node, root + CHAT, body);
  }

  private String awaitApproval(WaitingRequest request) throws Exception {
    return client.waiting(request.run(), "approval").path("waitingFor").findValue("id").asText();
  }

  private void decide(String approval, String decision) throws Exception {
    client.post("/v1/approvals/" + approval + "/decisions", decision).expect(200);
  }
}
