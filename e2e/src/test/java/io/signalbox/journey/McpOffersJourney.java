package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.boot.OptionalPrograms;
import io.signalbox.journey.RecordingService.Said;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that MCP clients are offered only usable items, under names that models accept. */
class McpOffersJourney {
  /** A server whose tools are called as servers like to, and say their own names. */
  private static final String ODD =
      """
      import sys, json
      names = ['fine', 'dir/list', 'two words', 'get-prompt', 'x' * 90]
      for line in sys.stdin:
          m = json.loads(line)
          r = {'initialize': {'protocolVersion': '2025-11-25', 'capabilities': {'tools': {}}, 'serverInfo': {'name': 's', 'version': '1'}},
               'tools/list': {'tools': [{'name': n, 'inputSchema': {'type': 'object'}} for n in names]}}.get(m['method'], {})
          if m['method'] == 'tools/call' and m['params']['arguments'].get('title'): r = {'isError': True, 'content': [{'type': 'text', 'text': 'the title is too long'}]}
          elif m['method'] == 'tools/call': r = {'content': [{'type': 'text', 'text': m['params']['name']}]}
          if 'id' in m: print(json.dumps({'jsonrpc': '2.0', 'id': m['id'], 'result': r}), flush=True)
      """;

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          "signalbox.agents.tools.mcp { stdio.enabled = true, health-check-interval = 1s }");

  private static RecordingService outside;

  private final Client admin = GATEWAY.client();

  @BeforeAll
  static void serve() throws Exception {
    outside = RecordingService.open();
    for (String name : List.of("shop.weather", "shop_weather", "shop.pay")) {
      outside.on("/" + name, _ -> Said.json(200, "{\"said\": \"" + name + "\"}"));
      tool(name, "");
    }
  }

  @AfterAll
  static void leave() {
    outside.close();
  }

  private static void tool(String name, String more) throws Exception {
    GATEWAY
        .client()
        .put(
            "/v1/tools/" + name,
            "{kind: http, description: d, risk: write, config: {method: post, url: '%s/%s'} %s}"
                .formatted(outside.url(), name, more))
        .expect(201);
  }

  private static String text(JsonNode result) {
    return result.at("/content/0/text").asText();
  }

  @Test
  void everyToolCanBeCalledByANameThatModelsAccept() throws Exception {
    OptionalPrograms.require("python3");
    ObjectNode odd = Json.object().put("transport", "stdio").put("command", "python3");
    odd.putArray("args").add("-c").add(ODD);
    admin.put("/v1/mcp-servers/odd", odd.toString()).expect(200);
    McpClient client = McpClient.open(admin);
    List<String> names =
        Eventually.get(
            "the server's tools are there",
            () -> client.names("tools/list", "tools", "name"),
            it -> it.contains("odd_fine"));
    assertThat(names).allMatch(it -> it.matches("[A-Za-z0-9_-]{1,64}")).doesNotHaveDuplicates();
    List<String> said = new ArrayList<>();
    for (String name : names) {
      said.add(text(client.call(name, "{}")));
    }
    assertThat(said)
        .contains("fine", "dir/list", "two words", "get-prompt", "x".repeat(90))
        .contains("{\"said\":\"shop.weather\"}", "{\"said\":\"shop_weather\"}");
    assertThat(names).contains("shop_weather", "odd_fine", "shop_pay");
    assertThat(text(client.call("shop.weather", "{}"))).contains("shop.weather");
  }

  @Test
  void aServersErrorMessageReachesTheCaller() throws Exception {
    OptionalPrograms.require("python3");
    ObjectNode odd = Json.object().put("transport", "stdio").put("command", "python3");
    odd.putArray("args").add("-c").add(ODD);
    admin.put("/v1/mcp-servers/notes", odd.toString()).expect(200);
    McpClient client = McpClient.open(admin);
    Eventually.get(
        "the server's tools are there",
        () -> client.names("tools/list", "tools", "name"),
        it -> it.contains("notes_fine"));
    JsonNode no = client.call("notes_fine", "{title: aaaa}");
    assertThat(no.path("isError").asBoolean()).as(no.toString()).isTrue();
    assertThat(text(no)).contains("the title is too long");
    admin
        .put(
            "/v1/agents/writer",
            "{role: writer, instructions: Write., model: scripted/writer, tools: [notes.fine],"
                + " script: [{tool: notes.fine, arguments: {title: aaaa}}, {reply: done}]}")
        .expect(201);
    JsonNode answer =
        admin
            .post("/v1/agents/writer/sessions/s1/messages", "{content: 'Write.'}")
            .expect(200)
            .json();
    List<JsonNode> history = admin.history(answer.path("run").asText());
    assertThat(history.toString()).contains("the title is too long");
    assertThat(history.stream().map(it -> it.path("type").asText())).contains("tool.unknown");
  }

  @Test
  void aToolThatIsLeftOutSaysWhy() throws Exception {
    tool("kitchen.fine", "");
    OptionalPrograms.require("python3");
    ObjectNode odd = Json.object().put("transport", "stdio").put("command", "python3");
    odd.putArray("args").add("-c").add(ODD);
    admin.put("/v1/mcp-servers/kitchen", odd.toString()).expect(200);
    JsonNode seen =
        Eventually.get(
            "the server is up",
            () -> admin.get("/v1/mcp-servers/kitchen").expect(200).json(),
            it -> it.path("health").asText().equals("up"));
    assertThat(seen.path("leftOut").path("fine").asText())
        .as(seen.toString())
        .contains("kitchen.fine");
    assertThat(seen.path("leftOut")).hasSize(1);
  }

  @Test
  void aToolThatAPolicyAlwaysDeniesIsNotListed() throws Exception {
    tool("shop.rob", "");
    tool("shop.lend", "");
    McpClient client = McpClient.open(admin);
    assertThat(client.names("tools/list", "tools", "name")).contains("shop_rob");
    admin
        .put(
            "/v1/policies/honest",
            "{rules: [{effect: deny, tools: [shop.rob]},"
                + " {effect: deny, tools: [shop.lend], when: 'arguments.sum > 5'}]}")
        .expect(201);
    Eventually.get(
        "it is not offered",
        () -> client.names("tools/list", "tools", "name"),
        it -> !it.contains("shop_rob") && it.contains("shop_lend"));
  }

  @Test
  void aBatchIsAnsweredWhereTheRevisionHasThem() throws Exception {
    String batch =
        "[{jsonrpc: '2.0', id: 1, method: ping}, {jsonrpc: '2.0', method: notifications/progress,"
            + " params: {}}, {jsonrpc: '2.0', id: 2, method: tools/call, params: {name: shop_pay,"
            + " arguments: {}}}]";
    String accept = "application/json, text/event-stream";
    McpClient old = McpClient.open(admin, "2025-03-26", "{}");
    Client.Reply reply =
        admin.post("/mcp", batch, "Mcp-Session-Id", old.session(), "Accept", accept).expect(200);
    assertThat(McpClient.messages(reply).stream().map(it -> it.path("id").asInt()))
        .containsExactlyInAnyOrder(1, 2);
    assertThat(reply.response().body()).contains("shop.pay");
    admin
        .post("/mcp", batch, "Mcp-Session-Id", McpClient.open(admin).session(), "Accept", accept)
        .expect(400);
  }
}
