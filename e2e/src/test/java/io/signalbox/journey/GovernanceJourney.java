package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.journey.RecordingService.Said;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests roles, policies and keys over HTTP, including how soon a change applies. */
class GovernanceJourney {
  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway();

  private final Client admin = GATEWAY.client();

  @Test
  void aPolicyDeniesTheCallAndNamesItsRuleUntilItIsDeleted() throws Exception {
    try (RecordingService outside = RecordingService.open().on("/pay", _ -> Said.json(200, "{}"))) {
      tool("bank.pay", outside, "/pay");
      String policy =
          """
          rules:
            - id: small
              effect: allow
              tools: ['bank.*']
              when: arguments.amount < 100 && 'clerk' in principal.roles
          """;
      admin.put("/v1/policies/money", policy).expect(201);
      Client clerk = admin.keyFor("user:clara", "clerk");
      Eventually.get(
          "the policy is in force",
          () -> clerk.post("/v1/tools/bank.pay/call", "{arguments: {amount: 500}}"),
          reply -> reply.status() == 403);
      JsonNode no =
          clerk.post("/v1/tools/bank.pay/call", "{arguments: {amount: 500}}").problem(403);
      assertThat(no.path("rule").asText()).isEqualTo("policy:default-deny");
      clerk.post("/v1/tools/bank.pay/call", "{arguments: {amount: 5}}").expect(200);
      JsonNode told =
          admin
              .post(
                  "/v1/policies/simulate",
                  "{principal: 'user:clara', roles: [clerk], tool: bank.pay,"
                      + " arguments: {amount: 500}}")
              .expect(200)
              .json();
      assertThat(told.path("decision").asText()).isEqualTo("deny");
      assertThat(told.at("/rules/0/rule").asText()).isEqualTo("policy:money/small");
      admin
          .put("/v1/policies/broken", "rules: [{effect: deny, tools: ['*'], when: 'nothing +'}]")
          .problem(422);
      clerk.put("/v1/policies/money", policy).problem(403);
    }
  }

  @Test
  void aNarrowKeyARotatedKeyAndARevokedOne() throws Exception {
    JsonNode made =
        admin
            .post("/v1/keys", "{principal: 'service:ci', scopes: ['run:read', 'tool:read']}")
            .expect(201)
            .json();
    Client narrow = new Client(admin.gateway(), made.path("secret").asText());
    narrow.get("/v1/tools").expect(200);
    assertThat(narrow.post("/v1/events", "{}").problem(403).path("rule").asText())
        .isEqualTo("permission:event:write");
    JsonNode next =
        admin
            .post("/v1/keys/" + made.path("id").asText() + "/rotate", "{overlap: PT0S}")
            .expect(201)
            .json();
    Client fresh = new Client(admin.gateway(), next.path("secret").asText());
    fresh.get("/v1/tools").expect(200);
    fresh.post("/v1/events", "{}").problem(403);
    narrow.get("/v1/tools").problem(401);
    admin.send("DELETE", "/v1/keys/" + next.path("id").asText(), "").expect(204);
    fresh.get("/v1/tools").problem(401);
  }

  @Test
  void actingForAnotherPrincipalNeedsThePermissionsOfBoth() throws Exception {
    try (RecordingService outside =
        RecordingService.open().on("/look", _ -> Said.json(200, "{}"))) {
      tool("books.look", outside, "/look");
      admin
          .put(
              "/v1/roles/desk",
              "{permissions: ['tool:books.*:call', 'act-for:user:*'], members: ['service:desk']}")
          .expect(201);
      JsonNode made =
          admin
              .post(
                  "/v1/keys",
                  "{principal: 'service:desk', scopes: ['tool:*:call', 'act-for:user:*']}")
              .expect(201)
              .json();
      Client service = new Client(admin.gateway(), made.path("secret").asText());
      String call = "{arguments: {}, onBehalfOf: 'user:carol'}";
      service.post("/v1/tools/books.look/call", call).expect(200);
      Client other = narrow("service:other", "tool:*:call");
      assertThat(other.post("/v1/tools/books.look/call", call).problem(403).path("rule").asText())
          .isEqualTo("permission:act-for:user:carol");
    }
  }

