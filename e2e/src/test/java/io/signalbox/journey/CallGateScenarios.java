package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** Checks the decisions that follow a wait, and the states that the readers of a call show. */
record CallGateScenarios(Client admin, RecordingService outside) {

  void reviewOneGuardrailAtATime() throws Exception {
    outside.on("/pay", _ -> RecordingService.Said.json(200, "{}"));
    admin
        .put(
            "/v1/tools/reviewed",
            "{kind: http, description: Pays, risk: write, config: {method: post, url: '%s/pay'}}"
                .formatted(outside.url()))
        .expect(201);
    guard("email", "ask");
    guard("secret", "block");
    admin.deploy(
        "reviewed",
        "do: [{pay: {call: tool, with: {tool: reviewed, arguments: {to: ada@example.org, card: 4539 1488 0343 6467}}}}]");

    String edited = admin.start("reviewed", "");
    decide(edited, "email", "{decision: approve, arguments: {to: AKIAQWERTZUI23456ASD}}");
    assertThat(admin.ended(edited).at("/error/rule").asText())
        .isEqualTo("guardrail:reviewed-secret");

    String run = admin.start("reviewed", "");
    admin.waiting(run, "approval");
    guard("card", "ask");
    decide(run, "email", "{decision: approve}");
    admin.waiting(run, "approval");
    assertThat(outside.received("/pay")).isEmpty();
    decide(run, "card", "{decision: approve}");
    admin.completed(run);
    assertThat(outside.received("/pay")).hasSize(1);
  }

  void approveAnHttpCall() throws Exception {
    outside.on("/pay", _ -> RecordingService.Said.json(200, "{}"));
    JsonNode policy =
        admin
            .put(
                "/v1/policies/posts",
                """
    rules:
      - effect: ask
        tools: ['call:http']
        when: arguments.method == 'POST' && arguments.path == '/pay'
        approvers: ['user:fay']
    """)
            .expect(201)
            .json();
    assertThat(policy.path("warnings").toString()).doesNotContain("call:http");
    for (String neverMatching :
        List.of(
            "tools: ['call:https']",
            "tools: ['call:http'], when: arguments.method == 'post'",
            "tools: ['call:http'], when: arguments.host == 'shop:80'")) {
      admin
          .put("/v1/policies/posts", "{rules: [{effect: deny, %s}]}".formatted(neverMatching))
          .problem(422);
    }
    String with = "{method: post, endpoint: '%s/pay'}".formatted(outside.url());
    assertThat(
            admin
                .post(
                    "/v1/policies/simulate",
                    "{principal: 'user:ada', tool: 'call:http', arguments: %s}".formatted(with))
                .expect(200)
                .json()
                .path("decision")
                .asText())
        .isEqualTo("ask");
    admin.deploy("posts", "do: [{pay: {call: http, with: %s}}]".formatted(with));

    String rejected = admin.start("posts", "");
    decide(rejected, "fay", "{decision: reject}");
    admin.ended(rejected);
    assertThat(outside.received("/pay")).isEmpty();
    String run = admin.start("posts", "");
    decide(run, "fay", "{decision: approve}");
    admin.completed(run);
    assertThat(outside.received("/pay")).hasSize(1);

    assertThat(admin.history(run).stream().flatMap(it -> it.findValuesAsText("callState").stream()))
        .containsExactly(
            "requested", "awaitingDecision", "requested", "sent", "succeeded", "succeeded");
    // A page that begins in the middle of a call has the same states.
    for (JsonNode event : admin.history(rejected)) {
      String page =
          "/v1/runs/%s/history?limit=1&after=%d"
              .formatted(rejected, event.path("seq").asLong() - 1);
      assertThat(admin.get(page).json().at("/items/0")).isEqualTo(event);
    }
    assertThat(admin.get("/v1/runs/" + run + "/trace").json().findValuesAsText("callState"))
        .containsExactly("succeeded");
    assertThat(auditedState(run, "http.call")).isEqualTo("succeeded");
    assertThat(auditedState(rejected, "approval.requested")).isEqualTo("rejected");
  }

  private String auditedState(String run, String action) throws Exception {
    return Eventually.get(
            "the audit entry",
            () -> admin.get("/v1/audit?run=" + run + "&action=" + action).json().path("items"),
            it -> !it.isEmpty())
        .at("/0/callState")
        .asText();
  }

  private void guard(String detector, String action) throws Exception {
    admin
        .put(
            "/v1/guardrails/reviewed-" + detector,
            "{tools: [reviewed], approvers: ['user:%1$s'], checks: [{detector: %1$s, 'on': [arguments], action: %2$s}]}"
                .formatted(detector, action))
        .expect(201);
  }

  private void decide(String run, String approver, String decision) throws Exception {
    admin.waiting(run, "approval");
    String approval = "/v1/approvals/" + admin.run(run).at("/waitingFor/0/id").asText();
    assertThat(admin.get(approval).json().path("approvers"))
        .extracting(JsonNode::asText)
        .containsExactly("user:" + approver);
    admin.keyFor("user:" + approver, "member").post(approval + "/decisions", decision).expect(200);
  }
}
