package io.signalbox.bench.scale;

import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.FiveStepWorkflow;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The operations whose cost is compared between clusters of different sizes. */
enum ScaleOperation {
  /** A run of five steps. */
  RUN(1),
  /** A scripted agent's turn in a new session. */
  TURN(1),
  /** A question to another agent with its reply, and a fifth of the turn that asks five. */
  MESSAGE(5);

  private final int perRequest;

  ScaleOperation(int perRequest) {
    this.perRequest = perRequest;
  }

  /** Deploys the definitions of all operations. */
  static void deploy(BenchHttpConnection client) throws IOException {
    FiveStepWorkflow.deploy(client);
    client.put(
        "/v1/agents/echo",
        """
        {"model": "scripted/echo", "script": [{"reply": "{{message}}"}]}
        """);
    String question =
        """
        {"tool": "message.ask", "arguments": {"to": "echo", "message": "number %d"}},
        """;
    client.put(
        "/v1/agents/asker",
        """
        {"model": "scripted/asker", "messages": ["echo"], "script": [%s {"reply": "{{result.message}}"}]}
        """
            .formatted(
                IntStream.rangeClosed(1, MESSAGE.perRequest)
                    .mapToObj(question::formatted)
                    .collect(Collectors.joining())));
  }

  int perRequest() {
    return perRequest;
  }

  String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Sends one request and awaits its result. Returns false if the node was too busy for it. */
  boolean request(BenchHttpConnection client) throws IOException {
    return switch (this) {
      case RUN -> FiveStepWorkflow.run(client);
      case TURN -> ask(client, "echo", "Hello");
      case MESSAGE -> ask(client, "asker", "number " + perRequest);
    };
  }

  private static boolean ask(BenchHttpConnection client, String agent, String expected)
      throws IOException {
    String path = "/v1/agents/%s/sessions/%s/messages".formatted(agent, UUID.randomUUID());
    var response = client.post(path, "{\"content\": \"Hello\"}", "application/json");
    if (response.status() == 503 || response.status() == 429) {
      return false;
    }
    if (!Json.MAPPER.readTree(response.body()).path("reply").toString().contains(expected)) {
      throw new IOException("A message received an unexpected response: " + response);
    }
    return true;
  }
}
