package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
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
}
