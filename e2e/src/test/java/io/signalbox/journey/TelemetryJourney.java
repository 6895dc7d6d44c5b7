package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.signalbox.journey.RecordingService.Said;
import io.signalbox.protocol.Json;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import kamon.Kamon;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Checks that an OpenTelemetry collector receives metrics and traces, and that tools receive the
 * trace context.
 */
@Tag("slow")
class TelemetryJourney {
  private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
  private static final String SPANS = "/resourceSpans/0/scopeSpans/0/spans";
  private static final RecordingService OUTSIDE =
      open()
          .on("/v1/metrics", _ -> Said.json(200, "{}"))
          .on("/v1/traces", _ -> Said.json(200, "{}"))
          .on("/chat", TelemetryJourney::answer)
          .on("/pay", _ -> Said.json(200, "{\"ok\": false, \"why\": \"no funds\"}"))
          .on("/weather", _ -> Said.json(200, "{\"sky\": \"blue\"}"));

  // Nodes in one JVM share their tracer, so each would export the spans of both.
  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
              """
          signalbox.telemetry { endpoint = "%s", headers = "x-team=edge%%20one" }
          signalbox.agents.tools.egress.loopback = allowed
          """
                      .formatted(OUTSIDE.url())
                  + new StubOpenAiModel(OUTSIDE).settings())
          .on(LiveNodes.Layout.ONE);

  private final Client client = GATEWAY.client();

  private static RecordingService open() {
    try {
      return RecordingService.open();
    } catch (java.io.IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  @AfterAll
  static void close() {
    OUTSIDE.close();
  }

  private static List<JsonNode> found(String path, String inside, Predicate<JsonNode> wanted)
      throws Exception {
    return Eventually.get(
        path,
        () ->
            OUTSIDE.received(path).stream()
                .filter(it -> it.header("Content-Type").orElseThrow().equals("application/json"))
                .map(it -> tree(it.body()))
                .flatMap(it -> StreamSupport.stream(it.at(inside).spliterator(), false))
                .filter(wanted)
                .toList(),
        all -> !all.isEmpty());
  }

  private static JsonNode tree(String json) {
    try {
      return Json.MAPPER.readTree(json);
    } catch (com.fasterxml.jackson.core.JsonProcessingException e) {
      throw new AssertionError(json, e);
    }
  }

  private static List<JsonNode> inTrace(String trace) throws Exception {
    return found("/v1/traces", SPANS, it -> it.path("traceId").asText().equals(trace));
  }

  private static List<JsonNode> spans(String name) throws Exception {
    return found("/v1/traces", SPANS, it -> it.path("name").asText().equals(name));
  }

  @Test
  void aCallIsInOneTraceFromTheRunToTheTool() throws Exception {
    client
        .put(
            "/v1/tools/weather",
            "{kind: http, description: W, risk: read, config: {url: '%s/weather'}}"
                .formatted(OUTSIDE.url()))
        .expect(201);
    client.deploy("looks", "do: [{look: {call: tool, with: {tool: weather}}}]");
    String run =
        client
            .begin(
                "looks",
                "input: {secret: xyzzy}",
                "traceparent",
                "00-" + TRACE + "-00f067aa0ba902b7-01")
            .expect(201)
            .json()
            .path("id")
            .asText();
    client.completed(run);

    JsonNode call = spans("execute_tool weather").getFirst();
    assertThat(call.toString()).contains(run).contains("gen_ai.tool.name");
    assertThat(OUTSIDE.received("/weather").getFirst().header("traceparent"))
        .contains(
            "00-%s-%s-01".formatted(call.path("traceId").asText(), call.path("spanId").asText()));

    JsonNode request =
        found(
                "/v1/traces",
                SPANS,
                it ->
                    it.path("traceId").asText().equals(TRACE)
                        && it.path("name").asText().equals("POST /v1/runs"))
            .getFirst();
    assertThat(call.path("traceId").asText()).isEqualTo(TRACE);
    assertThat(request.path("parentSpanId").asText()).isEqualTo("00f067aa0ba902b7");

    JsonNode whole = spans("invoke_workflow looks").getFirst();
    assertThat(whole.path("traceId").asText()).isEqualTo(call.path("traceId").asText());
    assertThat(whole.path("startTimeUnixNano").asLong())
        .isLessThanOrEqualTo(call.path("startTimeUnixNano").asLong());
    assertThat(OUTSIDE.received("/v1/traces"))
        .allMatch(it -> !it.body().contains("xyzzy"))
        .allMatch(it -> it.header("x-team").orElse("").equals("edge one"));
  }

  private void askModel(String trace) throws Exception {
    client
        .post(
            "/v1/chat/completions",
            Client.yaml("{model: openai/m, stream: true, messages: [{role: user, content: xyzzy}]}")
                .toString(),
            "traceparent",
            "00-" + trace + "-00f067aa0ba902b7-01")
        .expect(200);
  }

  private static JsonNode modelSpan(String trace) throws Exception {
    return found(
            "/v1/traces",
            SPANS,
            it ->
                it.path("traceId").asText().equals(trace)
                    && it.path("name").asText().equals("chat m"))
        .getFirst();
  }

  @Test
  void aModelCallFollowsTheConventionsAndProbesAreNotTraced() throws Exception {
    client.get("/health/ready").expect(200);
    client.get("/metrics").expect(200);
    askModel("6".repeat(32));

    ObjectNode all = Json.object();
    modelSpan("6".repeat(32))
        .path("attributes")
        .forEach(it -> all.set(it.path("key").asText(), it.path("value")));
    assertThat(all.properties())
        .containsAll(
            Client.yaml(
                    """
        gen_ai.provider.name: {stringValue: openai}
        gen_ai.response.model: {stringValue: m-1}
        gen_ai.response.id: {stringValue: reply-1}
        gen_ai.response.finish_reasons: {arrayValue: {values: [{stringValue: stop}]}}
        gen_ai.usage.input_tokens: {intValue: '90'}
        gen_ai.usage.cache_read.input_tokens: {intValue: '40'}
        server.address: {stringValue: 127.0.0.1}
        """)
                .properties());
    assertThat(all.at("/gen_ai.response.time_to_first_chunk/doubleValue").doubleValue())
        .isPositive();
    assertThat(all.toString()).contains("signalbox.caller").doesNotContain("xyzzy");
    assertThat(OUTSIDE.received("/v1/traces"))
        .noneMatch(it -> it.body().contains("GET /health") || it.body().contains("GET /metrics"));
  }

  @Test
  @Tag("long")
  void samplingKeepsOrDropsWholeTraces() throws Exception {
    client
        .put(
            "/v1/agents/sampled",
            "{model: scripted/sampled, tools: [echo], script: [{tool: echo, arguments: {}}, {reply: ok}]}")
        .expect(201);
    Config before = Kamon.config();
    Kamon.reconfigure(
        ConfigFactory.parseString("signalbox.telemetry.sample-ratio = 0.5").withFallback(before));
    try {
      for (int i = 0; i < 20; i++) {
        client
            .post(
                "/v1/agents/sampled/sessions/s" + i + "/messages",
                "{content: Hi}",
                "traceparent",
                "00-77777777%024d-00f067aa0ba902b7-01".formatted(i))
            .expect(200);
      }
      Map<String, Long> sizes =
          Eventually.get(
              "whole traces",
              () ->
                  found(
                          "/v1/traces",
                          SPANS,
                          it -> it.path("traceId").asText().startsWith("77777777"))
                      .stream()
                      .collect(
                          Collectors.groupingBy(
                              it -> it.path("traceId").asText(), Collectors.counting())),
              it -> it.size() > 4 && it.values().stream().allMatch(spans -> spans == 6));
      assertThat(sizes).hasSizeLessThan(16);
    } finally {
      Kamon.reconfigure(before);
    }
  }

  /** How long requests took, where there were some of the kind. */
  private static Optional<JsonNode> measured(JsonNode metric) {
    return metric.path("name").asText().equals("signalbox.http.request.duration")
        ? StreamSupport.stream(metric.at("/histogram/dataPoints").spliterator(), false)
            .filter(it -> it.path("count").asLong() > 0)
            .findFirst()
        : Optional.empty();
  }

  @Test
  void metricsAreCountedFromTheStart() throws Exception {
    client.get("/v1/runs").expect(200);
    JsonNode requests =
        found(
                "/v1/metrics",
                "/resourceMetrics/0/scopeMetrics/0/metrics",
                it -> it.path("name").asText().equals("signalbox.http.requests"))
            .getFirst();
    assertThat(requests.at("/sum/aggregationTemporality").asInt()).isEqualTo(2);
    JsonNode times =
        found(
                "/v1/metrics",
                "/resourceMetrics/0/scopeMetrics/0/metrics",
                it -> measured(it).isPresent())
            .stream()
            .flatMap(it -> measured(it).stream())
            .findFirst()
            .orElseThrow();
    long all = 0;
    for (JsonNode count : times.path("bucketCounts")) {
      all += count.asLong();
    }
    assertThat(times.path("count").asLong()).isEqualTo(all);
    assertThat(times.path("bucketCounts")).hasSize(times.path("explicitBounds").size() + 1);
  }

  @Test
  void anInvalidTraceHeaderIsIgnored() throws Exception {
    for (String odd :
        List.of(
            "x",
            "---",
            "00-" + TRACE + "-00f067aa0ba902b7-zz",
            "00-" + TRACE + "-00f067aa0ba902b7-",
            "00-zz-zz-01",
            "00-" + "0".repeat(32) + "-" + "0".repeat(16) + "-01",
            "00-" + "f".repeat(4_000) + "-00f067aa0ba902b7-01")) {
      client.get("/v1/runs", "traceparent", odd, "tracestate", odd).expect(200);
    }
  }

  @Test
  void requestRunsAgentModelAndToolAreOneTree() throws Exception {
    String trace = "5bf92f3577b34da6a3ce929d0e0e4737";
    client
        .put(
            "/v1/agents/clerk",
            "{model: scripted/clerk, tools: [echo], script: [{tool: echo, arguments: {a: xyzzy}}, {reply: xyzzy}]}")
        .expect(201);
    client.deploy("inner", "do: [{ask: {call: agent, with: {agent: clerk, message: xyzzy}}}]");
    client.deploy(
        "outer",
        "do: [{go: {run: {workflow: {namespace: journey, name: inner, version: '1.0.0'}}}}]");
    client.begin("outer", "", "traceparent", "00-" + trace + "-00f067aa0ba902b7-01").expect(201);
    List<JsonNode> all = Eventually.get("all spans", () -> inTrace(trace), it -> it.size() >= 7);
    Map<String, String> names = new HashMap<>(Map.of("00f067aa0ba902b7", "the caller"));
    all.forEach(it -> names.put(it.path("spanId").asText(), it.path("name").asText()));
    assertThat(all)
        .map(it -> names.get(it.path("parentSpanId").asText()) + " > " + it.path("name").asText())
        .containsExactlyInAnyOrder(
            "the caller > POST /v1/runs",
            "POST /v1/runs > invoke_workflow outer",
            "invoke_workflow outer > invoke_workflow inner",
            "invoke_workflow inner > invoke_agent clerk",
            "invoke_agent clerk > chat clerk",
            "invoke_agent clerk > execute_tool echo",
            "invoke_agent clerk > chat clerk");
    assertThat(all.toString()).doesNotContain("xyzzy");
  }

  @Test
  void contentIsSentWhereTheOperatorAsksForIt() throws Exception {
    Instant start = Instant.now();
    Config before = Kamon.config();
    Kamon.reconfigure(
        ConfigFactory.parseString("signalbox.telemetry.content = true").withFallback(before));
    try {
      client.put("/v1/agents/open", "{model: scripted/open, script: [{reply: Blue}]}").expect(201);
      client.post("/v1/agents/open/sessions/s/messages", "{content: Which colour}").expect(200);
      sendGuardedContent();
      chat("", "a".repeat(32), "\"Long\" ".repeat(9_000));
      chat("/jobs/open", "b".repeat(32), "Which shape");
    } finally {
      Kamon.reconfigure(before);
    }
    assertThat(spans("chat open").toString())
        .contains("gen_ai.input.messages", "Which colour", "gen_ai.output.messages", "Blue");
    String cut = attribute(modelSpan("a".repeat(32)), "gen_ai.input.messages");
    assertThat(cut).hasSizeLessThanOrEqualTo(16_384);
    assertThat(tree(cut).at("/0/parts/0/content").asText()).startsWith("\"Long").endsWith("…");
    assertThat(modelSpan("b".repeat(32)).toString()).contains("Which shape", "Round");
    assertThat(modelSpan("c".repeat(32)).toString())
        .contains("Which card")
        .doesNotContain("4111 1111");
    assertThat(attribute(spans("chat open").getFirst(), "gen_ai.conversation.id")).isNotEmpty();
    for (String name : List.of("chat guarded", "execute_tool echo")) {
      List<JsonNode> both =
          Eventually.get(
              name,
              () -> spans(name).stream().filter(it -> !startedBefore(it, start)).toList(),
              it -> it.size() == 2);
      assertThat(both.toString()).contains("Green").doesNotContain("4111 1111");
    }
  }

  private static Said answer(RecordingService.Received request) throws Exception {
    if (request.body().contains("xyzzy")) {
      return StubOpenAiModel.streams("xyzzy");
    }
    if (request.body().contains("Call it")) {
      return StubOpenAiModel.message(
          "{tool_calls: [{id: call_7, type: function, function: {name: sky, arguments: '{}'}}]}");
    }
    return StubOpenAiModel.says(
        request.body().contains("Which card") ? "card 4111 1111 1111 1111" : "Round");
  }

  private static String parent(String trace) {
    return "00-" + trace + "-00f067aa0ba902b7-01";
  }

  private static String attribute(JsonNode span, String key) {
    return span.path("attributes")
        .valueStream()
        .filter(it -> it.path("key").asText().equals(key))
        .map(it -> it.at("/value/stringValue").asText())
        .findFirst()
        .orElse("");
  }

  private void chat(String base, String trace, String text) throws Exception {
    ObjectNode body = Json.object().put("model", "openai/m");
    body.putArray("messages").addObject().put("role", "user").put("content", text);
    client
        .post(base + "/v1/chat/completions", body.toString(), "traceparent", parent(trace))
        .expect(200);
  }

  private void callInJob(String tool, String trace) throws Exception {
    String message =
        "{jsonrpc: '2.0', id: 1, method: tools/call, params: {name: %s, _meta: {traceparent: %s}}}"
            .formatted(tool, parent(trace));
    client.post("/jobs/traced/mcp", Client.yaml(message).toString()).expect(200);
  }

  private void putTool(String name, String path, String fields, int status) throws Exception {
    client
        .put(
            "/v1/tools/" + name,
            "{kind: http, description: T, config: {url: '%s'}, %s}"
                .formatted(OUTSIDE.url() + path, fields))
        .expect(status);
  }

  @Test
  void eachCallOfAJobIsInTheTraceOfItsRequest() throws Exception {
    putTool("sky", "/pay/sky", "risk: read", 201);
    chat("/jobs/traced", "1".repeat(32), "Hello");
    chat("/jobs/traced", "2".repeat(32), "Call it");
    callInJob("sky", "3".repeat(32));

    assertThat(OUTSIDE.received("/chat").getLast().header("traceparent"))
        .contains(
            "00-%s-%s-01"
                .formatted("2".repeat(32), modelSpan("2".repeat(32)).path("spanId").asText()));
    JsonNode call = spans("execute_tool sky").getFirst();
    assertThat(call.path("traceId").asText()).isEqualTo("3".repeat(32));
    assertThat(call.path("parentSpanId"))
        .isEqualTo(spans("tools/call sky").getFirst().path("spanId"));
    assertThat(attribute(call, "gen_ai.tool.call.id")).isEqualTo("call_7");
    found(
        "/v1/metrics",
        "/resourceMetrics/0/scopeMetrics/0/metrics",
        it -> it.path("name").asText().equals("gen_ai.client.inference.duration"));
  }

  @Test
  void aDeniedCallHasOneSpanOnEveryPath() throws Exception {
    putTool("barred", "/barred", "risk: read", 201);
    client
        .put(
            "/v1/policies/bar",
            "rules: [{id: never, effect: deny, tools: [barred], when: '!has(arguments.pass)'}]")
        .expect(201);
    client
        .put(
            "/v1/agents/tries",
            "{model: scripted/tries, tools: [barred], script: [{tool: barred, arguments: {}}, {reply: ok}]}")
        .expect(201);
    client.post("/v1/tools/barred/call", "{arguments: {a: xyzzy}}");
    client.post("/v1/agents/tries/sessions/s/messages", "{content: Hi}").expect(200);
    callInJob("barred", "4".repeat(32));
    client.put("/v1/roles/narrow", "permissions: ['model:openai/m:call']").expect(201);
    String key =
        client
            .post("/v1/keys", "{principal: 'service:narrow', roles: [narrow]}")
            .json()
            .path("secret")
            .asText();
    client
        .as(key)
        .post(
            "/v1/chat/completions",
            Client.yaml("{model: openai/barred, messages: [{role: user, content: xyzzy}]}")
                .toString())
        .expect(403);

    assertThat(spans("chat openai/barred")).hasSize(1);
    assertThat(spans("execute_tool barred"))
        .hasSize(3)
        .allSatisfy(
            it -> {
              assertThat(attribute(it, "signalbox.rule")).contains("never");
              assertThat(it.at("/status/message").asText()).isNotEmpty();
            });
  }

  @Test
  void anErrorWithStatus200FailsTheCallItsActionAndItsSpan() throws Exception {
    putTool("pay", "/pay", "risk: write, failsWhen: '.ok =='", 422);
    putTool(
        "pay",
        "/pay/order",
        "risk: write, failsWhen: '.ok == false', action: {identity: [/order]}",
        201);
    Config before = Kamon.config();
    assertThat(client.post("/v1/tools/pay/call", "{arguments: {order: 1}}").json().toString())
        .contains("tool_error", "no funds");
    Kamon.reconfigure(
        ConfigFactory.parseString("signalbox.telemetry.content = true").withFallback(before));
    try {
      client.post("/v1/tools/pay/call", "{arguments: {order: 1}}");
    } finally {
      Kamon.reconfigure(before);
    }

    assertThat(OUTSIDE.received("/pay/order")).as("a failed action frees its identity").hasSize(2);
    List<JsonNode> both =
        Eventually.get("spans", () -> spans("execute_tool pay"), it -> it.size() == 2);
    assertThat(both).allMatch(it -> attribute(it, "error.type").equals("tool_error"));
    assertThat(both).anyMatch(it -> !it.toString().contains("no funds"));
    assertThat(both).anyMatch(it -> it.at("/status/message").asText().contains("no funds"));
  }

  private static boolean startedBefore(JsonNode span, Instant time) {
    return span.path("startTimeUnixNano").asLong() / 1_000_000 < time.toEpochMilli();
  }

  /**
   * Makes a model call and a tool call that a guardrail redacts, and one of each that it passes.
   */
  private void sendGuardedContent() throws Exception {
    client
        .put(
            "/v1/guardrails/cards",
            "checks: [{detector: card, 'on': [output, result], action: redact}]")
        .expect(201);
    try {
      chat("", "c".repeat(32), "Which card");
      for (String text : List.of("Green", "card 4111 1111 1111 1111")) {
        client.put(
            "/v1/agents/guarded",
            "{model: scripted/guarded, script: [{reply: %s}]}".formatted(text));
        client
            .post("/v1/agents/guarded/sessions/s" + text.length() + "/messages", "{content: Hi}")
            .expect(200);
        client.post("/v1/tools/echo/call", "{arguments: {text: %s}}".formatted(text)).expect(200);
      }
    } finally {
      client.send("DELETE", "/v1/guardrails/cards", "").expect(204);
    }
  }
}
