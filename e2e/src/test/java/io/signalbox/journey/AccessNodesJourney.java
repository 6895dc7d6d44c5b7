package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.boot.TestDatabase;
import io.signalbox.journey.RecordingService.Said;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that changes to keys, roles and policies on one node apply on another. */
@Tag("long")
class AccessNodesJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  private static ServerProcess node(Path data, int port, int index) throws Exception {
    return ServerProcess.start(
        data,
        "--port",
        Integer.toString(port),
        "--nodes",
        "2",
        "--node-index",
        Integer.toString(index),
        "--db-url",
        LiveGateway.address(DATABASE));
  }

  @Test
  void revocationsPoliciesAndRolesApplyOnEveryNode() throws Exception {
    Path data = TestDataFolders.make("access");
    int port = Ports.forThreeNodes();
    try (RecordingService outside = RecordingService.open().on("/pay", _ -> Said.json(200, "{}"));
        ServerProcess one = node(data, port, 1);
        ServerProcess two = node(data, port, 2)) {
      Client first = one.ready();
      Client second = two.ready();
      Eventually.get(
          "two members",
          () -> first.get("/v1/cluster").expect(200).json(),
          cluster -> cluster.path("members").size() == 2);
      first
          .put(
              "/v1/tools/pay",
              "{kind: http, description: P, risk: read, config: {url: '%s/pay'}}"
                  .formatted(outside.url()))
          .expect(201);
      JsonNode made =
          first.post("/v1/keys", "{principal: 'user:carol', roles: [clerk]}").expect(201).json();
      Client here = first.as(made.path("secret").asText());
      Client there = second.as(made.path("secret").asText());
      Callable<Integer> call = () -> there.post("/v1/tools/pay/call", "{arguments: {}}").status();
      assertThat(call.call()).as("the tool is known there at once").isEqualTo(200);
      for (int i = 0; i < 20; i++) {
        String fresh = "fresh" + i;
        first
            .put(
                "/v1/tools/" + fresh,
                "{kind: http, description: P, risk: read, config: {url: '%s/pay'}}"
                    .formatted(outside.url()))
            .expect(201);
        there.post("/v1/tools/" + fresh + "/call", "{arguments: {}}").expect(200);
      }

      first.put("/v1/policies/stop", "rules: [{effect: deny, tools: [pay]}]").expect(201);
      awaitStatus("a policy", call, 403);
      first.send("DELETE", "/v1/policies/stop", "").expect(204);
      awaitStatus("a policy that is gone", call, 200);

      first.put("/v1/roles/member", "{permissions: ['tool:read']}").expect(201);
      awaitStatus("a narrower role", call, 403);
      first.send("DELETE", "/v1/roles/member?confirm=true", "").expect(204);
      awaitStatus("a role that is gone", call, 200);

      first.send("DELETE", "/v1/keys/" + made.path("id").asText(), "").expect(204);
      assertThat(here.get("/v1/tools").status()).isEqualTo(401);
      awaitStatus("a revocation", call, 401);
    }
    TestDataFolders.delete(data);
  }

  private static void awaitStatus(String what, Callable<Integer> call, int wanted)
      throws Exception {
    Eventually.get(what, call, it -> it == wanted);
  }
}
