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

  @Override
  protected int execute(GatewayClient client) throws CliException {
    return follow(client, new ShortIdResolver(client).run(run), isJsonOutput(), out);
  }

  static int follow(GatewayClient client, String run, boolean jsonOutput, TerminalWriter out)
      throws CliException {
    AtomicReference<String> lastType = new AtomicReference<>("");
    new HistoryStreamReader(client, CliPathEncoder.encode(run), MAX_OUTAGE)
        .follow(
            event -> {
              lastType.set(event.type());
              if (jsonOutput) {
                out.println(event.toJson());
              } else if (HistoryEventFormatter.isVisible(event)) {
                out.println(HistoryEventFormatter.format(event));
              }
            });
    return lastType.get().equals("workflow.completed") ? 0 : 1;
  }
}
