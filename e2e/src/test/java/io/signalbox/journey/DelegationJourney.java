package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that an author's permissions follow a workflow into its children, crews and agents. */
@Tag("long")
class DelegationJourney {
  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway();

  private final Client admin = GATEWAY.client();

  @BeforeAll
  static void defineAgent() throws Exception {
    GATEWAY
        .client()
        .put(
            "/v1/agents/clerk",
            "{model: scripted/x, tools: [echo], script: [{tool: echo, arguments: {}}, {reply: done}]}")
        .expect(201);
  }

  private Client author(String name, String permissions) throws Exception {
    admin
        .put(
            "/v1/roles/" + name,
            "{permissions: ['workflow:*', 'run:*', %s]}".formatted(permissions))
        .expect(201);
    return admin.keyFor("user:" + name, name);
  }

  private String childHistory(String workflow) throws Exception {
    JsonNode run =
        admin
            .post(
                "/v1/runs?wait=PT30S",
                "workflow: {namespace: journey, name: %s}".formatted(workflow))
            .expect(201)
            .json();
    assertThat(run.path("status").asText()).isEqualTo("completed");
    return admin
        .get("/v1/runs/" + run.path("id").asText() + "-2/history")
        .expect(200)
        .json()
        .toString();
  }

  @Test
  void anAgentInAChildRunCallsOnlyTheToolsOfTheParentsAuthor() throws Exception {
    admin.deploy("inner", "do: [{ask: {call: agent, with: {agent: clerk, message: go}}}]");
    String outer =
        "do: [{a: {run: {workflow: {namespace: journey, name: inner, version: latest}}}}]";
    author("narrow", "'tool:other:call'").deploy("narrow", outer);
    author("wide", "'tool:echo:call'").deploy("wide", outer);

    assertThat(childHistory("narrow")).contains("permission:tool:echo:call");
    assertThat(childHistory("wide")).contains("echo").doesNotContain("permission:tool:echo:call");
  }

  @Test
  void aCrewNeedsItsMembersAndKeepsRunningWithAWarning() throws Exception {
    String crew = "{process: round-robin, members: [clerk], maxTurns: 1}";
    author("stranger", "'agent:other:message'").put("/v1/crews/audit", crew).expect(403);
    assertThat(
            author("owner", "'agent:clerk:message'")
                .put("/v1/crews/audit", crew)
                .expect(201)
                .json()
                .has("warnings"))
        .isFalse();

    admin.put("/v1/roles/owner", "{permissions: ['agent:other:message']}");
    assertThat(admin.get("/v1/crews/audit").expect(200).json().at("/warnings/0/message").asText())
        .contains("agent:clerk:message");
    assertThat(admin.get("/v1/workflows/crews/audit").expect(200).json().at("/items/0/warnings"))
        .hasSize(1);
    assertThat(
            admin
                .post(
                    "/v1/runs?wait=PT30S",
                    "{workflow: {namespace: crews, name: audit}, input: {topic: t}}")
                .expect(201)
                .json()
                .path("status")
                .asText())
        .isEqualTo("completed");
  }

  @Test
  void anAgentCannotNameAToolThatItsAuthorLacks() throws Exception {
    Client author = author("agents", "'agent:write', 'tool:other:call'");
    author
        .put("/v1/agents/mine", "{model: scripted/x, tools: [echo], script: [{reply: done}]}")
        .expect(403);
    author.put("/v1/agents/mine", "{model: scripted/x, script: [{reply: done}]}").expect(201);
  }

  private String ask(String agent, String scopes) throws Exception {
    String secret =
        admin
            .post(
                "/v1/keys",
                "{principal: 'user:sam'%s}"
                    .formatted(
                        scopes.isEmpty()
                            ? ""
                            : ", scopes: ['agent:*:message', 'tool:memory.*:call', "
                                + scopes
                                + "]"))
            .expect(201)
            .json()
            .path("secret")
            .asText();
    return admin
        .as(secret)
        .post(
            "/v1/agents/%s/sessions/%s/messages".formatted(agent, UUID.randomUUID()),
            "{content: hello}")
        .expect(200)
        .json()
        .toString();
  }

  private String history(String reply) throws Exception {
    String run = Client.yaml(reply).path("run").asText();
    return admin.get("/v1/runs/" + run + "/history").expect(200).json().toString();
  }

