package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.journey.RecordingService.Said;
import io.signalbox.protocol.Json;
import java.time.Duration;
import java.util.Base64;
import java.util.Iterator;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Sends a chat's news, and values just below the documented size limits, between two nodes. */
@Tag("long")
class SizeLimitsNodesJourney {
  private static final int MIB = 1024 * 1024;
  private static final StubOpenAiModel MODEL = StubOpenAiModel.open();
  private static final RecordingService SERVICE = MODEL.outside();

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(LiveGateway.masterKey() + MODEL.settings()).on(LiveNodes.Layout.SPLIT);

  private final Client client = GATEWAY.client();

  @AfterAll
  static void stop() {
    SERVICE.close();
  }

  /** Returns random Base64 that leaves 4 KiB of the limit for the document around it. */
  static String near(int limit) {
    byte[] bytes = new byte[(limit - 4096) / 4 * 3];
    new Random(limit).nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  /** Returns the document as JSON, with the value in place of VALUE. YAML has smaller limits. */
  static String json(String yaml, String value) throws Exception {
    return Client.yaml(yaml).toString().replace("VALUE", value);
  }

  private JsonNode send(String method, String path, String yaml, String value) throws Exception {
    String type = path.equals("/v1/events") ? "application/cloudevents+json" : "application/json";
    Client.Reply reply = client.send(method, path, json(yaml, value), "Content-Type", type);
    assertThat(reply.status()).as("%.900s", reply.response().body()).isBetween(200, 202);
    return reply.json();
  }

  private String start(String workflow, String value) throws Exception {
    String order =
        "{workflow: {namespace: journey, name: %s}, input: {text: VALUE}}".formatted(workflow);
    return send("POST", "/v1/runs", order, value).path("id").asText();
  }

  private static void assertHolds(Object document, String value) {
    assertThat(document.toString().contains(value)).as("%.900s", document).isTrue();
  }

  private void defineTool(String name, String result) throws Exception {
    SERVICE.on("/" + name, _ -> Said.json(200, json("{text: VALUE}", result)));
    String tool =
        "{kind: http, description: d, risk: read, timeout: PT2M, parameters: {type: object}, config: {method: post, url: 'VALUE'}}";
    send("PUT", "/v1/tools/" + name, tool, SERVICE.url() + "/" + name);
  }

  @Test
  void aRunTakesAFullBodyAndReturnsAFullExpressionResult() throws Exception {
    client.deploy("cut", "do: [{cut: {set: {text: '${ .text[:4190000] }'}}}]");
    String value = near(16 * MIB);
    JsonNode run = client.completed(start("cut", value));
    assertHolds(run.path("input"), value);
    assertHolds(
        client.get(run.at("/output/text/$large").asText()).expect(200).json(),
        value.substring(0, 4_190_000));
  }

  @Test
  void anEventOfAFullBodyReachesItsRun() throws Exception {
    client.deploy("hear", "do: [{hear: {listen: {to: {one: {with: {type: large}}}}}}]");
    String run = client.start("hear", "");
    client.waiting(run, "event");
    String value = near(16 * MIB);
    send(
        "POST",
        "/v1/events",
        "{specversion: '1.0', id: e, source: /j, type: large, data: {text: VALUE}}",
        value);
    assertHolds(client.completed(run).path("output"), value);
  }

  @Test
  void aFullDefinitionShowsItsTextInAnApprovalAndInAnError() throws Exception {
    String value = near(MIB);
    client.deploy(
        "ask",
        "do: [{ask: {call: approval, with: {title: t, approvers: ['role:officer'], details: {text: '%s'}}}}]"
            .formatted(value));
    String approval =
        client.waiting(client.start("ask", ""), "approval").at("/waitingFor/0/id").asText();
    assertHolds(client.get("/v1/approvals/" + approval).expect(200).json(), value);

    client.deploy(
        "fail",
        "do: [{fail: {raise: {error: {type: 'https://example.com/e', status: 400, detail: '%s'}}}}]"
            .formatted(value));
    assertHolds(client.ended(client.start("fail", "")).path("error"), value.substring(0, 500));
  }

  @Test
  void aToolTakesFullArgumentsAndReturnsAFullResponseAtEveryEntrance() throws Exception {
    // An expression passes the arguments on, so the limit of its result applies.
    String arguments = near(4 * MIB);
    String result = near(8 * MIB);
    defineTool("wide", result);
    String params = "{name: wide, arguments: {text: VALUE}}";
    String session = McpClient.open(client).session();
    // The session is on one of the nodes, so one of these calls crosses to it.
    for (Client node : GATEWAY.clients()) {
      assertHolds(
          new McpClient(node, session)
              .ask("tools/call", Json.MAPPER.readTree(json(params, arguments))),
          result);
    }
    assertHolds(
        send("POST", "/v1/tools/wide/call", "{arguments: {text: VALUE}}", arguments), result);
    String call =
        json("{jsonrpc: '2.0', id: 1, method: tools/call, params: " + params + "}", arguments);
    assertHolds(
        client
            .send("POST", "/jobs/wide/mcp", call, "Content-Type", "application/json")
            .response()
            .body(),
        result);
    assertThat(SERVICE.received("/wide").size()).isEqualTo(4);
    SERVICE.received("/wide").forEach(it -> assertHolds(it.body(), arguments));
  }

  @Test
  void aFullMessageOfAnMcpServerReachesTheClient() throws Exception {
    String value = near(8 * MIB);
    String content = json("[{type: text, text: VALUE}]", value);
    SERVICE.on(
        "/server",
        it -> {
          Said plain = McpClient.answerAsServer(it.body(), "{type: object}");
          return Said.json(plain.status(), plain.body().replace("[]", content));
        });
    McpClient.federate(
        client, "far", "{transport: http, url: '%s/server'}".formatted(SERVICE.url()));
    String session = McpClient.open(client).session();
    for (Client node : GATEWAY.clients()) {
      assertHolds(new McpClient(node, session).call("far.pay", "{}"), value);
    }
  }

  @Test
  void aJobsModelCallTakesAFullBodyAndALongReply() throws Exception {
    String prompt = near(16 * MIB);
    String reply = near(12 * MIB);
    SERVICE.on(
        "/chat", _ -> Said.json(200, StubOpenAiModel.says("VALUE").body().replace("VALUE", reply)));
    assertHolds(
        send(
            "POST",
            "/jobs/long/v1/chat/completions",
            "{model: openai/m, messages: [{role: user, content: VALUE}]}",
            prompt),
        reply);
    assertHolds(MODEL.lastPrompt(), prompt);
  }

  @Test
  void anAgentTakesLargeToolDefinitionsAFullAttachmentAndAFullToolResponse() throws Exception {
    defineTool("kit.read", near(8 * MIB));
    String description = near(16 * 1024);
    for (int i = 0; i < 24; i++) {
      send(
          "PUT",
          "/v1/tools/kit.t" + i,
          "{kind: http, description: d, risk: read, parameters: {type: object, properties: {a: {type: string, description: VALUE}}}, config: {method: post, url: '%s'}}"
              .formatted(SERVICE.url()),
          description);
    }
    client.put("/v1/agents/reader", "{model: openai/m, tools: ['kit.*']}").expect(201);
    String reply = near(MIB);
    SERVICE.on(
        "/chat",
        it ->
            it.body().contains("tool_call_id")
                ? StubOpenAiModel.says(reply)
                : StubOpenAiModel.calls("kit.read", "{}"));
    String file = near(16 * MIB);
    String session = "/v1/agents/reader/sessions/s";
    assertHolds(
        send(
            "POST",
            session + "/messages",
            "{content: Read, attachments: [{name: a.png, mediaType: image/png, data: VALUE}]}",
            file),
        reply);
    assertHolds(MODEL.lastPrompt(), file);
    assertThat(SERVICE.received("/kit.read")).hasSize(1);
    for (Client node : GATEWAY.clients()) {
      node.get(session).expect(200);
    }
  }

  /** A reader that is told nothing asks again after five seconds, so it would need a minute. */
  @Test
  void aChatThatIsOpenOnAnotherNodeIsToldOfEachReply() throws Exception {
    client.put("/v1/agents/talker", "{model: openai/m}").expect(201);
    String session = "/v1/agents/talker/sessions/s";
    SERVICE.on("/chat", _ -> StubOpenAiModel.says("Hello"));
    client.post(session + "/messages", "{content: Hi}").expect(200);
    Client withoutSessions = GATEWAY.clients().getFirst();
    try (var events = withoutSessions.lines("GET", session + "/events", "{}")) {
      Iterator<String> replies = events.filter(it -> it.contains("\"type\":\"reply\"")).iterator();
      assertTimeoutPreemptively(
          Duration.ofSeconds(30),
          () -> {
            assertThat(replies.next()).contains("Hello");
            for (int turn = 0; turn < 12; turn++) {
              String reply = "Answer " + turn;
              SERVICE.on("/chat", _ -> StubOpenAiModel.says(reply));
              client.post(session + "/messages", "{content: More}").expect(200);
              assertThat(replies.next()).contains(reply);
            }
          });
    }
  }

  @Test
  void aFullSecretReachesTheNodeThatCalls() throws Exception {
    String value = near(64 * 1024);
    send("PUT", "/v1/secrets/long", "{value: VALUE}", value);
    SERVICE.on("/secret", _ -> Said.json(200, "{}"));
    client.deploy(
        "secret",
        "use: {secrets: [long]}\ndo: [{send: {call: http, with: {method: post, endpoint: '%s/secret', body: {key: '${ $secrets.long }'}}}}]"
            .formatted(SERVICE.url()));
    client.completed(client.start("secret", ""));
    assertHolds(SERVICE.received("/secret").getFirst().body(), value);
  }

  @Test
  void theDeepestArgumentsTravel() throws Exception {
    String nested = "[".repeat(495) + "]".repeat(495);
    String call = "{\"arguments\":{\"deep\":" + nested + "}}";
    assertHolds(
        client
            .send("POST", "/v1/tools/echo/call", call, "Content-Type", "application/json")
            .expect(200)
            .json(),
        nested);
  }
}