  @Test
  void everyListedTemplateIsAValidPolicy() throws Exception {
    JsonNode templates = admin.get("/v1/policy-templates").expect(200).json().path("items");
    assertThat(templates).isNotEmpty();
    for (JsonNode template : templates) {
      String policy = "{\"mode\": \"shadow\", \"rules\": %s}".formatted(template.path("rules"));
      admin.put("/v1/policies/copy", policy).expect(201);
      admin.send("DELETE", "/v1/policies/copy", "").expect(204);
    }
  }

  @Test
  void theAssistantTemplateInstallsATaintRule(@TempDir Path folder) throws Exception {
    admin
        .put(
            "/v1/agents/aide",
            "{model: scripted/demo, instructions: Help., script: [{reply: Done.}]}")
        .expect(201);
    CliSession cli = CliSession.of(admin, folder);
    assertThat(cli.run("templates").expect(0)).contains("coding-agents", "employee-assistant");
    assertThat(cli.run("templates", "--json").expect(0))
        .containsSubsequence("items", "coding-agents", "taintTemplates", "employee-assistant");
    cli.run("templates", "install", "employee-assistant", "--agent", "aide").expect(0);
    JsonNode rule = admin.get("/v1/taint-rules/employee-assistant").expect(200).json();
    assertThat(rule.path("onSteered").asText()).isEqualTo("confirm");
    admin.send("DELETE", "/v1/taint-rules/employee-assistant", "").expect(204);
  }

  @Test
  void theStarterPolicyIsInstalledAndGatewayToolsHaveTheShellView(@TempDir Path folder)
      throws Exception {
    CliSession cli = CliSession.of(admin, folder);
    cli.run("templates", "install", "coding-agents", "--approver", "role:lead").expect(0);
    assertThat(cli.run("templates", "install", "coding-agents").expect(1)).contains("--force");
    assertThat(
            admin.get("/v1/policies/coding-agents").expect(200).json().at("/rules/5/when").asText())
        .isEqualTo("shell.opaque && !shell.inheritedOnly");
    String call =
        "{principal: 'user:ada', localTool: Bash, workingDirectory: /work/a,"
            + " arguments: {command: 'rm -r /work/%s'}}";
    JsonNode held =
        Eventually.get(
            "the policy is in force",
            () -> admin.post("/v1/policies/simulate", call.formatted("b")).expect(200).json(),
            it -> it.path("decision").asText().equals("ask"));
    assertThat(held.path("rule").asText())
        .isEqualTo("policy:coding-agents/delete-outside-workspace");
    assertThat(held.at("/approvers/0").asText()).isEqualTo("role:lead");
    assertThat(
            admin
                .post("/v1/policies/simulate", call.formatted("a/dist"))
                .json()
                .path("decision")
                .asText())
        .isEqualTo("allow");
    admin.send("DELETE", "/v1/policies/coding-agents", "").expect(204);
    String draft =
        """
        {principal: 'user:ada', roles: [admin], tool: echo, arguments: {command: '%s'},
         policies: [{name: d, rules: [{effect: deny, tools: [echo], when: '"rm" in shell.programs'}]}]}""";
    assertThat(
            admin
                .post("/v1/policies/simulate", draft.formatted("sudo rm x"))
                .json()
                .path("rule")
                .asText())
        .isEqualTo("policy:d/rule-1");
    assertThat(
            admin
                .post("/v1/policies/simulate", draft.formatted("ls rm"))
                .json()
                .path("decision")
                .asText())
        .isEqualTo("allow");
  }