  @Test
  void anAgentUsesOnlyTheMemoryThatTheScopesOfAKeyAllow() throws Exception {
    String agent =
        "{model: scripted/x, memory: [person, agent], %s script: [{tool: memory.%s}, {reply: '{{result}}'}]}";
    admin
        .put(
            "/v1/agents/reader",
            agent.formatted("record: agent,", "search, arguments: {query: salary}"))
        .expect(201);
    admin
        .put("/v1/agents/writer", agent.formatted("", "add, arguments: {text: planted}"))
        .expect(201);
    admin.post("/v1/memory/person:sam", "{text: salary 9000 euros}").expect(201);

    assertThat(ask("reader", "'run:read'"))
        .contains("memory:person:sam:read")
        .doesNotContain("euros");
    assertThat(ask("reader", "'memory:agent:reader:read'")).doesNotContain("euros");
    String unrecorded = ask("reader", "'memory:person:sam:read'");
    assertThat(unrecorded).contains("euros");
    assertThat(history(unrecorded))
        .contains("tool.judged", "memory.record", "permission:memory:agent:reader:write");
    assertThat(admin.get("/v1/memory/agent:reader").expect(200).json().path("items")).isEmpty();
    String recorded = ask("reader", "");
    assertThat(recorded).contains("euros");
    assertThat(history(recorded)).contains("message.sent").doesNotContain("memory.record");
    assertThat(admin.get("/v1/memory/agent:reader").expect(200).json().path("items")).isNotEmpty();

    assertThat(ask("writer", "'memory:*:read', 'memory:agent:*:write'"))
        .contains("memory:person:sam:write");
    assertThat(admin.get("/v1/memory/agent:writer").expect(200).json().path("items")).isEmpty();
    assertThat(admin.get("/v1/memory/person:sam").json().toString()).doesNotContain("planted");
    ask("writer", "'memory:person:sam:write'");
    assertThat(admin.get("/v1/memory/person:sam").json().toString()).contains("planted");
  }

  @Test
  void aMisspelledPermissionOrFreezeTargetGetsANotice() throws Exception {
    assertThat(
            admin
                .put("/v1/roles/typo", "{permissions: ['run:raed']}")
                .expect(201)
                .json()
                .path("notice")
                .asText())
        .contains("Did you mean 'run:read'?");
    assertThat(
            admin
                .post("/v1/keys", "{principal: 'user:typo', scopes: ['tool:pay']}")
                .expect(201)
                .json()
                .path("notice")
                .asText())
        .contains("Did you mean 'tool:pay:call'?");
    assertThat(
            admin
                .post("/v1/keys", "{principal: 'user:typo', scopes: []}")
                .expect(201)
                .json()
                .path("scopes")
                .isArray())
        .isTrue();
    for (String scope :
        List.of("tool:pya", "agent:pya", "namespace:pya", "tool:echo", "agent:clerk")) {
      JsonNode freeze =
          admin
              .post("/v1/freezes", "{scope: '%s', reason: test}".formatted(scope))
              .expect(201)
              .json();
      admin.send("DELETE", "/v1/freezes/" + freeze.path("id").asText(), "").expect(204);
      assertThat(freeze.has("notice")).as(scope).isEqualTo(scope.endsWith("pya"));
    }
  }

  @Test
  void argumentsAndDataBeyondTheDepthLimitAreRefused() throws Exception {
    Map<String, String> requests =
        Map.of(
            "/v1/tools/echo/call", "{\"arguments\": {\"a\": %s}}",
            "/v1/agents/clerk/sessions/deep/messages",
                "{\"content\": \"x\", \"data\": {\"a\": %s}}");
    for (var request : requests.entrySet()) {
      String atLimit = "[".repeat(498) + "1" + "]".repeat(498);
      admin
          .send(
              "POST",
              request.getKey(),
              request.getValue().formatted(atLimit),
              "Content-Type",
              "application/json")
          .expect(200);
      assertThat(
              admin
                  .send(
                      "POST",
                      request.getKey(),
                      request.getValue().formatted("[" + atLimit + "]"),
                      "Content-Type",
                      "application/json")
                  .expect(422)
                  .json()
                  .toString())
          .contains("depth limit of 500");
    }
  }
}
