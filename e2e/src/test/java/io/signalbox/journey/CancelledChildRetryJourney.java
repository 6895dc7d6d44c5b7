package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that a try does not restart a cancelled child whose descendants call agents. */
@Tag("long")
class CancelledChildRetryJourney {
  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway("");

  @Test
  void aTimeoutRetriesOnlyAChildWithoutAgents() throws Exception {
    Client client = GATEWAY.client();
    client.put("/v1/agents/idle", "{model: scripted/x, script: [{reply: hello}]}").expect(201);
    String call = "run: {workflow: {namespace: journey, name: %s, version: latest}}";
    client.deploy("plain", "do: [{w: {wait: PT1H}}]");
    client.deploy(
        "staffed", "do: [{a: {call: agent, with: {agent: idle, message: hi}}}, {w: {wait: PT1H}}]");
    for (String leaf : List.of("plain", "staffed")) {
      client.deploy("via-" + leaf, "do: [{c: {" + call.formatted(leaf) + "}}]");
      client.deploy(
          "top-" + leaf,
          "do: [{t: {try: [{c: {"
              + call.formatted("via-" + leaf)
              + ", timeout: {after: PT2S}}}], catch: {retry: {limit: {attempt: {count: 1}}}}}}]");
      String run = client.start("top-" + leaf, "id: " + leaf);
      Eventually.get(
          "the run faults", () -> client.run(run).path("status").asText(), "faulted"::equals);
      boolean hasAgents = leaf.equals("staffed");
      assertThat(client.types(run)).filteredOn("run.started"::equals).hasSize(hasAgents ? 1 : 2);
      assertThat(
              client
                  .get("/v1/runs/" + run + "/diagnosis")
                  .response()
                  .body()
                  .contains("A retry can repeat effects"))
          .isEqualTo(hasAgents);
    }
  }
}