  @Test
  void pastCallsAreJudgedOnceMoreUnderADraft() throws Exception {
    try (RecordingService outside =
        RecordingService.open().on("/wire", _ -> Said.json(200, "{}"))) {
      tool("past.wire", outside, "/wire");
      Client clerk = admin.keyFor("user:paula", "clerk");
      clerk.post("/v1/tools/past.wire/call", "{arguments: {amount: 5}}").expect(200);
      clerk.post("/v1/tools/past.wire/call", "{arguments: {amount: 500}}").expect(200);
      admin
          .put(
              "/v1/policies/past",
              "rules: [{id: none, effect: deny, tools: ['past.*'], when: arguments.amount > 1000}]")
          .expect(201);
      clerk.post("/v1/tools/past.wire/call", "{arguments: {amount: 5000}}").problem(403);
      String draft =
          """
          workflow: {namespace: signalbox, name: call-tool}
          runs: 1000
          policies:
            - name: past
              rules:
                - {id: many, effect: ask, tools: ['past.*'], when: arguments.amount > 100, approvers: ['role:boss']}
          """;
      JsonNode told =
          Eventually.get(
              "the runs are listed",
              () -> admin.post("/v1/policies/replay", draft).expect(200).json(),
              it -> it.path("different").asInt() == 2);
      assertThat(told.path("calls").asInt()).isGreaterThanOrEqualTo(3);
      assertThat(told.path("complete").asBoolean()).isTrue();
      for (JsonNode one : told.path("changed")) {
        boolean denied = one.at("/arguments/amount").asInt() == 5000;
        assertThat(one.at("/was/decision").asText()).isEqualTo(denied ? "deny" : "allow");
        assertThat(one.at("/would/decision").asText()).isEqualTo("ask");
        assertThat(one.at("/would/rules/0").asText()).isEqualTo("policy:past/many");
        assertThat(one.at("/was/rules").toString().contains("policy:past/none")).isEqualTo(denied);
      }
      admin.deploy(
          "wires", "do: [{w: {call: tool, with: {tool: past.wire, arguments: {amount: 7000}}}}]");
      assertThat(admin.ended(clerk.start("wires", "")).path("status").asText())
          .isEqualTo("faulted");
      JsonNode own =
          Eventually.get(
              "a workflow's own refused call is judged again",
              () ->
                  admin
                      .post(
                          "/v1/policies/replay",
                          draft.replace("signalbox, name: call-tool", "journey, name: wires"))
                      .expect(200)
                      .json()
                      .at("/changed/0"),
              it -> !it.isMissingNode());
      assertThat(own.at("/arguments/amount").asInt()).isEqualTo(7000);
      assertThat(own.at("/was/decision").asText()).isEqualTo("deny");
      admin.put("/v1/policies/past", "rules: [{effect: deny, tools: ['past.*']}]").expect(201);
      JsonNode versions = admin.get("/v1/policies/past/versions").expect(200).json();
      assertThat(versions.path("items").findValuesAsText("version")).containsExactly("2", "1");
      assertThat(versions.at("/items/1/rules/0/when").asText()).contains("1000");
      admin
          .post(
              "/v1/policies/replay",
              "{policies: [{name: x, rules: [{effect: deny, tools: [a], when: 'no +'}]}]}")
          .problem(422);
      clerk.post("/v1/policies/replay", draft).problem(403);
      admin.send("DELETE", "/v1/policies/past", "").expect(204);
      assertThat(admin.get("/v1/policies/past/versions").expect(200).json().path("items"))
          .hasSize(2);
      assertThat(outside.received("/wire")).hasSize(2);
    }
  }

  @Test
  void aMisspelledOrDeletedRoleAddsNoPermission() throws Exception {
    new FailClosedScenarios(GATEWAY).rolesAndTheDefault();
    new FailClosedScenarios(GATEWAY).aDeletionThatAddsRightsNeedsConfirmation();
  }

  @Test
  void aMemberNeitherWeakensAToolNorReadsItsCredential() throws Exception {
    new FailClosedScenarios(GATEWAY).toolSafeguardsAndStoredCredentials();
    new WorkflowCredentialScenarios(GATEWAY).onlyWritersSeeTheCredentialsOfAWorkflow();
  }

  @Test
  void idempotencyKeysAndTasksBelongToOneCaller() throws Exception {
    new FailClosedScenarios(GATEWAY).idempotencyAndReservedLabels();
  }

  @Test
  void aForkIsNotATaskOfAnotherCaller() throws Exception {
    new FailClosedScenarios(GATEWAY).aForkIsNotATaskOfAnotherCaller();
  }

  @Test
  void lostAccessEndsStreamsAndWaits() throws Exception {
    new FailClosedScenarios(GATEWAY).lostAccessEndsStreamsAndWaits();
  }

  private Client narrow(String principal, String scope) throws Exception {
    JsonNode made =
        admin
            .post("/v1/keys", "{principal: '" + principal + "', scopes: ['" + scope + "']}")
            .expect(201)
            .json();
    return new Client(admin.gateway(), made.path("secret").asText());
  }

  private void tool(String name, RecordingService outside, String path) throws Exception {
    admin
        .put(
            "/v1/tools/" + name,
            "{kind: http, description: "
                + name
                + ", risk: read, config: {url: '"
                + outside.url()
                + path
                + "'}}")
        .expect(201);
  }
}
