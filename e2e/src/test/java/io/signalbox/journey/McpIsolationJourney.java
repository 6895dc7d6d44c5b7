package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.journey.RecordingService.Said;
import io.signalbox.protocol.Json;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that an account, an address and a session reach nothing that belongs to another. */
@Tag("long")
@Timeout(180)
class McpIsolationJourney {
  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway(LiveGateway.masterKey());
  private static final String URL_MODE = "{\"elicitation\": {\"url\": {}}}";
  private static final Set<String> CLOSED = ConcurrentHashMap.newKeySet();
  private static RecordingService outside;

  private final Client admin = GATEWAY.client();

  @BeforeAll
  static void serve() throws Exception {
    outside = RecordingService.open().on("/mcp", McpIsolationJourney::answer);
    Client admin = GATEWAY.client();
    String server = "{transport: http, url: '" + outside.url() + "/mcp', %s}";
    String personal = server.formatted("authentication: {user: {method: token}}");
    admin.put("/v1/mcp-servers/drive", personal).expect(200);
    connect(admin.keyFor("user:boss", "admin"), "boss");
    McpClient.federate(admin, "drive", personal);
    admin.put("/v1/secrets/common", "value: token-of-everybody").expect(201);
    McpClient.federate(
        admin, "common", server.formatted("authentication: {bearer: {use: common}}"));
  }

  @AfterAll
  static void stop() {
    outside.close();
  }

  /** Each account has one file, and the tool returns the ID of its session. */
  private static Said answer(RecordingService.Received received) throws Exception {
    String account = received.header("Authorization").orElse("").replace("Bearer token-of-", "");
    String session = received.header("Mcp-Session-Id").orElse(UUID.randomUUID().toString());
    JsonNode request = Json.MAPPER.readTree(received.body());
    if (received.method().equals("DELETE")) {
      CLOSED.add(session);
    }
    if (account.isEmpty() || !request.has("id")) {
      return Said.json(account.isEmpty() ? 401 : 202, "");
    }
    String result =
        switch (request.path("method").asText()) {
          case "initialize" -> "capabilities: {tools: {}, resources: {}, prompts: {}}";
          case "tools/list" -> "tools: [{name: session}]";
          case "tools/call" -> "content: [{type: text, text: '%s'}]".formatted(session);
          case "prompts/list" -> "prompts: [{name: greet}]";
          case "prompts/get" -> "description: for %s, messages: []".formatted(account);
          case "resources/list" ->
              "resources: [{uri: 'file:///%s', name: file}]".formatted(account);
          case "resources/read" ->
              "contents: [{uri: 'file:///a', text: for %s}]".formatted(account);
          default -> "";
        };
    JsonNode body =
        Client.yaml("{jsonrpc: '2.0', id: %s, result: {%s}}".formatted(request.get("id"), result));
    return Said.json(200, body.toString()).with(Map.of("Mcp-Session-Id", session));
  }

  private static void connect(Client person, String account) throws Exception {
    person.put("/v1/me/connections/drive", "token: token-of-" + account).expect(200);
  }

  private static String sessionAt(String server, Client person) throws Exception {
    return Eventually.get(
            "the call is sent",
            () -> McpStatelessJourney.callTool(person, server + ".session", "{}", "{}"),
            it -> !it.has("isError"))
        .at("/content/0/text")
        .asText();
  }

  @Test
  void eachPersonSeesOnlyTheResourcesOfTheOwnAccount() throws Exception {
    Client ann = admin.keyFor("user:ann", "member");
    McpClient client = McpClient.open(ann);
    assertThat(client.names("resources/list", "resources", "uri"))
        .containsExactly("common+file:///everybody");
    connect(ann, "ann");
    assertThat(client.names("resources/list", "resources", "uri"))
        .containsExactly("common+file:///everybody", "drive+file:///ann");
    assertThat(admin.get("/v1/mcp-servers/drive").expect(200).json().toString())
        .doesNotContain("file:///boss", "token-of-boss");
  }

