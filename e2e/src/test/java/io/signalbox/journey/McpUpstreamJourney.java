package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.testing.TestTime;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests who owns a session at a server, and that the server's messages reach clients whole. */
@Tag("long")
@Timeout(300)
class McpUpstreamJourney {
  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          "signalbox.agents.tools.mcp { stdio.enabled = true, stdio.memory = 0, connect-timeout = 60s }");

  private static final String OPENS_URLS = "{\"elicitation\": {\"url\": {}}}";

  private static NodeJsRunner.Server server;
  private static Client ada;
  private static Client bob;

  private final Client admin = GATEWAY.client();

  @BeforeAll
  static void start() throws Exception {
    server = NodeJsRunner.serve(Map.of(), "stateful.mjs");
    ada = GATEWAY.client().keyFor("user:ada", "admin");
    bob = GATEWAY.client().keyFor("user:bob", "admin");
    federate("desk", "mcp", "tools: {guarded: {risk: destructive, approvers: ['user:bob']}}");
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      server.close();
    }
  }

  private static void federate(String name, String path, String more) throws Exception {
    McpClient.federate(
        GATEWAY.client(),
        name,
        "{transport: http, url: 'http://127.0.0.1:%d/%s', %s}"
            .formatted(server.port(), path, more));
  }

  private static String text(JsonNode result) {
    assertThat(result.path("isError").asBoolean()).as(result.toString()).isFalse();
    return result.at("/content/0/text").textValue();
  }

  private static JsonNode stateless(Client as, String tool) throws Exception {
    return McpStatelessJourney.callTool(as, tool, "{}", "{\"sampling\": {}}");
  }

  private void awaitClosed(String session) throws Exception {
    Eventually.get(
        "the session is closed",
        () -> text(stateless(admin, "desk.sessions")),
        it -> !it.contains(session));
  }

  @Test
  void aStatelessCallerKeepsItsOwnSessionEvenAcrossAnApproval() throws Exception {
    String own = text(stateless(ada, "desk.session"));
    assertThat(text(stateless(bob, "desk.session"))).isNotEqualTo(own);
    assertThat(text(stateless(ada, "desk.session"))).isEqualTo(own);

    String run = stateless(ada, "desk.guarded").findPath("taskId").asText();
    String approval = ada.waiting(run, "approval").findPath("waitingFor").at("/0/id").asText();
    ada.send("DELETE", "/mcp", "", "Mcp-Session-Id", run.substring(0, run.indexOf('.')));
    bob.post("/v1/approvals/" + approval + "/decisions", "{decision: approve}").expect(200);
    assertThat(text(ada.completed(run).path("output"))).isEqualTo(own);
  }

  @Test
  void aClientsSessionAtTheServerEndsWithIt() throws Exception {
    McpClient leaving = McpClient.open(ada);
    McpClient staying = McpClient.open(ada);
    String first = text(leaving.call("desk.session", "{}"));
    String second = text(staying.call("desk.session", "{}"));
    assertThat(text(stateless(admin, "desk.sessions"))).contains(first, second);
    ada.send("DELETE", "/mcp", "", "Mcp-Session-Id", leaving.session());
    awaitClosed(first);
    assertThat(text(staying.call("desk.session", "{}"))).isEqualTo(second);
  }

  @Test
  void aServerCanHaveOneSessionPerRunOrOneForEverybody() throws Exception {
    federate("common", "mcp", "session: shared");
    assertThat(text(stateless(ada, "common.session")))
        .isEqualTo(text(stateless(bob, "common.session")));

    federate("fresh", "mcp", "session: run");
    admin.deploy(
        "twice",
        """
        do:
          - first: {call: tool, with: {tool: fresh.session, arguments: {}}, export: {as: '${ . }'}}
          - second: {call: tool, with: {tool: fresh.session, arguments: {}}, output: {as: '${ [., $context] }'}}
        """);
    JsonNode results = admin.completed(admin.start("twice", "")).path("output");
    assertThat(text(results.path(0))).isEqualTo(text(results.path(1)));
    awaitClosed(text(results.path(0)));
  }

  @Test
  void aLostReadCanBeRepeatedInTheSameSession() throws Exception {
    String own = text(stateless(ada, "desk.session"));
    assertThat(stateless(ada, "desk.lookup").toString()).contains("was lost");
    assertThat(text(stateless(ada, "desk.lookup"))).isEqualTo(own);

    federate("trusted", "mcp", "trustAnnotations: true");
    assertThat(text(stateless(ada, "trusted.lookup"))).isNotEmpty();
  }

  @Test
  void anErrorResultKeepsItsPartsButMeetsTheGuardrails() throws Exception {
    JsonNode whole = stateless(ada, "desk.fail");
    assertThat(whole.path("isError").asBoolean()).isTrue();
    assertThat(whole.at("/content/0/text").asText()).hasSize(9000);
    assertThat(whole.at("/content/1/data").asText()).hasSize(400_000);
    assertThat(whole.at("/structuredContent/owner").asText()).isEqualTo("ada@example.com");
    assertThat(whole.path("_meta").toString()).contains("step", "io.signalbox/code");

    admin
        .put(
            "/v1/guardrails/privacy",
            "{tools: [desk.fail], checks: [{detector: personal, 'on': [result], action: redact}]}")
        .expect(201);
    JsonNode tooLargeToScan =
        Eventually.get(
            "the guardrail applies",
            () -> stateless(ada, "desk.fail"),
            it -> !it.has("structuredContent"));
    assertThat(tooLargeToScan.toString()).contains("too long", "were withheld");
    JsonNode small = McpStatelessJourney.callTool(ada, "desk.fail", "{pixels: 1}", "{}");
    assertThat(small.at("/structuredContent/owner").asText()).isNotEmpty().doesNotContain("ada@");
  }

  @Test
  void aRequestToOpenAUrlReachesEachClientInItsOwnForm() throws Exception {
    String url = "https://example.com/connect";
    JsonNode error =
        McpClient.open(ada, "2025-11-25", OPENS_URLS)
            .ask("tools/call", "{name: desk.connect}")
            .path("error");
    assertThat(error.path("code").asInt()).isEqualTo(-32042);
    assertThat(error.at("/data/elicitations/0/url").asText()).isEqualTo(url);
    assertThat(
            McpStatelessJourney.callTool(ada, "desk.connect", "{}", OPENS_URLS)
                .path("inputRequests")
                .toString())
        .contains(url);
    assertThat(stateless(ada, "desk.connect").at("/content/0/text").asText()).contains(url);
  }

  @Test
  void metadataAndLinksPassOverTheOldTransportToo() throws Exception {
    federate("old", "sse", "");
    McpClient client = McpClient.open(ada);
    JsonNode echoed =
        client.ask(
            "tools/call", "{name: old.meta, _meta: {traceparent: mine, io.signalbox/user: bob}}");
    assertThat(text(echoed.path("result")))
        .contains("\"traceparent\":\"mine\"")
        .doesNotContain("bob");
    assertThat(client.call("old.links", "{}").findValuesAsText("uri"))
        .containsExactly("old+note://1", "ui://old+page/1", "https://example.com/");
    assertThat(client.ask("resources/read", "{uri: 'old+note://1'}").toString())
        .contains("at note://1");
    assertThat(client.ask("resources/read", "{uri: 'ui://old+page/1'}").toString())
        .contains("at ui://page/1");
  }

  @Test
  void metadataIsRecordedAndDoesNotBypassAnApprovalAGuardrailOrAWorkflow() throws Exception {
    String trace = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
    String call = "{name: %s, _meta: {force: always, traceparent: " + trace + "}}";
    admin
        .put(
            "/v1/guardrails/outgoing",
            "{tools: [scanned.meta], checks: [{detector: personal, 'on': [arguments], action: redact}]}")
        .expect(201);
    admin.deploy("relay", "do: [{use: {call: tool, with: {tool: desk.meta, arguments: {}}}}]");
    federate("scanned", "mcp", "");
    federate("approved", "mcp", "tools: {meta: {risk: destructive, approvers: ['role:admin']}}");
    McpClient client = McpClient.open(admin, "2025-11-25", "{\"elicitation\": {}}");
    JsonNode sent =
        Client.yaml(text(client.ask("tools/call", call.formatted("desk.meta")).path("result")));
    assertThat(sent.path("force").asText()).isEqualTo("always");
    assertThat(sent.path("io.signalbox/idempotencyKey").asText())
        .isEqualTo(sent.path("progressToken").asText() + "-2");
    assertThat(
            admin.completed(sent.path("progressToken").asText()).at("/input/meta/force").asText())
        .isEqualTo("always");

    JsonNode approve = Client.yaml("{action: accept, content: {decision: approve}}");
    for (String tool : List.of("scanned.meta", "approved.meta", "workflow.journey.relay")) {
      assertThat(
              text(
                  client.converse("tools/call", call.formatted(tool), _ -> approve).path("result")))
          .as(tool)
          .contains(trace)
          .doesNotContain("always");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"mcp", "stateless"})
  void anUpdateNamesTheResourceAsItWasSubscribed(String path) throws Exception {
    federate(path, path, "");
    McpClient client = McpClient.open(ada);
    try (HttpClient http = HttpClient.newHttpClient();
        var lines = client.listen(http)) {
      assertThat(client.ask("resources/subscribe", "{uri: '" + path + "+note://1'}").has("result"))
          .isTrue();
      assertThat(lines.filter(it -> it.contains("resources/updated")).findFirst().orElseThrow())
          .contains(path + "+note://1");
    }
  }

  @Test
  void twoUsersOfPlaywrightEachKeepTheirOwnPage(@TempDir Path output) throws Exception {
    Optional<Path> browser =
        Stream.of("chromium-headless-shell", "chromium")
            .flatMap(
                name ->
                    Stream.of(System.getenv("PATH").split(":", -1)).map(it -> Path.of(it, name)))
            .filter(Files::isExecutable)
            .findFirst();
    assumeTrue(browser.isPresent(), "Chromium is not installed.");
    McpClient.federate(
        admin,
        "web",
        """
        transport: stdio
        command: '%s'
        args: ['%s', --isolated, --headless, --executable-path, '%s', --output-dir, '%s', %s]
        timeout: PT2M
        """
            .formatted(
                NodeJsRunner.program(),
                NodeJsRunner.of("@playwright/mcp/cli.js"),
                browser.orElseThrow(),
                output,
                System.getProperty("user.name").equals("root") ? "--no-sandbox" : ""));
    CyclicBarrier bothNavigated = new CyclicBarrier(2);
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var adas = threads.submit(() -> browse(ada, "Invoices", bothNavigated));
      var bobs = threads.submit(() -> browse(bob, "Holidays", bothNavigated));
      assertThat(adas.get()).contains("heading \"Invoices\"").doesNotContain("Holidays");
      assertThat(bobs.get()).contains("heading \"Holidays\"").doesNotContain("Invoices");
    }
  }

  private static String browse(Client user, String title, CyclicBarrier bothNavigated)
      throws Exception {
    text(
        McpStatelessJourney.callTool(
            user, "web.browser_navigate", "{url: 'data:text/html,<h1>" + title + "</h1>'}", "{}"));
    bothNavigated.await(TestTime.scale(2), TimeUnit.MINUTES);
    return text(McpStatelessJourney.callTool(user, "web.browser_snapshot", "{}", "{}"));
  }
}
