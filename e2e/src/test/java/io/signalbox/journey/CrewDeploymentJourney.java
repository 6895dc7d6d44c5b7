package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The catalog checks, compiles and versions the crews that the API receives. */
class CrewDeploymentJourney {
  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway();

  private final Client client = GATEWAY.client();

  @Test
  void onlyAChangedCrewGetsANewVersion() throws Exception {
    client.put("/v1/agents/writer", "{model: scripted/x, script: [{reply: done}]}").expect(201);
    String path = "/v1/crews/team";
    String crew = "{process: swarm, members: [writer]}";
    Client.Reply created = client.put(path, crew).expect(201);
    assertThat(created.header("Location")).isEqualTo(path);
    assertThat(client.put(path, crew).expect(200).json()).isEqualTo(created.json());
    JsonNode changed =
        client.put(path, "{process: round-robin, members: [writer]}").expect(200).json();
    assertThat(changed.path("version").asText()).isEqualTo("2.0.0");
  }

  @Test
  void missingMembersAreReportedWithTheOtherErrors() throws Exception {
    JsonNode problem =
        client
            .put(
                "/v1/crews/broken",
                "{process: swarm, members: [absent, {crew: gone}], colour: red}")
            .problem(422);
    assertThat(problem.path("errors").findValuesAsText("pointer"))
        .containsExactly("/members/0/agent", "/members/1/crew", "/colour");
    client.get("/v1/crews/broken").problem(404);
  }

  @Test
  void aCrewDoesNotReplaceAnOrdinaryWorkflow() throws Exception {
    client
        .post(
            "/v1/workflows",
            "{document: {dsl: '1.0.3', namespace: crews, name: plain, version: '1.0.0'}, do: [{only: {set: {a: 1}}}]}")
        .expect(201);
    client.put("/v1/crews/plain", "{process: swarm, members: [absent]}").problem(409);
  }
}
