package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.journey.RecordingService.Said;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that a message above the limit between nodes fails its request instead of hanging. */
@Tag("long")
class UndeliverableMessagesJourney {
  private static final String CODE = "message_undeliverable";
  private static final String LARGE = "x".repeat(300_000);

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway("signalbox.cluster.max-message-size = 256 KiB").on(LiveNodes.Layout.SPLIT);

  private final Client client = GATEWAY.client();

  /** Calls through both nodes, of which only one has to send to the session. */
  private void assertOnlyTheRemoteCallFails(String params) throws Exception {
    String session = McpClient.open(client).session();
    List<String> bodies = new ArrayList<>();
    for (Client node : GATEWAY.clients()) {
      String call = McpClient.message("7", "tools/call", Client.yaml(params));
      bodies.add(
          node.post(
                  "/mcp",
                  call,
                  "Mcp-Session-Id",
                  session,
                  "Accept",
                  "application/json, text/event-stream")
              .response()
              .body()
              .replace(LARGE, "WHOLE"));
      assertThat(new McpClient(node, session).call("echo", "{a: small}").toString())
          .contains("small");
    }
    assertThat(bodies)
        .satisfiesExactlyInAnyOrder(
            it -> assertThat(it).contains(CODE), it -> assertThat(it).contains("WHOLE"));
  }

  @Test
  void aRequestFailsItsCaller() throws Exception {
    assertOnlyTheRemoteCallFails("{name: echo, arguments: {text: " + LARGE + "}}");
  }

  @Test
  void anMcpResultBecomesAnError() throws Exception {
    try (var service = RecordingService.open().on("/", _ -> Said.json(200, '"' + LARGE + '"'))) {
      client
          .put(
              "/v1/tools/read",
              "{kind: http, description: d, risk: read, config: {method: get, url: '%s'}}"
                  .formatted(service.url()))
          .expect(201);
      assertOnlyTheRemoteCallFails("{name: read, arguments: {}}");
    }
  }

  @Test
  void aReplyFailsTheRequestOnTheOtherNode() throws Exception {
    Client host = GATEWAY.clients().getFirst();
    host.deploy(
        "fail",
        "do: [{fail: {raise: {error: {type: 'https://example.com/%s', status: 400}}}}]"
            .formatted(LARGE));
    String run = host.start("fail", "");
    host.ended(run);
    assertThat(client.get("/v1/runs/" + run).problem(409).path("code").asText()).isEqualTo(CODE);
  }

  @Test
  void aMessageToAnAgentFailsItsTask() throws Exception {
    client
        .put("/v1/agents/wordy", "{model: scripted/x, script: [{reply: " + LARGE + "}]}")
        .expect(201);
    client.deploy("talk", "do: [{talk: {call: agent, with: {agent: wordy, message: Hello}}}]");
    assertThat(client.ended(client.start("talk", "")).path("error").toString())
        .contains(CODE, "Converse");
  }
}
