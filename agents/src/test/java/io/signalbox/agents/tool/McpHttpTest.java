package io.signalbox.agents.tool;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.tool.StubHttpService.Reply;
import io.signalbox.agents.tool.mcp.McpConnectionPool;
import io.signalbox.agents.tool.mcp.McpSessionClient;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.action.Action;
import io.signalbox.protocol.connection.SecretValue;
import io.signalbox.protocol.connection.StoredSecret;
import io.signalbox.protocol.connection.TenantConnectionSource;
import io.signalbox.protocol.connection.TenantConnections;
import io.signalbox.protocol.mcp.McpPins;
import io.signalbox.protocol.mcp.McpTransportConfig;
import io.signalbox.protocol.run.ActionScope;
import io.signalbox.protocol.run.CallState;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.support.cluster.CancellationSignal;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the ways in which MCP servers reject a call over HTTP. */
@Timeout(60)
class McpHttpTest {
  private static final String ERROR =
      "{\"jsonrpc\": \"2.0\", \"id\": %s, \"error\": {\"code\": %d, \"message\": \"%s\"}}";

  private String sessionScope = "caller";
  private Optional<Perform.EarlierCalls> earlier = Optional.empty();
  private List<Action> chatActions = List.of();
  private final AtomicInteger sessions = new AtomicInteger();
  private final AtomicInteger calls = new AtomicInteger();
  private final List<String> credentials = new CopyOnWriteArrayList<>();
  private final CompletableFuture<JsonNode> cancellation = new CompletableFuture<>();
  private volatile boolean rejectsPings;
  private volatile Reply resumed = Reply.json(404, "");
  private volatile String callId = "";

  /** How a call of the tool is answered; {@code ID} in it stands for the request's id. */
  private Outcome call(ToolRisk risk, Reply answer) {
    return call(risk, _ -> answer);
  }

  private Outcome call(ToolRisk risk, IntFunction<Reply> answers) {
    return call(risk, answers, Optional.empty(), "unused");
  }

  private Outcome call(
      ToolRisk risk, IntFunction<Reply> answers, Optional<String> scheme, String secret) {
    return calls(1, risk, answers, scheme, secret).getFirst();
  }

  /** Makes several calls in one run. */
  private List<Outcome> calls(
      int count,
      ToolRisk risk,
      IntFunction<Reply> answers,
      Optional<String> scheme,
      String secret) {
    Map<String, StoredSecret> stored =
        Map.of(
            "login",
            new StoredSecret(
                "1", Optional.of(new SecretValue(secret)), List.of(), Optional.empty()));
    ToolSettings settings =
        withStored(
            TenantConnectionSource.of(
                _ -> new TenantConnections(scheme.isPresent() ? stored : Map.of(), Map.of())));
    try (StubHttpService server = StubHttpService.of(it -> answer(it, answers));
        McpConnectionPool servers =
            McpConnectionPool.open(
                settings.mcp(),
                settings.secrets(),
                settings.tokens(),
                settings.http(),
                settings.egress(),
                withChatActions());
        ToolExecutorRegistry toolbox =
            new ToolExecutorRegistry(
                settings, servers, _ -> new Outcome.Unknown(""), InstantSource.system())) {
      ObjectNode config = Json.object().put("server", "test").put("tool", "do");
      config.put("pin", McpPins.digest(offered())).put("session", sessionScope);
      config.set(
          "reach",
          Json.MAPPER.valueToTree(
              new McpTransportConfig.Http(
                  server.url() + "/mcp",
                  Map.of(),
                  Map.of(),
                  scheme.map(it -> Json.tree(Map.of(it, Map.of("use", "login")))),
                  Optional.empty())));
      ToolDefinition tool =
          ToolExecutionHarness.tool("mcp", risk, OnUnknownOutcome.ASK, "{}", config.toString());
      return IntStream.range(0, count).mapToObj(_ -> toolbox.execute(order(tool))).toList();
    }
  }

  private Perform order(ToolDefinition tool) {
    Perform it = ToolExecutionHarness.order(Perform.Mode.SEND, tool, "{}");
    return new Perform(
        it.run(),
        it.key(),
        1,
        it.mode(),
        it.kind(),
        it.arguments(),
        it.tool(),
        it.leaseUntil(),
        it.bill(),
        it.guards(),
        false,
        it.sentUntil(),
        it.trace(),
        it.owner(),
        earlier,
        it.callId(),
        Optional.empty());
  }