  @ParameterizedTest
  @CsvSource({"bea, resources/read, uri, drive+file:///a", "cem, prompts/get, name, drive.greet"})
  void aStatelessReadContinuesAfterTheConsent(String name, String method, String field, String item)
      throws Exception {
    Client person = admin.keyFor("user:" + name, "member");
    ObjectNode params = Json.object().put(field, item);
    Callable<JsonNode> read =
        () ->
            McpClient.messages(
                    McpStatelessJourney.send(person, method, params, URL_MODE, "Mcp-Name", item))
                .getLast();
    params.put("requestState", "invented").putObject("inputResponses");
    assertThat(read.call().at("/error/message").asText()).contains("requestState is unknown");
    params.remove(List.of("requestState", "inputResponses"));

    String run = read.call().at("/result/requestState").asText();
    connect(person, name);
    params
        .put("requestState", run)
        .putObject("inputResponses")
        .putObject(run + "-connection")
        .put("action", "accept");

    assertThat(read.call().toString()).contains("for " + name);
    person.completed(run);
    assertThat(outside.received("/mcp")).filteredOn(it -> it.body().contains(method)).hasSize(1);
  }

  @Test
  void aSessionEndsWithItsConnectionOrItsPrincipal() throws Exception {
    Client dan = admin.keyFor("user:dan", "member");
    connect(dan, "dan");
    String personal = sessionAt("drive", dan);
    String common = sessionAt("common", dan);

    dan.send("DELETE", "/v1/me/connections/drive", "").expect(204);
    Eventually.get("the account's session ends", () -> CLOSED, it -> it.contains(personal));
    assertThat(sessionAt("common", dan)).isEqualTo(common);
    admin.send("DELETE", "/v1/people/user:dan", "");
    Eventually.get("the principal's session ends", () -> CLOSED, it -> it.contains(common));
  }

  @Test
  void anAddressReachesOnlyItsOwnTasksAndSessions() throws Exception {
    McpClient wide = McpClient.open(admin);
    McpClient narrow = McpClient.open(admin, "/mcp/common", "2025-11-25", "{}");
    String other = wide.ask("tools/call", "{name: echo, task: {}}").findPath("taskId").asText();
    String own =
        wide.ask("tools/call", "{name: common.session, task: {}}").findPath("taskId").asText();
    Eventually.get(
        "both are listed",
        () -> wide.names("tasks/list", "tasks", "taskId"),
        it -> it.containsAll(List.of(other, own)));

    assertThat(narrow.names("tasks/list", "tasks", "taskId")).containsExactly(own);
    assertThat(narrow.ask("tasks/result", "taskId: " + own).has("result")).isTrue();
    for (String method : List.of("tasks/get", "tasks/result", "tasks/cancel")) {
      assertThat(narrow.ask(method, "taskId: " + other).toString()).contains("There is no task");
    }
    admin.send("DELETE", "/mcp/common", "", "Mcp-Session-Id", wide.session()).expect(404);
  }

  @Test
  void aRunCannotBeNamedAfterASession() throws Exception {
    admin.deploy("plain", "do: [{one: {set: {a: 1}}}]");
    String start =
        "{workflow: {namespace: journey, name: plain}, id: %s.999}"
            .formatted(McpClient.open(admin).session());
    assertThat(admin.post("/v1/runs", start).expect(422).json().toString()).contains("is reserved");
  }

  @Test
  void aSharedServerGetsOneSessionForItsChecksAndItsCalls() throws Exception {
    try (RecordingService single =
        RecordingService.open().on("/mcp", McpIsolationJourney::answer)) {
      McpClient.federate(
          admin,
          "single",
          "{transport: http, url: '%s/mcp', session: shared, authentication: {bearer: {use: common}}}"
              .formatted(single.url()));
      sessionAt("single", admin);
      assertThat(single.received("/mcp"))
          .filteredOn(it -> it.body().contains("clientInfo"))
          .hasSize(1);
    } finally {
      admin.send("DELETE", "/v1/mcp-servers/single", "").expect(204);
    }
  }
}
