package io.signalbox.cli;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import picocli.CommandLine;
import picocli.CommandLine.Parameters;

/** The {@code watch} command, which follows a run's history until the run ends. */
@CommandLine.Command(
    name = "watch",
    description = "Follow a run from start to end. With --json, print one event per line.")
final class WatchCommand extends ServerCommand {
  private static final Duration MAX_OUTAGE = Duration.ofMinutes(1);

  @Parameters(index = "0", paramLabel = "RUN", description = "The run ID.")
  private String run = "";

  @CommandLine.Option(
      names = "--words",
      description = "Print only what the members of a crew say, without the history.")
  private boolean wordsOnly;

  @Override
  protected int execute(GatewayClient client) throws CliException {
    String id = new ShortIdResolver(client).run(run);
    if (!wordsOnly) {
      return follow(client, id, isJsonOutput(), out);
    }
    String path = CliPathEncoder.encode(id);
    new CrewWordsReader(client, path, MAX_OUTAGE)
        .follow(isJsonOutput() ? it -> out.println(it) : new CrewWordsPrinter(id, out)::print);
    return client.get("/v1/runs/" + path).path("status").asText().equals("completed") ? 0 : 1;
  }

  private static boolean mayHaveMembers(CliHistoryEvent event) {
    return event.data().at("/arguments/conversation").isTextual()
        || event.data().at("/workflow/namespace").asText().equals("crews")
        || event.data().path("hasAgents").asBoolean();
  }

  private static void printWords(GatewayClient client, String run, TerminalWriter out) {
    try {
      new CrewWordsReader(client, CliPathEncoder.encode(run), MAX_OUTAGE)
          .follow(new CrewWordsPrinter(run, out)::print);
    } catch (CliException e) {
      TerminalWriter.standardError()
          .println("The members' words cannot be shown: " + e.getMessage());
    }
  }

  static int follow(GatewayClient client, String run, boolean jsonOutput, TerminalWriter out)
      throws CliException {
    AtomicReference<String> lastType = new AtomicReference<>("");
    Thread words = Thread.ofVirtual().unstarted(() -> printWords(client, run, out));
    new HistoryStreamReader(client, CliPathEncoder.encode(run), MAX_OUTAGE)
        .follow(
            event -> {
              lastType.set(event.type());
              if (!jsonOutput && words.getState() == Thread.State.NEW && mayHaveMembers(event)) {
                words.start();
              }
              if (jsonOutput) {
                out.println(event.toJson());
              } else if (HistoryEventFormatter.isVisible(event)) {
                out.println(HistoryEventFormatter.format(event));
              }
            });
    try {
      words.join(MAX_OUTAGE.toMillis());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return lastType.get().equals("workflow.completed") ? 0 : 1;
  }
}