  private static ObjectNode offered() {
    ObjectNode tool = Json.object().put("name", "do");
    tool.putObject("inputSchema").put("type", "object");
    return tool;
  }

  private Reply answer(StubHttpService.Received it, IntFunction<Reply> answers) {
    if (it.header("Last-Event-ID").equals("e1")) {
      return withId(resumed, callId);
    }
    if (!it.method().equals("POST")) {
      return Reply.json(405, "");
    }
    String id = it.json().path("id").toString();
    ObjectNode result = Json.object();
    return switch (it.json().path("method").asText()) {
      case "initialize" -> {
        result.put("protocolVersion", "2025-11-25").putObject("capabilities").putObject("tools");
        result.putObject("serverInfo").put("name", "test").put("version", "1");
        yield result(id, result).with("Mcp-Session-Id", "s" + sessions.incrementAndGet());
      }
      case "tools/list" -> {
        result.putArray("tools").add(offered());
        yield result(id, result);
      }
      case "tools/call" -> {
        credentials.add(it.header("Authorization"));
        callId = id;
        yield withId(answers.apply(calls.incrementAndGet()), id);
      }
      case "ping" ->
          rejectsPings
              ? Reply.json(400, ERROR.formatted(id, -32000, "No session"))
              : result(id, result);
      case "notifications/cancelled" -> {
        cancellation.complete(it.json().at("/params/requestId"));
        yield Reply.json(202, "");
      }
      default -> Reply.json(202, "");
    };
  }

  private static Reply withId(Reply reply, String id) {
    String body = reply.body().utf8String().replace("ID", id);
    return new Reply(reply.status(), reply.headers(), ByteString.fromString(body));
  }

  private static Reply result(String id, ObjectNode result) {
    return Reply.json(
        200, "{\"jsonrpc\": \"2.0\", \"id\": %s, \"result\": %s}".formatted(id, result));
  }

  private static Reply error(int status, int code, String message) {
    return Reply.json(status, ERROR.formatted("ID", code, message));
  }

  private static Outcome.Failed failed(Outcome outcome) {
    assertThat(outcome).isInstanceOf(Outcome.Failed.class);
    return (Outcome.Failed) outcome;
  }

  @Test
  void aChangedStoredSecretOpensANewConnectionAndIsMasked() {
    Map<String, StoredSecret> stored = new ConcurrentHashMap<>();
    ToolSettings settings =
        withStored(TenantConnectionSource.of(_ -> new TenantConnections(stored, Map.of())));
    try (StubHttpService server =
            StubHttpService.of(it -> answer(it, n -> error(200, -32602, "got stored-value-" + n)));
        McpConnectionPool servers =
            McpConnectionPool.open(
                settings.mcp(),
                settings.secrets(),
                settings.tokens(),
                settings.http(),
                settings.egress(),
                McpSessionClient.none());
        ToolExecutorRegistry toolbox =
            new ToolExecutorRegistry(
                settings, servers, _ -> new Outcome.Unknown(""), InstantSource.system())) {
      ObjectNode config = Json.object().put("server", "test").put("tool", "do");
      config.put("pin", McpPins.digest(offered()));
      config.set(
          "reach",
          Json.tree(
              new McpTransportConfig.Http(
                  server.url() + "/mcp",
                  Map.of(),
                  Map.of("X-Key", "key"),
                  Optional.empty(),
                  Optional.empty())));
      ToolDefinition tool =
          ToolExecutionHarness.tool(
              "mcp", ToolRisk.READ, OnUnknownOutcome.ASK, "{}", config.toString());
      for (String version : List.of("1", "2")) {
        String value = "stored-value-" + version;
        stored.put(
            "key",
            new StoredSecret(
                version, Optional.of(new SecretValue(value)), List.of(), Optional.empty()));

        Outcome outcome =
            toolbox.execute(ToolExecutionHarness.order(Perform.Mode.SEND, tool, "{}"));

        assertThat(failed(outcome).detail()).isEqualTo("got __secret.key__");
        assertThat(server.received().getLast().headers().toString()).contains(value);
      }
    }
  }

