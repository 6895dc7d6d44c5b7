package io.signalbox.cli.demo;

import io.signalbox.cli.CliException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/**
 * The {@code demo} command, which runs the compliance example against a sandbox, kills the server
 * twice, and checks the outcome.
 */
@CommandLine.Command(
    name = "demo",
    mixinStandardHelpOptions = true,
    description = {
      "Run the compliance review of a pull request against simulated GitHub, Jira and Slack",
      "services. The server is killed twice during the run. The exit code is 1 if any side effect",
      "was lost or happened twice. Without a terminal, the demo approves the simulated request."
    })
public final class DemoCommand implements Callable<Integer> {
  /** The mutually exclusive options that supply the decision. */
  static final class DecisionOptions {
    @Option(names = "--approve", description = "Approve the request without prompting.")
    private boolean approve;

    @Option(names = "--reject", description = "Reject the request without prompting.")
    private boolean reject;

    DemoDecision decision() {
      return approve ? DemoDecision.APPROVE : reject ? DemoDecision.REJECT : DemoDecision.ASK;
    }
  }

  @ArgGroup private DecisionOptions decisionOptions = new DecisionOptions();

  @Option(
      names = "--port",
      paramLabel = "N",
      description = "The server port. Defaults to any free port.")
  private int port;

  @Option(
      names = "--db-url",
      paramLabel = "URL",
      description = "The URL of your own PostgreSQL database.")
  private Optional<String> database = Optional.empty();

  @Option(names = "--keep", description = "Keep the demo directory.")
  private boolean keep;

  @Override
  public Integer call() throws CliException {
    DemoDecision decision = decisionOptions.decision();
    DemoConsole console = new DemoConsole();
    DemoWorkspace workspace = DemoWorkspace.create();
    try (DemoCleanup cleanup = new DemoCleanup(workspace)) {
      return runDemo(console, workspace, cleanup, decision);
    }
  }

  private int runDemo(
      DemoConsole console, DemoWorkspace workspace, DemoCleanup cleanup, DemoDecision decision)
      throws CliException {
    try {
      console.heading("Starting the sandbox and the server");
      console.note("folder " + workspace.directory());
      if (keep) {
        cleanup.keepDirectory();
      }
      DemoSandbox sandbox = cleanup.add(DemoSandbox.start(workspace, console), DemoSandbox::stop);
      DemoServer server =
          cleanup.add(
              new DemoServer(workspace, port, database, sandbox.url(), console), DemoServer::stop);
      server.start();
      List<String> violations = new DemoScenario(console, server, sandbox, workspace).run(decision);
      return printResult(console, violations, cleanup);
    } catch (CliException failure) {
      cleanup.keepDirectory();
      console.failure("The demo failed. Its directory is kept: " + workspace.directory());
      throw failure;
    }
  }

  private int printResult(DemoConsole console, List<String> violations, DemoCleanup cleanup) {
    console.heading("The outcome");
    if (violations.isEmpty()) {
      console.success("Every effect happened exactly once, although the server was killed twice.");
      console.success(
          "No completed task was started again. The call in flight became unknown, was probed, and"
              + " was then settled.");
      return 0;
    }
    cleanup.keepDirectory();
    violations.forEach(console::failure);
    return 1;
  }

  /** Stops everything that the demo started, in reverse order, even if the demo is interrupted. */
  private static final class DemoCleanup implements AutoCloseable {
    private final DemoWorkspace workspace;
    private final Deque<Runnable> stopActions = new ArrayDeque<>();
    private final Thread shutdownHook = Thread.ofPlatform().name("end").unstarted(this::cleanUp);
    private boolean keep;

    DemoCleanup(DemoWorkspace workspace) {
      this.workspace = workspace;
      Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    synchronized <T> T add(T resource, Consumer<T> stopAction) {
      stopActions.push(() -> stopAction.accept(resource));
      return resource;
    }

    /** Keeps the demo directory so that the user can inspect it. */
    synchronized void keepDirectory() {
      keep = true;
    }

    private synchronized void cleanUp() {
      while (!stopActions.isEmpty()) {
        stopActions.pop().run();
      }
      if (!keep) {
        keep = true;
        workspace.delete();
      }
    }

    @Override
    public void close() {
      cleanUp();
      if (!shutdownHook.isAlive()) {
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
      }
    }
  }
}
