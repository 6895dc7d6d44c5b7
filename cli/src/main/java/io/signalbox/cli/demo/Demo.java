package io.signalbox.cli.demo;

import io.signalbox.cli.Trouble;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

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
      "was lost or happened twice."
    })
public final class Demo implements Callable<Integer> {
  /** The mutually exclusive options that supply the decision. */
  static final class Answer {
    @Option(names = "--approve", description = "Approve the request without prompting.")
    private boolean approve;

    @Option(names = "--reject", description = "Reject the request without prompting.")
    private boolean reject;

    Decision decision() {
      return approve ? Decision.APPROVE : reject ? Decision.REJECT : Decision.ASK;
    }
  }

  @Spec private CommandSpec spec = CommandSpec.create();

  @ArgGroup private Answer answer = new Answer();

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
  public Integer call() throws Trouble {
    Decision decision = answer.decision();
    if (decision == Decision.ASK && !canAsk()) {
      throw new ParameterException(
          spec.commandLine(), "There is no terminal to prompt on. Pass --approve or --reject.");
    }
    Stage stage = new Stage();
    Place place = Place.fresh();
    try (Cast cast = new Cast(place)) {
      return play(stage, place, cast, decision);
    }
  }

  private int play(Stage stage, Place place, Cast cast, Decision decision) throws Trouble {
    try {
      stage.chapter("Starting the sandbox and the server");
      stage.note("folder " + place.folder());
      if (keep) {
        cast.keepFolder();
      }
      Outside outside = cast.add(Outside.start(place, stage), Outside::stop);
      Server server =
          cast.add(new Server(place, port, database, outside.url(), stage), Server::stop);
      server.start();
      List<String> faults = new Story(stage, server, outside, place).tell(decision);
      return verdict(stage, faults, cast);
    } catch (Trouble trouble) {
      cast.keepFolder();
      stage.bad("The demo failed. Its directory is kept: " + place.folder());
      throw trouble;
    }
  }

  private int verdict(Stage stage, List<String> faults, Cast cast) {
    stage.chapter("The outcome");
    if (faults.isEmpty()) {
      stage.good("Every effect happened exactly once, although the server was killed twice.");
      stage.good(
          "No completed task was started again. The call in flight became unknown, was probed, and"
              + " was then settled.");
      return 0;
    }
    cast.keepFolder();
    faults.forEach(stage::bad);
    return 1;
  }

  /** The launcher sets this property if both standard input and standard output are a terminal. */
  private static boolean canAsk() {
    return Boolean.getBoolean("signalbox.asks");
  }
}