  @Test
  void aServersOwnErrorIsReportedWhateverTheStatus() {
    for (int status : new int[] {200, 400}) {
      Outcome.Failed no = failed(call(ToolRisk.WRITE, error(status, -32602, "the pot is empty")));
      assertThat(no.detail()).isEqualTo("the pot is empty");
      assertThat(no.status()).isEqualTo(422);
    }
    assertThat(sessions).as("one session each").hasValue(2);
  }

  @Test
  void anUnauthorizedCallHasNoEffect() {
    assertThat(failed(call(ToolRisk.WRITE, Reply.json(401, "{}"))).kind())
        .isEqualTo("authentication");
    Outcome.Failed no = failed(call(ToolRisk.WRITE, Reply.of(403, "text/plain", "not on Sundays")));
    assertThat(no.kind()).isEqualTo("authorization");
    assertThat(no.detail()).contains("not on Sundays");
  }

  @Test
  void aCredentialThatWasNotSentIsNotSaidToBeRejected() {
    assertThat(failed(call(ToolRisk.WRITE, Reply.json(401, "{}"))).detail())
        .contains("requires a credential")
        .doesNotContain("rejected");
  }

  @Test
  void aDigestChallengeIsAnsweredOnce() {
    Reply challenge =
        Reply.json(401, "{}").with("WWW-Authenticate", "Digest realm=\"r\", nonce=\"n\"");
    String login = "{\"username\": \"operator\", \"password\": \"wrong-password\"}";

    Outcome outcome = call(ToolRisk.WRITE, _ -> challenge, Optional.of("digest"), login);

    assertThat(failed(outcome).detail()).contains("rejected the gateway's credential");
    assertThat(credentials).hasSize(2).last().asString().startsWith("Digest username=\"operator\"");
  }

