package io.signalbox.sandbox;

import io.signalbox.sandbox.github.SimulatedGitHub;
import io.signalbox.sandbox.github.SimulatedPullRequests;
import io.signalbox.sandbox.jira.SimulatedJira;
import io.signalbox.sandbox.slack.SimulatedSlack;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Starts the sandbox: {@code --port N --data DIR --seed DIR [--token TEXT]}. */
public final class Sandbox {
  /** The default token that clients must send. It is not secret, because the services are stubs. */
  public static final String TOKEN = "sandbox";

  private Sandbox() {}

  /** Serves until the process is stopped. Prints one line when it is ready. */
  public static void main(String[] args) throws IOException {
    int port = 7430;
    Path data = Path.of("sandbox-data");
    Path seed = Path.of(".");
    String token = TOKEN;
    for (int i = 0; i + 1 < args.length; i += 2) {
      switch (args[i]) {
        case "--port" -> port = Integer.parseInt(args[i + 1]);
        case "--data" -> data = Path.of(args[i + 1]);
        case "--seed" -> seed = Path.of(args[i + 1]);
        case "--token" -> token = args[i + 1];
        default -> exitWithUsage();
      }
    }
    if (args.length % 2 != 0) {
      exitWithUsage();
    }
    SandboxServer server = start(port, data, seed, token);
    System.out.println("sandbox ready " + server.url());
  }

  /** Starts all simulated services. Port 0 selects a free port. */
  public static SandboxServer start(int port, Path data, Path seed, String token)
      throws IOException {
    SandboxJournal journal = SandboxJournal.open(data);
    return SandboxServer.start(
        port,
        journal,
        List.of(
            new SimulatedGitHub(token, SimulatedPullRequests.load(seed), journal),
            new SimulatedJira(token, journal),
            new SimulatedSlack(token, journal)));
  }

  private static void exitWithUsage() {
    System.err.println(
        "usage: sandbox [--port N] [--data DIR] [--seed DIR with NAME.json and NAME.diff] [--token"
            + " TEXT]");
    System.exit(2);
  }
}
