package io.signalbox.bench.suites;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.BenchmarkResults;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.ScratchDirectory;
import io.signalbox.bench.model.ProcessUsage;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Measures an evaluation of a suite with recorded replies. It records jobs in which model calls and
 * tool calls alternate, exports them, and evaluates the files on a new gateway that has no provider
 * and no tool.
 */
public final class SuitesBenchmark implements Benchmark {

  private static final String JSON = "application/json";

  @Override
  public Set<String> options() {
    return Set.of("cases", "calls", "parallelism", "record");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    int cases = options.number("cases", options.quick() ? 20 : 200);
    int rounds = Math.max(1, options.number("calls", 10) / 2);
    BenchmarkResults results = new BenchmarkResults();
    try (ScratchDirectory scratch = ScratchDirectory.create()) {
      JsonNode files = record(scratch.folder().resolve("recording"), cases, rounds);
      ProgressLog.print("evaluating on an empty gateway");
      try (GatewayProcess gateway =
              GatewayProcess.startAsUser(
                  scratch.folder().resolve("empty"),
                  GatewayProcess.flightRecorderFlags(options.text("record").map(Path::of)));
          BenchHttpConnection http = gateway.connect()) {
        long database = findDatabase(scratch.folder().resolve("empty"));
        long start = System.nanoTime();
        Duration cpu = gateway.cpuTime();
        double databaseMs = ProcessUsage.of(database).cpuMs();
        Duration client = clientCpuTime();
        post(http, "/v1/suites/bench/import", Json.object().set("files", files));
        results.put("importSeconds", (System.nanoTime() - start) / 1e9);
        ObjectNode request = Json.object().put("parallelism", options.number("parallelism", 8));
        request.putObject("subject").put("kind", "recording");
        JsonNode report = post(http, "/v1/suites/bench/evaluations", request);
        while (report.path("status").asText().equals("running")) {
          report = read(http.get("/v1/evaluations/" + report.path("id").asText() + "?wait=PT10S"));
        }
        results.put("totalSeconds", (System.nanoTime() - start) / 1e9);
        results.put("gatewayCpuSeconds", gateway.cpuTime().minus(cpu).toMillis() / 1e3);
        results.put("databaseCpuSeconds", (ProcessUsage.of(database).cpuMs() - databaseMs) / 1e3);
        results.put("clientCpuSeconds", clientCpuTime().minus(client).toMillis() / 1e3);
        results.count("cases", cases);
        results.count("callsPerCase", 2L * rounds);
        results.count("passed", report.at("/trials/passed").asInt());
        results.print(options);
        if (!report.path("passed").asBoolean()) {
          ProgressLog.print(
              "the first trials: "
                  + http.get("/v1/evaluations/" + report.path("id").asText() + "/trials?limit=3")
                      .body());
        }
        return report.path("passed").asBoolean() ? 0 : 1;
      }
    }
  }

  /** Returns the process ID of the embedded PostgreSQL, which is no child of its gateway. */
  private static long findDatabase(Path data) throws IOException {
    try (Stream<Path> files = Files.find(data, 3, (it, _) -> it.endsWith("postmaster.pid"))) {
      return Long.parseLong(Files.readAllLines(files.findFirst().orElseThrow()).getFirst());
    }
  }

  private static Duration clientCpuTime() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
  }

  private static JsonNode record(Path data, int cases, int rounds) throws IOException {
    ProgressLog.print("recording " + cases + " jobs");
    HttpServer service =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    service.createContext("/", SuitesBenchmark::answer);
    service.start();
    String url = "http://127.0.0.1:" + service.getAddress().getPort();
    try (GatewayProcess gateway = GatewayProcess.startAsUser(data, List.of());
        BenchHttpConnection http = gateway.connect()) {
      read(
          http.put(
              "/v1/providers/bench", "{\"kind\": \"openai\", \"baseUrl\": \"" + url + "/v1\"}"));
      read(
          http.put(
              "/v1/tools/book",
              "{\"kind\": \"http\", \"description\": \"Books an item.\", \"risk\": \"write\", \"config\": {\"method\": \"POST\", \"url\": \""
                  + url
                  + "/book\"}}"));
      for (int i = 0; i < cases; i++) {
        runJob(http, "order-" + i, rounds);
        post(
            http,
            "/v1/suites/bench/cases",
            Json.object().set("jobs", Json.tree(List.of("order-" + i))));
      }
      ArrayNode files = Json.MAPPER.createArrayNode();
      ObjectNode request = Json.object();
      do {
        JsonNode page = post(http, "/v1/suites/bench/export", request);
        files.addAll((ArrayNode) page.path("files"));
        request.put("cursor", page.path("nextCursor").asText());
      } while (!request.path("cursor").asText().isEmpty());
      return files;
    } finally {
      service.stop(0);
    }
  }

  private static void runJob(BenchHttpConnection http, String job, int rounds) throws IOException {
    ObjectNode request = Json.object().put("model", "bench/m");
    request
        .putArray("tools")
        .addObject()
        .put("type", "function")
        .putObject("function")
        .put("name", "book")
        .putObject("parameters")
        .put("type", "object");
    ArrayNode messages = request.putArray("messages");
    messages
        .addObject()
        .put("role", "system")
        .put("content", "You book the items of an order, one at a time. ".repeat(40));
    messages.addObject().put("role", "user").put("content", "Book the items of " + job + ".");
    for (int round = 0; round < rounds; round++) {
      JsonNode reply =
          post(http, "/jobs/" + job + "/v1/chat/completions", request).at("/choices/0/message");
      ObjectNode call =
          Json.object().put("jsonrpc", "2.0").put("id", round).put("method", "tools/call");
      call.putObject("params")
          .put("name", "book")
          .set(
              "arguments",
              Json.MAPPER.readTree(reply.at("/tool_calls/0/function/arguments").asText()));
      JsonNode result = read(http.post("/jobs/" + job + "/mcp?hold=30", call.toString(), JSON));
      messages
          .add(reply)
          .addObject()
          .put("role", "tool")
          .put("tool_call_id", reply.at("/tool_calls/0/id").asText())
          .put("content", result.at("/result/content/0/text").asText());
    }
  }

  /**
   * A stand-in for the booking service, and for a model that asks for one booking in every reply.
   */
  private static void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      int item = Json.MAPPER.readTree(exchange.getRequestBody()).path("messages").size() / 2;
      byte[] body =
          (item == 0
                  ? "{\"booked\": true}"
                  : """
          {"choices": [{"finish_reason": "tool_calls", "message": {"role": "assistant", "tool_calls": [{"id": "call%1$d",
          "type": "function", "function": {"name": "book", "arguments": "{\\"item\\": %1$d}"}}]}}],
          "usage": {"prompt_tokens": 500, "completion_tokens": 20}}"""
                      .formatted(item))
              .getBytes(StandardCharsets.UTF_8);
      exchange.getResponseHeaders().set("Content-Type", JSON);
      exchange.getResponseHeaders().set("Connection", "close");
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private static JsonNode post(BenchHttpConnection http, String path, JsonNode body)
      throws IOException {
    return read(http.post(path, body.toString(), JSON));
  }

  private static JsonNode read(BenchHttpConnection.Response response) throws IOException {
    if (response.status() >= 300) {
      throw new IOException("The gateway refused a request: " + response);
    }
    return Json.MAPPER.readTree(response.body());
  }
}
