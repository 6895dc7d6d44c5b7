package io.signalbox.boot;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;

/**
 * Sends typical work to the temporary server from which the launcher builds Java's startup cache.
 * The cache then contains the classes that runs need, and profiles that let later servers compile
 * hot code before their first run (decision 30).
 */
public final class StartupCacheTraining {
  private static final String JSON = "application/json";
  private static final Duration TRAINING_DURATION = Duration.ofSeconds(10);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final String WORKFLOW =
      """
      document: {dsl: '1.0.3', namespace: training, name: order, version: '1.0.0'}
      do:
        - note: {call: tool, with: {tool: echo, arguments: {item: '${ .item }', count: '${ .count }'}}}
        - choose:
            switch:
              - few: {when: '${ .count < 3 }', then: confirm}
              - many: {then: price}
        - price: {set: {item: '${ .item }', total: '${ .count * 3 }'}}
        - confirm: {call: tool, with: {tool: echo, arguments: '${ . }'}}
      """;
  private static final Map<String, String> GOVERNANCE =
      Map.of(
          "/v1/policies/training",
          """
          {"rules": [{"id": "notes", "effect": "deny", "tools": ["health"], "when": "arguments.note == ''"}]}\
          """,
          "/v1/budgets/training",
          """
          {"scope": {"tool": "health"}, "limits": {"calls": 100000000}, "period": "P1D"}\
          """,
          "/v1/guardrails/training",
          """
          {"tools": ["health"], "checks": [{"detector": "secret", "on": ["arguments", "result"], "action": "block"}]}\
          """);

  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final URI server;
  private final String key;

  private StartupCacheTraining(URI server, String key) {
    this.server = server;
    this.key = key;
  }

  /** Takes the server's address and its data folder as arguments. Fails if any request fails. */
  public static void main(String[] args)
      throws IOException, InterruptedException, ExecutionException {
    String key = Files.readString(AdminKey.file(Path.of(args[1]))).strip();
    new StartupCacheTraining(URI.create(args[0]), key).run();
  }

  private void run() throws IOException, InterruptedException, ExecutionException {
    send("POST", "/v1/workflows", "application/yaml", WORKFLOW);
    send("PUT", "/v1/tools/health", JSON, toolDefinition());
    for (Map.Entry<String, String> rule : GOVERNANCE.entrySet()) {
      send("PUT", rule.getKey(), JSON, rule.getValue());
    }
    Callable<Integer> runs = repeatedPost("/v1/runs?wait=PT20S", n -> runRequest(n % 6));
    Callable<Integer> calls =
        repeatedPost(
            "/v1/tools/health/call", n -> "{\"arguments\": {\"note\": \"call " + n + "\"}}");
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<Integer> done : threads.invokeAll(List.of(runs, runs, runs, calls))) {
        done.get();
      }
    }
  }

  private static String runRequest(int count) {
    return """
    {"workflow": {"namespace": "training", "name": "order"}, "input": {"item": "paper", "count": %d}}\
    """
        .formatted(count);
  }

  private String toolDefinition() {
    return """
    {"kind": "http", "description": "Asks this server", "risk": "read",
     "parameters": {"type": "object", "properties": {"note": {"type": "string", "maxLength": 100}}},
     "config": {"method": "get", "url": "%s"}}\
    """
        .formatted(server.resolve("/health/live"));
  }

  /** Returns a task that posts repeatedly until the training time is over. */
  private Callable<Integer> repeatedPost(String path, IntFunction<String> body) {
    return () -> {
      int done = 0;
      for (long end = System.nanoTime() + TRAINING_DURATION.toNanos();
          System.nanoTime() - end < 0;
          done++) {
        send("POST", path, JSON, body.apply(done));
      }
      return done;
    };
  }

  private void send(String method, String path, String type, String body)
      throws IOException, InterruptedException {
    HttpResponse<String> response =
        client.send(
            HttpRequest.newBuilder(server.resolve(path))
                .timeout(TIMEOUT)
                .header("Authorization", "Bearer " + key)
                .header("Content-Type", type)
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() >= 300) {
      throw new IOException(
          "The request to "
              + path
              + " failed with status "
              + response.statusCode()
              + ": "
              + response.body());
    }
  }
}
