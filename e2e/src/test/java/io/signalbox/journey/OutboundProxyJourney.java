package io.signalbox.journey;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.signalbox.boot.OptionalPrograms;
import io.signalbox.boot.TestDatabase;
import io.signalbox.journey.CompanyNetwork.Situation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Crosses each kind of outbound call with each situation of a {@link CompanyNetwork}. */
@Tag("long")
@SuppressWarnings("NullAway.Init") // JUnit sets the fields.
class OutboundProxyJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();
  @TempDir static Path data;

  private static final Duration TIMEOUT = Duration.ofSeconds(40);
  private static final String WAITS = "\"kind\":\"outcome\"";
  private static final String COMPLETED = "\"status\":\"completed\"";

  private static CompanyNetwork network;
  private static ServerProcess gateway;
  private static Process connector;
  private static Client admin;

  enum Kind {
    HTTP_TOOL,
    HTTP_CALL,
    OPENAPI,
    MCP,
    A2A,
    MODEL,
    TOKEN,
    GUARDRAIL,
    NOTIFICATION,
    VENDOR,
    ISSUER,
    COMMAND,
    CONNECTOR;

    boolean isWrite() {
      return List.of(HTTP_TOOL, HTTP_CALL, OPENAPI, MCP, A2A).contains(this);
    }

    boolean takesCertificate() {
      return !List.of(VENDOR, ISSUER, COMMAND).contains(this);
    }
  }

  /** Returns what the user has been told so far. */
  private interface Report extends Callable<String> {}

  @BeforeAll
  static void start() throws Exception {
    List.of("curl", "openssl", "tinyproxy").forEach(OptionalPrograms::require);
    network = new CompanyNetwork(Files.createDirectory(data.resolve("network")));
    String issuers =
        Stream.of(Situation.values())
            .map(
                it ->
                    new Cell(Kind.ISSUER, it)
                        .fill("{issuer = \"URL\", tenant = default, audiences = [a]}"))
            .collect(joining(","));
    String settings =
        """
        signalbox.runtime { tokens { issuers = [%s], timeout = 10s }, notifications.poll-interval = 100ms }
        signalbox.connector { min-backoff = 300ms, max-backoff = 300ms }
        signalbox.agents.tools {
          slack { base-url = "https://vendor.corp.test", token = xoxb-test }
          mcp.stdio.enabled = true
          secrets.values { signing = a-signing-secret, client = \"""%s%s\""" }
        }
        """
            .formatted(
                issuers,
                Files.readString(network.file("client.pem")),
                Files.readString(network.file("client.key")));
    String config = Files.writeString(data.resolve("test.conf"), settings).toString();
    gateway =
        ServerProcess.start(
            data,
            network.environment(),
            "--port",
            "0",
            "--foreground",
            "--config",
            config,
            "--db-url",
            LiveGateway.address(DATABASE));
    connector =
        launch(
            "boot.connector.ConnectorMain",
            "connector.out",
            "--config=" + config,
            "--gateway=wss://connector.corp.test",
            "--tools=none",
            "--certificate=" + network.file("client.pem"),
            "--key=" + network.file("client.key"),
            "--authorities=" + network.file("authority.pem"));
    admin = gateway.ready();
  }

  @AfterAll
  static void stop() throws Exception {
    try (var _ = network;
        var _ = gateway) {
      if (connector != null) {
        connector.destroyForcibly().waitFor();
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void everyKindOfCallGetsTheSameVerdict(Situation situation) throws Exception {
    network.enter(Situation.PRIVATE_AUTHORITY);
    Map<Kind, Callable<Report>> calls = new EnumMap<>(Kind.class);
    for (Kind kind : Kind.values()) {
      calls.put(kind, new Cell(kind, situation).define());
    }
    network.enter(situation);
    List<Executable> verdicts = new ArrayList<>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      calls.forEach(
          (kind, call) ->
              verdicts.add(
                  threads.submit(() -> new Cell(kind, situation).verify(call.call()))::get));
    }
    assertAll(verdicts);
  }

  @Test
  void theProxyIsBlamedOnlyForItsOwnAnswers() throws Exception {
    network.enter(Situation.PRIVATE_AUTHORITY);
    admin.deploy("post", "do: [{a: {call: http, with: {method: post, endpoint: '${ .url }'}}}]");
    Map<String, String> causes =
        Map.of(
            "origin.corp.test/407",
            "the origin",
            "direct.corp.test",
            "does not resolve",
            "app.localhost",
            "does not resolve",
            "impostor.test",
            "certificate is not valid");
    for (var it : causes.entrySet()) {
      String run = admin.start("post", "input: {url: 'https://" + it.getKey() + "'}");
      assertThat(admin.ended(run).path("error").toString())
          .contains(it.getValue())
          .doesNotContain("the proxy");
    }
  }

  @Test
  void aRedirectedWriteWasSentAlthoughTheNextRequestWasNot() throws Exception {
    network.enter(Situation.PRIVATE_AUTHORITY);
    admin.deploy(
        "moved",
        "do: [{a: {call: http, with: {method: patch, redirect: true, endpoint: 'https://origin.corp.test/302'}}}]");
    admin.waiting(admin.start("moved", ""), "outcome");
  }

  @Test
  void anOpenConnectionServesOnlyItsOwnCertificate() throws Exception {
    network.enter(Situation.MUTUAL_TLS);
    String url = "https://" + CompanyNetwork.POOLED;
    for (String name : List.of("known", "anonymous")) {
      boolean isKnown = name.equals("known");
      String tls = isKnown ? "tls: {use: client}," : "";
      save("providers/" + name, "{%s kind: openai, baseUrl: '%s/v1'}".formatted(tls, url));
      save(
          "tools/" + name,
          "{kind: http, description: d, risk: read, config: {%s url: '%s'}}".formatted(tls, url));
      var chat =
          admin.post(
              "/v1/chat/completions",
              "{model: " + name + "/m, messages: [{role: user, content: hi}]}");
      var tool = admin.post("/v1/tools/" + name + "/call", "{arguments: {}}");
      assertThat(List.of(chat, tool)).allMatch(it -> (it.status() == 200) == isKnown);
      assertThat(network.arrivals(CompanyNetwork.POOLED)).hasSize(2);
    }
  }

  @Test
  void aCommandReachesItsLocalGatewayDirectly() throws Exception {
    network.enter(Situation.WRONG_LOGIN);
    Process command =
        launch("cli.Main", "local.out", "runs", "--url=" + admin.gateway(), "--data=" + data);
    assertThat(command.waitFor()).as(read("local.out")).isZero();
  }

  @Test
  void aStdioServerInheritsTheProxyAndTheAuthority() throws Exception {
    network.enter(Situation.PRIVATE_AUTHORITY);
    save(
        "mcp-servers/child",
        "{transport: stdio, command: curl, args: ['https://stdio.corp.test/']}");
    Eventually.get(
        "the child's request",
        TIMEOUT,
        () -> network.arrivals("stdio.corp.test"),
        it -> !it.isEmpty());
    admin.send("DELETE", "/v1/mcp-servers/child", "").expect(204);
  }

  /** One kind of call in one situation. It has its own names, so no circuit breaker is shared. */
  private record Cell(Kind kind, Situation situation) {
    String name() {
      boolean isFixed = kind == Kind.VENDOR || kind == Kind.CONNECTOR;
      return (kind + (isFixed ? "" : "-" + situation)).toLowerCase(Locale.ROOT).replace('_', '-');
    }

    String host() {
      return name() + ".corp.test";
    }

    String fill(String template) {
      return template
          .replace("NAME", name())
          .replace("URL", "https://" + host())
          .replace("TLS,", situation == Situation.MUTUAL_TLS ? "tls: {use: client}," : "")
          .replace("TIME", situation == Situation.SILENT_HANDSHAKE ? "PT3S" : "PT30S");
    }

    /** Defines the upstream while the network works, and returns the call. */
    Callable<Report> define() throws Exception {
      return switch (kind) {
        case HTTP_TOOL -> {
          put(
              "tools",
              "{kind: http, description: d, risk: write, timeout: TIME, config: {TLS, method: POST, url: 'URL/pay'}}");
          yield task("call: tool, with: {tool: NAME}");
        }
        case HTTP_CALL -> task("call: http, with: {method: post, endpoint: {TLS, uri: 'URL/pay'}}");
        case OPENAPI -> {
          put(
              "openapi-services",
              "{TLS, baseUrl: 'URL', operations: [pay], document: {openapi: 3.0.3, info: {title: t, version: '1'}, paths: {/pay: {post: {operationId: pay, responses: {'200': {description: d}}}}}}}");
          yield task("call: tool, with: {tool: NAME.pay}");
        }
        case MCP -> {
          McpClient.federate(
              admin, name(), fill("{TLS, transport: http, url: 'URL/mcp', timeout: TIME}"));
          Callable<Report> call = task("call: tool, with: {tool: NAME.pay}");
          // With an open session, the write itself meets the situation, and not the handshake.
          admin.completed(admin.start(name(), ""));
          yield call;
        }
        case A2A ->
            task(
                "call: a2a, with: {method: message/send, server: {TLS, uri: 'URL/a2a'}, parameters: {message: {parts: [{kind: text, text: pay}]}}}");
        case MODEL -> {
          put("providers", "{TLS, kind: openai, baseUrl: 'URL/v1'}");
          yield () ->
              admin
                      .post(
                          "/v1/chat/completions",
                          fill("{model: NAME/m, messages: [{role: user, content: hi}]}"))
                      .response()
                  ::body;
        }
        case TOKEN ->
            task(
                "call: http, with: {method: post, endpoint: {TLS, uri: 'https://api.corp.test/pay', authentication: {oauth2: {authority: 'URL', grant: client_credentials, client: {id: a, secret: '${ $secrets.signing }'}}}}}");
        case GUARDRAIL -> {
          put(
              "tools",
              "{kind: http, description: d, risk: read, config: {url: 'https://api.corp.test'}}");
          put(
              "guardrails",
              "{tools: [NAME], checks: [{TLS, detector: judge, url: 'URL', timeout: TIME, 'on': [arguments], action: block}]}");
          yield logged(task("call: tool, with: {tool: NAME, arguments: {text: hi}}"));
        }
        case NOTIFICATION -> {
          put(
              "channels",
              "{kind: webhook, people: [{principal: 'user:olga'}], config: {TLS, url: 'URL', secret: signing}}");
          yield logged(
              task(
                  "call: approval, with: {title: Sign, approvers: ['user:olga'], notify: [NAME]}"));
        }
        case VENDOR ->
            task("call: tool, with: {tool: slack.check-access, arguments: {channel: C12345678}}");
        case ISSUER -> {
          String token =
              encode("{alg: RS256, kid: k}") + "." + encode(fill("{iss: 'URL'}")) + ".AAAA";
          yield logged(() -> admin.as(token).get("/v1/runs"));
        }
        case COMMAND ->
            () -> {
              launch("cli.Main", name(), "runs", fill("--url=URL"), "--data=" + data).waitFor();
              return () -> read(name());
            };
        case CONNECTOR ->
            () -> {
              int known = read("connector.out").length();
              return () -> read("connector.out").substring(known);
            };
      };
    }

    String verify(Report report) throws Exception {
      boolean isAnonymous = situation == Situation.MUTUAL_TLS && !kind.takesCertificate();
      String cause = (isAnonymous ? Situation.UNTRUSTED_CLIENT : situation).cause;
      if (kind == Kind.ISSUER && situation == Situation.SILENT_HANDSHAKE) {
        cause = "no answer within"; // Its GET has no body, so it always counts as sent.
      }
      if (!cause.isEmpty()) {
        String told = await(report, cause);
        assertThat(told).as(name()).doesNotContain(WAITS, "open-sesame", "signalbox server start");
        assertThat(network.arrivals(host())).as(name()).isEmpty();
        assertThat(!kind.isWrite() || told.contains("service_unreachable")).as(told).isTrue();
        return told;
      }
      var arrivals =
          Eventually.get(
              name() + " arrives", TIMEOUT, () -> network.arrivals(host()), it -> !it.isEmpty());
      assertThat(arrivals.toString()).doesNotContainIgnoringCase("Proxy-Authorization");
      if (kind.isWrite()) {
        await(report, situation == Situation.SILENT_SERVER ? WAITS : COMPLETED);
        assertThat(network.arrivals(host())).as(name()).hasSize(1);
      }
      String told = report.call();
      assertThat(told).as(name()).doesNotContain("service_unreachable");
      return told;
    }

    private String await(Report report, String pattern) throws Exception {
      return Eventually.get(
          name() + " reports " + pattern, TIMEOUT, report, Pattern.compile(pattern).asPredicate());
    }

    private void put(String collection, String definition) throws Exception {
      save(collection + "/" + name(), fill(definition));
    }

    private Callable<Report> task(String task) throws Exception {
      admin.deploy(name(), "use: {secrets: [client, signing]}\ndo: [{a: {" + fill(task) + "}}]");
      return () -> {
        String run = admin.start(name(), "");
        return () -> admin.run(run).toString();
      };
    }

    /** Wraps a call whose failure only the gateway's log reports. */
    private Callable<Report> logged(Callable<?> trigger) {
      return () -> {
        trigger.call();
        return () ->
            read("errors").lines().filter(it -> it.contains(name())).collect(joining("\n"));
      };
    }
  }

  private static void save(String path, String definition) throws Exception {
    Client.Reply reply = admin.put("/v1/" + path, definition);
    assertThat(reply.status()).as(reply.response().body()).isIn(200, 201);
  }

  private static Process launch(String program, String output, String... arguments)
      throws IOException {
    List<String> command = new ArrayList<>(ChildJvm.command("io.signalbox." + program, 128));
    command.addAll(List.of(arguments));
    var builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().putAll(network.environment());
    if (program.contains("connector")) {
      builder.environment().put("HTTP_PROXY", "socks5://127.0.0.1:1"); // It must only warn.
    }
    return builder.redirectOutput(data.resolve(output).toFile()).start();
  }

  private static String read(String output) throws IOException {
    return new String(Files.readAllBytes(data.resolve(output)), UTF_8);
  }

  private static String encode(String yaml) throws IOException {
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(Client.yaml(yaml).toString().getBytes(UTF_8));
  }
}