  @Test
  void aTokenThatTheServerHasForgottenIsRenewed() {
    AtomicInteger issued = new AtomicInteger();
    try (StubHttpService issuer =
        StubHttpService.of(
            _ ->
                Reply.json(
                    200,
                    "{\"access_token\": \"token-%d\", \"token_type\": \"Bearer\", \"expires_in\": 3600}"
                        .formatted(issued.incrementAndGet())))) {
      String login =
          "{\"authority\": \"%s\", \"grant\": \"client_credentials\", \"client\": {\"id\": \"gateway\", \"secret\": \"client-secret\"}}"
              .formatted(issuer.url());

      Outcome outcome =
          call(
              ToolRisk.WRITE,
              n -> n == 1 ? Reply.json(401, "{}") : result("ID", Json.object()),
              Optional.of("oauth2"),
              login);

      assertThat(outcome).isInstanceOf(Outcome.Succeeded.class);
      assertThat(credentials).containsExactly("Bearer token-1", "Bearer token-2");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anIssuerMayDemandOrRefuseTheServerAsResource(boolean demands) {
    try (StubHttpService issuer =
        StubHttpService.of(
            it ->
                it.body().contains("&resource=http") == demands
                    ? Reply.json(200, "{\"access_token\": \"token-1\"}")
                    : Reply.json(400, "{\"error\": \"invalid_target\"}"))) {
      String login =
          "{\"authority\": \"%s\", \"grant\": \"client_credentials\", \"client\": {\"id\": \"gateway\"}}"
              .formatted(issuer.url());

      call(ToolRisk.WRITE, _ -> result("ID", Json.object()), Optional.of("oauth2"), login);

      assertThat(credentials).containsExactly("Bearer token-1");
      assertThat(issuer.received()).hasSize(demands ? 1 : 2);
    }
  }

  @Test
  void aBasicLoginMayBeOneText() {
    call(ToolRisk.WRITE, _ -> result("ID", Json.object()), Optional.of("basic"), "ada:love:lace");

    assertThat(credentials).containsExactly("Basic YWRhOmxvdmU6bGFjZQ==");
  }

  @Test
  void aRejectedWriteIsSentAgainOnlyIfTheServerAlsoRejectsAPing() {
    IntFunction<Reply> answers =
        n -> n == 1 ? error(400, -32000, "No session") : result("ID", Json.object());
    failed(call(ToolRisk.WRITE, answers));
    assertThat(calls.getAndSet(0)).isEqualTo(1);

    rejectsPings = true;
    assertThat(call(ToolRisk.WRITE, answers)).isInstanceOf(Outcome.Succeeded.class);
    assertThat(calls).hasValue(2);
  }

  @Test
  void aCallFollowsOnlyARedirectWithinItsOriginThatKeepsTheMethod() {
    Reply moved = Reply.json(307, "").with("Location", "/mcp/");
    assertThat(call(ToolRisk.WRITE, n -> n == 1 ? moved : result("ID", Json.object())))
        .isInstanceOf(Outcome.Succeeded.class);
    assertThat(failed(call(ToolRisk.WRITE, moved)).detail()).as("a loop").contains("/mcp/");

    calls.set(0);
    assertThat(call(ToolRisk.WRITE, Reply.json(303, "").with("Location", "/mcp/")))
        .isInstanceOf(Outcome.Unknown.class);
    assertThat(calls).hasValue(1);

    try (StubHttpService other = StubHttpService.of(_ -> Reply.json(200, "{}"))) {
      Reply away = Reply.json(307, "").with("Location", other.url() + "/mcp");
      assertThat(failed(call(ToolRisk.WRITE, away)).detail()).contains(other.url() + "/mcp");
      assertThat(other.received()).isEmpty();
    }
  }

  @Test
  void aWriteWhoseStreamEndsIsResumedButNeverSentAgain() {
    Reply cut =
        Reply.of(
            200, "text/event-stream", "id: e1\r\nretry: 1\r\ndata:\r\n\r\nid: e2\r\ndata: {\"json");
    assertThat(call(ToolRisk.WRITE, cut))
        .as("the session is gone")
        .isInstanceOf(Outcome.Unknown.class);
    assertThat(calls).hasValue(1);
    resumed =
        Reply.of(
            200,
            "text/event-stream",
            "data: {\"jsonrpc\": \"2.0\",\ndata: \"id\": ID, \"result\": {}}\n\n");
    assertThat(call(ToolRisk.WRITE, cut)).isInstanceOf(Outcome.Succeeded.class);
    assertThat(calls).hasValue(2);
  }

  @Test
  void aSecretIsMaskedInEveryPartOfAnErrorResult() {
    ObjectNode result = Json.object().put("isError", true);
    result.putObject("structuredContent").put("sent", "the-secret-token");
    Outcome outcome =
        call(ToolRisk.WRITE, _ -> result("ID", result), Optional.of("bearer"), "the-secret-token");
    assertThat(outcome.errorResponse().orElseThrow().toString()).contains("__secret.login__");
    assertThat(outcome.toString()).doesNotContain("the-secret-token");
  }

  @Test
  void aBusyServerGivesARetryDelay() {
    Outcome.Failed no =
        failed(call(ToolRisk.WRITE, Reply.json(429, "{}").with("Retry-After", "7")));
    assertThat(no.status()).isEqualTo(429);
    assertThat(no.retryAfter()).contains(Duration.ofSeconds(7));
  }

  @Test
  void aServerThatBreaksWithinAWriteMayHaveActed() {
    for (Reply broken :
        new Reply[] {
          error(200, -32603, "the disk is 100% full"),
          error(200, -32000, "the disk is 100% full"),
          error(500, -32603, "the disk is 100% full"),
          Reply.of(502, "text/html", "<html><h1>the disk is 100% full</h1></html>")
        }) {
      Outcome write = call(ToolRisk.WRITE, broken);
      assertThat(write).isInstanceOf(Outcome.Unknown.class);
      assertThat(write.toString()).contains("the disk is 100% full");
      assertThat(failed(call(ToolRisk.READ, broken)).detail()).contains("the disk is 100% full");
    }
  }

  @Test
  void theFirstWriteAfterALostSessionIsRefusedAndTheNextOneIsMarked() {
    IntFunction<Reply> answers = n -> n == 2 ? Reply.json(404, "") : result("ID", Json.object());

    List<Outcome> writes = calls(4, ToolRisk.WRITE, answers, Optional.empty(), "unused");

    assertThat(failed(writes.get(1)).errorCode()).isEqualTo(ErrorCode.UPSTREAM_SESSION_LOST);
    assertThat(writes.get(2).toString()).contains("Succeeded", "ran in a new session");
    assertThat(writes.get(3)).isEqualTo(writes.getFirst());
    assertThat(calls.getAndSet(0)).isEqualTo(4);
    assertThat(calls(2, ToolRisk.READ, answers, Optional.empty(), "unused"))
        .containsOnly(writes.getFirst());
  }

  @Test
  void aWorkflowsWriteSurvivesALostSessionUnlessTheServerDeclaresState() {
    IntFunction<Reply> answers = n -> n == 2 ? Reply.json(404, "") : result("ID", Json.object());
    earlier = Optional.of(new Perform.EarlierCalls(false, Optional.empty(), true));

    assertThat(calls(2, ToolRisk.WRITE, answers, Optional.empty(), "unused").getLast().toString())
        .contains("Succeeded", "ran in a new session");
    assertThat(calls.getAndSet(0)).isEqualTo(3);

    sessionScope = "run";
    assertThat(
            failed(calls(2, ToolRisk.WRITE, answers, Optional.empty(), "unused").getLast())
                .errorCode())
        .isEqualTo(ErrorCode.UPSTREAM_SESSION_LOST);
    assertThat(calls).hasValue(2);
  }

  @Test
  void aCancellationReachesTheServerAndTheWriteKeepsItsRealOutcome() {
    Outcome finished = cancelDuring(ToolRisk.WRITE, result("ID", Json.object()));

    assertThat(finished).isInstanceOf(Outcome.Succeeded.class);
    assertThat(cancellation.join()).hasToString(callId);
  }

  @Test
  void aCallThatTheServerStopsIsNotSentAgainAndAWriteStaysUnknown() {
    Reply stopped = Reply.of(200, "text/event-stream", ": stopped\n\n");

    assertThat(cancelDuring(ToolRisk.WRITE, stopped)).isInstanceOf(Outcome.Unknown.class);
    assertThat(failed(cancelDuring(ToolRisk.READ, stopped)).detail()).contains("at the server");
    assertThat(calls).hasValue(2);
  }

  private Outcome cancelDuring(ToolRisk risk, Reply afterwards) {
    CancellationSignal signal = new CancellationSignal();
    IntFunction<Reply> answers =
        _ -> {
          signal.cancel();
          Blocking.await(cancellation);
          return afterwards;
        };
    return signal.bind(() -> call(risk, answers));
  }

  @Test
  void anExpiredSessionIsReopenedAndTheCallIsMadeOnce() {
    for (Reply forgotten :
        new Reply[] {
          Reply.json(404, ERROR.formatted("null", -32001, "Session not found")),
          Reply.json(404, ERROR.formatted("\"server-error\"", -32600, "Session not found")),
          Reply.json(400, ERROR.formatted("null", -32000, "No valid session")),
          Reply.of(404, "text/plain", "")
        }) {
      calls.set(0);
      ObjectNode done = Json.object();
      done.putArray("content");
      Outcome outcome = call(ToolRisk.WRITE, n -> n == 1 ? forgotten : result("ID", done));
      assertThat(outcome).isInstanceOf(Outcome.Succeeded.class);
      assertThat(calls).hasValue(2);
    }
  }

  /** Stands in for a node without client sessions, whose record of actions has one chat. */
  private McpSessionClient withChatActions() {
    return new McpSessionClient.Absent() {
      @Override
      public List<Action> actionsOf(String tenant, ActionScope chat) {
        return chatActions;
      }
    };
  }

  @Test
  void afterARestartTheFirstWriteOfARunOrChatThatHasUsedTheServerIsMarked() {
    var chat = Optional.of(ActionScope.ofSession(new SessionId("default", "clerk", "s")));

    assertThat(marksOnANewNode(true, Optional.empty())).containsExactly(true, false);
    assertThat(marksOnANewNode(false, chat)).containsExactly(false, false);
    chatActions =
        List.of(
            new Action(
                "turn",
                3,
                "test.select",
                "clerk",
                Owner.of("user:ann"),
                "turn",
                CallState.SUCCEEDED,
                false,
                Instant.EPOCH,
                Optional.empty(),
                Optional.empty(),
                Optional.empty()));
    assertThat(marksOnANewNode(false, chat)).containsExactly(true, false);
  }

  private List<Boolean> marksOnANewNode(boolean inRun, Optional<ActionScope> chat) {
    earlier = Optional.of(new Perform.EarlierCalls(inRun, chat, false));
    return calls(2, ToolRisk.WRITE, _ -> result("ID", Json.object()), Optional.empty(), "unused")
        .stream()
        .map(it -> it.toString().contains("ran in a new session"))
        .toList();
  }

  private static ToolSettings withStored(TenantConnectionSource source) {
    ToolSettings settings = ToolExecutionHarness.settings("", Optional.empty());
    return settings.withSecrets(settings.secrets().withStored(source, Optional.empty()));
  }
}
