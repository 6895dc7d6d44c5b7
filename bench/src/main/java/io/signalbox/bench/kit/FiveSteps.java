package io.signalbox.bench.kit;

import java.io.IOException;

/** A workflow of five sequential tool calls, each of which returns immediately. */
public final class FiveSteps {
  public static final int STEPS = 5;

  private static final String START =
      """
      {"workflow": {"namespace": "bench", "name": "five"}}\
      """;

  private FiveSteps() {}

  /** Deploys the workflow for the connection's tenant. */
  public static void deploy(Wire wire) throws IOException {
    StringBuilder yaml =
        new StringBuilder(
            "document: {dsl: '1.0.3', namespace: bench, name: five, version: '1.0.0'}\ndo:\n");
    for (int step = 1; step <= STEPS; step++) {
      yaml.append("  - step")
          .append(step)
          .append(": {call: tool, with: {tool: echo, arguments: {n: 1}}}\n");
    }
    wire.deploy(yaml.toString());
  }

  /** Starts a run and waits for it to end. Returns false if the server was too busy to start it. */
  public static boolean run(Wire wire) throws IOException {
    Wire.Answer answer = wire.post("/v1/runs?wait=PT60S", START, "application/json");
    if (answer.status() == 503 || answer.status() == 429) {
      return false;
    }
    if (answer.status() != 201 || !answer.body().contains("\"status\":\"completed\"")) {
      throw new IOException("A run request received an unexpected response: " + answer);
    }
    return true;
  }

  /** A caller that starts runs one after another and retries when the server is busy. */
  public record Caller(Wire wire) implements Load.Caller {
    @Override
    public void call() throws IOException {
      while (!run(wire)) {
        Thread.onSpinWait();
      }
    }

    @Override
    public void close() throws IOException {
      wire.close();
    }
  }
}
