package io.signalbox.bench.kit;

import java.io.IOException;

/** A workflow of five sequential tool calls, each of which returns immediately. */
public final class FiveStepWorkflow {
  public static final int STEPS = 5;

  private static final String START_REQUEST =
      """
      {"workflow": {"namespace": "bench", "name": "five"}}\
      """;

  private FiveStepWorkflow() {}

  /** Deploys the workflow for the connection's tenant. */
  public static void deploy(BenchHttpConnection client) throws IOException {
    StringBuilder yaml =
        new StringBuilder(
            "document: {dsl: '1.0.3', namespace: bench, name: five, version: '1.0.0'}\ndo:\n");
    for (int step = 1; step <= STEPS; step++) {
      yaml.append("  - step")
          .append(step)
          .append(": {call: tool, with: {tool: echo, arguments: {n: 1}}}\n");
    }
    client.deploy(yaml.toString());
  }

  /** Starts a run and waits for it to end. Returns false if the server was too busy to start it. */
  public static boolean run(BenchHttpConnection client) throws IOException {
    BenchHttpConnection.Response response =
        client.post("/v1/runs?wait=PT60S", START_REQUEST, "application/json");
    if (response.status() == 503 || response.status() == 429) {
      return false;
    }
    if (response.status() != 201 || !response.body().contains("\"status\":\"completed\"")) {
      throw new IOException("A run request received an unexpected response: " + response);
    }
    return true;
  }

  /** A caller that starts runs one after another and retries when the server is busy. */
  public record Caller(BenchHttpConnection client) implements ClosedLoopLoad.Caller {
    @Override
    public void call() throws IOException {
      while (!run(client)) {
        Thread.onSpinWait();
      }
    }

    @Override
    public void close() throws IOException {
      client.close();
    }
  }
}
