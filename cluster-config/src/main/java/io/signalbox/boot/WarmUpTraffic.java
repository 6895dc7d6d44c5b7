package io.signalbox.boot;

import com.sun.net.httpserver.HttpExchange;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * The typical work that {@link NodeWarmUp} sends to its private gateway, and the stand-in that
 * answers the gateway's model and tool calls. Every answer is checked, because failing calls would
 * warm the wrong code.
 */
final class WarmUpTraffic {
  /** The name of the provider, the tool, the team and all other resources. */
  static final String NAME = "signalbox-warm-up";

  static final String MODEL = NAME + "/m";

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration RETRY_DELAY = Duration.ofMillis(10);
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);
  private static final int TOKENS = 20;

  /** Concurrent calls share their commits, so many callers complete more calls in the same time. */
  private static final int CALLERS = 24;

  /** Small model calls matter most, so the callers change to the costlier work one by one. */
  private static final int REQUESTS_PER_MIXED_CALLER = 1500;

  private static final int REQUESTS_PER_CONNECTION = 10;

  private static final String REFUSAL = "\"error\"";

  private static final String WORKFLOW =
      """
      document: {dsl: '1.0.3', namespace: NAME, name: NAME, version: '1.0.0'}
      do:
        - note: {call: tool, with: {tool: echo, arguments: {item: '${ .item }', count: '${ .count }'}}}
        - choose:
            switch:
              - few: {when: '${ .count < 3 }', then: confirm}
              - many: {then: price}
        - price: {set: {item: '${ .item }', total: '${ .count * 3 }'}}
        - confirm: {call: tool, with: {tool: echo, arguments: '${ . }'}}
      """;
  private static final String TOOL =
      """
      {"kind": "http", "description": "Asks the stand-in", "risk": "read",
       "parameters": {"type": "object", "properties": {"note": {"type": "string", "maxLength": 100}}},
       "config": {"method": "get", "url": "URL"}}
      """;
  private static final Map<String, String> RESOURCES =
      Map.of(
          "/v1/policies/NAME",
          """
          {"rules": [{"id": "notes", "effect": "deny", "tools": ["NAME"], "when": "arguments.note == ''"}]}
          """,
          "/v1/budgets/NAME",
          """
          {"scope": {"tool": "NAME"}, "limits": {"calls": 100000000}, "period": "P1D"}
          """,
          "/v1/guardrails/NAME",
          """
          {"tools": ["NAME"], "checks": [{"detector": "secret", "on": ["arguments", "result"], "action": "block"}]}
          """,
          "/v1/agents/NAME",
          """
          {"model": "NAME/m", "instructions": "Answer briefly.", "tools": ["echo"]}
          """,
          "/v1/teams/NAME",
          """
          {"models": ["NAME/*"], "budget": "100000/month"}
          """);
  private static final String KEY =
      """
      {"principal": "service:NAME", "scopes": ["mcp:write", "model:NAME/m:call", "tool:*:call", "run:start", "run:read", "agent:NAME:message"]}
      """;
  private static final String RUN =
      """
      {"workflow": {"namespace": "NAME", "name": "NAME"}, "input": {"item": "paper", "count": COUNT}}
      """;

  private final URI gateway;
  private final String adminKey;
  private final Map<String, Integer> answered = new ConcurrentHashMap<>();
  private final AtomicInteger sent = new AtomicInteger();
  private final AtomicBoolean ended = new AtomicBoolean();

  /**
   * One kind of request.
   *
   * @param proof a text that only the expected answer contains
   */
  private record Work(String kind, String path, IntFunction<String> body, String proof) {}

  private record Answer(int status, String body) {}

  WarmUpTraffic(URI gateway, String adminKey) {
    this.gateway = gateway;
    this.adminKey = adminKey;
  }

  /**
   * Sends each kind of request at least once, and goes on until it is enough.
   *
   * @return the number of completed requests of each kind
   */
  Map<String, Integer> send(URI standIn, BooleanSupplier isEnough) throws IOException {
    String key = createResources(standIn);
    String chat = "/v1/chat/completions";
    Work small = new Work("model calls", chat, n -> chatRequest(n, 0, false), "word");
    Work large = new Work("model calls", chat, n -> chatRequest(n, n % 6, false), "word");
    Work stream = new Work("streams", chat, n -> chatRequest(n, n % 4, true), "[DONE]");
    Work translated =
        new Work("streams", "/v1/messages", n -> chatRequest(n, 1, true), "message_stop");
    Work refused =
        new Work("refusals", chat, n -> chatRequest(n, 0, false).replace("/m", "/x"), REFUSAL);
    Work tool =
        new Work(
            "tool calls",
            "/v1/tools/NAME/call",
            n -> "{\"arguments\": {\"note\": \"call " + n + "\"}}",
            "word");
    Work run =
        new Work(
            "runs", "/v1/runs?wait=PT15S", n -> RUN.replace("COUNT", "" + n % 6), "\"completed\"");
    Work turn =
        new Work(
            "turns",
            "/v1/agents/NAME/sessions/SESSION/messages",
            n -> "{\"content\": \"Question " + n + "\"}",
            "word");
    List<Work> mixed = List.of(stream, run, turn, large, tool, translated, run, turn, refused);
    CompletableFuture<?>[] callers = new CompletableFuture<?>[CALLERS];
    for (int i = 0; i < CALLERS; i++) {
      int mixedFrom = i * REQUESTS_PER_MIXED_CALLER;
      callers[i] = repeat(key, () -> sent.get() >= mixedFrom ? mixed : List.of(small));
    }
    CompletableFuture<?> failed = CompletableFuture.anyOf(callers);
    while (!Blocking.awaitDone(failed, CHECK_INTERVAL) && !isEnough.getAsBoolean()) {
      // The callers go on.
    }
    ended.set(true);
    Blocking.join(CompletableFuture.allOf(callers));
    return new TreeMap<>(answered);
  }

  /** Returns the restricted key of a team that has a budget. */
  private String createResources(URI standIn) throws IOException {
    require("POST", "/v1/workflows", adminKey, WORKFLOW, "");
    require("PUT", "/v1/tools/NAME", adminKey, TOOL.replace("URL", standIn + "/tool"), "");
    RESOURCES.forEach((path, resource) -> require("PUT", path, adminKey, resource, ""));
    String created = require("POST", "/v1/keys", adminKey, KEY, "\"secret\"");
    return Json.MAPPER.readTree(created).path("secret").asText();
  }

  private CompletableFuture<Integer> repeat(String key, Supplier<List<Work>> round) {
    return Blocking.runOnVirtualThread(
        () -> {
          int rounds = 0;
          do {
            String session = UUID.randomUUID().toString();
            for (Work work : round.get()) {
              if (rounds > 0 && ended.get()) {
                break;
              }
              String path = work.path().replace("SESSION", session);
              require("POST", path, key, work.body().apply(rounds), work.proof());
              answered.merge(work.kind(), 1, Integer::sum);
            }
            rounds++;
          } while (!ended.get());
          return rounds;
        });
  }

  /** Returns one turn of a conversation. The larger ones are too long to arrive in one read. */
  private static String chatRequest(int number, int size, boolean stream) {
    String line = "Please read this line of the file.\\n";
    String earlier =
        "{\"role\":\"user\",\"content\":\"%s\"},{\"role\":\"assistant\",\"content\":\"word \"},"
            .formatted(line.repeat(100))
            .repeat(size * size);
    return """
    {"model":"%s","stream":%b,"max_tokens":1000,"messages":[%s{"role":"user","content":"Step %d. %s"}]}\
    """
        .formatted(MODEL, stream, earlier, number, line.repeat(number % 40));
  }

  /** Returns the body of the expected answer. The gateway refuses some requests at first. */
  private String require(String method, String path, String key, String body, String proof) {
    Answer answer =
        Blocking.poll(
            TIMEOUT,
            RETRY_DELAY,
            () -> exchange(method, path, key, body),
            it -> it.status() != 503);
    if ((answer.status() >= 300) != proof.equals(REFUSAL) || !answer.body().contains(proof)) {
      throw new IllegalStateException("The request to " + path + " failed with " + answer + ".");
    }
    return answer.body();
  }

  /** This client is small, so the compilers spend their time on the gateway. */
  private Answer exchange(String method, String path, String key, String body) {
    try {
      URI target = gateway.resolve(path.replace("NAME", NAME));
      var connection = (HttpURLConnection) target.toURL().openConnection(Proxy.NO_PROXY);
      connection.setConnectTimeout((int) TIMEOUT.toMillis());
      connection.setReadTimeout((int) TIMEOUT.toMillis());
      connection.setRequestMethod(method);
      connection.setRequestProperty("Authorization", "Bearer " + key);
      connection.setRequestProperty("Accept", "*/*");
      connection.setRequestProperty(
          "Content-Type", body.startsWith("{") ? "application/json" : "application/yaml");
      if (sent.incrementAndGet() % REQUESTS_PER_CONNECTION == 0) {
        connection.setRequestProperty("Connection", "close");
      }
      connection.setDoOutput(true);
      connection
          .getOutputStream()
          .write(body.replace("NAME", NAME).getBytes(StandardCharsets.UTF_8));
      int status = connection.getResponseCode();
      try (InputStream in =
          status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
        return new Answer(
            status, in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Answers every request of the private gateway with a chat completion, also a tool's. */
  static void answerAsStandIn(HttpExchange exchange) throws IOException {
    String usage =
        "\"usage\":{\"prompt_tokens\":300,\"completion_tokens\":20,\"total_tokens\":320}";
    String message = "{\"role\":\"assistant\",\"content\":\"word \"}";
    String request = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    if (!request.contains("\"stream\":true")) {
      String fields = choice("message", message, "\"stop\"") + "," + usage;
      respond(exchange, 200, completion("chat.completion", fields));
      return;
    }
    exchange.getResponseHeaders().set("Content-Type", "text/event-stream");
    exchange.sendResponseHeaders(200, 0);
    try (OutputStream out = exchange.getResponseBody()) {
      for (int i = 0; i < TOKENS; i++) {
        writeEvent(out, chunk(choice("delta", message, "null")));
      }
      writeEvent(out, chunk(choice("delta", "{}", "\"stop\"")));
      writeEvent(out, chunk("\"choices\":[]," + usage));
      writeEvent(out, "[DONE]");
    }
  }

  static void respond(HttpExchange exchange, int status, String json) throws IOException {
    try (exchange) {
      byte[] body = json.getBytes(StandardCharsets.UTF_8);
      exchange.getResponseHeaders().set("Content-Type", "application/json");
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private static String choice(String field, String message, String finish) {
    return "\"choices\":[{\"index\":0,\""
        + field
        + "\":"
        + message
        + ",\"finish_reason\":"
        + finish
        + "}]";
  }

  private static String chunk(String fields) {
    return completion("chat.completion.chunk", fields);
  }

  private static String completion(String type, String fields) {
    return "{\"id\":\"c\",\"created\":1,\"model\":\"m\",\"object\":\""
        + type
        + "\","
        + fields
        + "}";
  }

  private static void writeEvent(OutputStream out, String data) throws IOException {
    out.write(("data: " + data + "\n\n").getBytes(StandardCharsets.UTF_8));
    out.flush();
  }
}
