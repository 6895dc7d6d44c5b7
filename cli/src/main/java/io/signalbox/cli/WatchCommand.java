package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Parameters;

/** The {@code watch} command, which follows a run's history until the run ends. */
@CommandLine.Command(
    name = "watch",
    description = {
      "Follow a run from start to end. With --json, print one event per line.",
      "The exit code is 0 only if the run completed."
    })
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
    Consumer<JsonNode> printer =
        isJsonOutput() ? it -> out.println(it) : new CrewWordsPrinter(id, out)::print;
    followWords(client, path, printer);
    return client.get("/v1/runs/" + path).path("status").asText().equals("completed") ? 0 : 1;
  }

  private static boolean mayHaveMembers(CliHistoryEvent event) {
    return event.data().at("/arguments/conversation").isTextual()
        || event.data().at("/workflow/namespace").asText().equals("crews")
        || event.data().path("hasAgents").asBoolean();
  }

  private static void printWords(GatewayClient client, String run, TerminalWriter out) {
    try {
      followWords(client, CliPathEncoder.encode(run), new CrewWordsPrinter(run, out)::print);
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

  /**
   * Streams the words of a crew's members until the run ends, and resumes after a lost connection.
   */
  private static void followWords(GatewayClient client, String runId, Consumer<JsonNode> consumer)
      throws CliException {
    AtomicReference<String> cursor = new AtomicReference<>("0");
    Exception cause = new IOException("the stream ended");
    long lastContactNanos = System.nanoTime();
    // A stream also closes when its server shuts down, so only one that began after the end of
    // the run is known to be complete.
    boolean ended = false;
    while (System.nanoTime() - lastContactNanos < MAX_OUTAGE.toNanos()) {
      boolean connected = false;
      try (Stream<JsonNode> events = client.stream("/v1/runs/" + runId + "/words", cursor.get())) {
        connected = true;
        events
            .filter(it -> it.has("id"))
            .forEach(
                it -> {
                  cursor.set(it.get("id").asText());
                  consumer.accept(it);
                });
        if (ended) {
          return;
        }
        ended = HistoryStreamReader.hasRunEnded(client, runId);
      } catch (IOException | UncheckedIOException disconnected) {
        cause = disconnected;
        ended = false;
      } catch (CliException failure) {
        if (failure.status() < 500 && !connected) {
          throw failure;
        }
        cause = failure;
      }
      lastContactNanos = connected ? System.nanoTime() : lastContactNanos;
      if (!ended) {
        PollDelay.sleep(HistoryStreamReader.RECONNECT_DELAY);
      }
    }
    throw client.unreachable(cause);
  }

  /**
   * Prints the words of a crew's members. Each line is printed once it is complete and names its
   * speaker, so members who speak at the same time remain readable.
   */
  private static final class CrewWordsPrinter {
    private final String run;
    private final TerminalWriter out;
    private final Map<List<String>, String> partial = new HashMap<>();
    private final Map<List<String>, String> printed = new HashMap<>();

    CrewWordsPrinter(String run, TerminalWriter out) {
      this.run = run;
      this.out = out;
    }

    void print(JsonNode event) {
      List<String> speaker = List.of(event.path("run").asText(), event.path("by").asText());
      String text = event.path("text").asText();
      String before = printed.getOrDefault(speaker, "");
      if (event.path("type").asText().equals("words")) {
        String whole =
            event.path("first").asBoolean() ? text : partial.getOrDefault(speaker, "") + text;
        partial.put(speaker, whole);
        text = whole.substring(0, whole.lastIndexOf('\n') + 1);
        printed.put(speaker, text);
      } else {
        partial.remove(speaker);
        printed.remove(speaker);
      }
      String crew = speaker.getFirst().equals(run) ? "" : event.path("crew").asText() + "/";
      String label =
          crew + speaker.getLast() + (event.has("to") ? " → " + event.get("to").asText() : "");
      text.substring(text.startsWith(before) ? before.length() : 0)
          .lines()
          .forEach(it -> out.println(AnsiStyle.CYAN.apply(label + ": "), it));
    }
  }
}
