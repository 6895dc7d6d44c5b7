package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.PrintStream;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code runs} command, which lists runs or shows one. */
@CommandLine.Command(name = "runs", description = "List runs, newest first, or show one.")
final class Runs extends Command {
  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "RUN",
      description = "The ID of the run to show.")
  private Optional<String> run = Optional.empty();

  @Option(names = "--status", paramLabel = "STATUS", description = "Filter by status.")
  private Optional<String> status = Optional.empty();

  @Option(names = "--workflow", paramLabel = "NAME", description = "Filter by workflow.")
  private Optional<String> workflow = Optional.empty();

  @Option(names = "--label", paramLabel = "KEY=VALUE", description = "Filter by label.")
  private Optional<String> label = Optional.empty();

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "The page size (default 50, at most 500).")
  private Optional<String> limit = Optional.empty();

  @Option(names = "--cursor", paramLabel = "TEXT", description = "The cursor of the next page.")
  private Optional<String> cursor = Optional.empty();

  @Override
  int carryOut(Gateway gateway) throws Trouble {
    if (run.isPresent()) {
      JsonNode one = gateway.get("/v1/runs/" + Names.segment(run.get()));
      if (forMachines()) {
        show(one);
      } else {
        print(one, out);
      }
      return 0;
    }
    Query query =
        Query.none()
            .with("status", status)
            .with("workflow", workflow)
            .with("label", label)
            .with("limit", limit)
            .with("cursor", cursor);
    JsonNode page = gateway.get("/v1/runs" + query.text());
    if (forMachines()) {
      show(page);
    } else {
      list(page);
    }
    return 0;
  }

  private void list(JsonNode page) {
    if (page.path("items").isEmpty()) {
      out.println("No runs were found.");
      return;
    }
    Table table = new Table("RUN", "WORKFLOW", "STATUS", "STARTED", "TOOK", "WAITS FOR");
    for (JsonNode it : page.path("items")) {
      String state = it.path("status").asText();
      table.row(
          Table.Cell.of(it.path("id").asText()),
          Table.Cell.of(name(it)),
          new Table.Cell(state, Ink.ofStatus(state)),
          Table.Cell.of(Words.day(it.path("startedAt").asText())),
          Table.Cell.of(took(it)),
          Table.Cell.of(String.join(", ", Words.texts(it.path("waitingFor")))));
    }
    table.print(out);
    if (page.hasNonNull("nextCursor")) {
      out.println(Ink.DIM.on("Next page: --cursor " + page.path("nextCursor").asText()));
    }
  }

  /** Prints the details of one run. */
  static void print(JsonNode run, PrintStream out) {
    String state = run.path("status").asText();
    out.println(
        Ink.BOLD.on(run.path("id").asText())
            + "  "
            + name(run)
            + "  "
            + Ink.ofStatus(state).on(state));
    out.println("started  " + Words.day(run.path("startedAt").asText()) + "  took " + took(run));
    JsonNode usage = run.path("usage");
    if (usage.path("inputTokens").asLong() + usage.path("outputTokens").asLong() > 0) {
      out.println(
          "used     %d calls, %d tokens, %.4f $"
              .formatted(
                  usage.path("calls").asLong(),
                  usage.path("inputTokens").asLong() + usage.path("outputTokens").asLong(),
                  usage.path("costMicros").asLong() / 1e6));
    }
    for (JsonNode wait : run.path("waitingFor")) {
      out.println(
          Ink.YELLOW.on("waits")
              + "    for "
              + wait.path("kind").asText()
              + " "
              + wait.path("id").asText("")
              + " "
              + wait.path("what").asText(""));
    }
    if (run.hasNonNull("error")) {
      JsonNode error = run.path("error");
      out.println(
          Ink.RED.on("error")
              + "    "
              + error.path("status").asText()
              + " "
              + error.path("title").asText()
              + ": "
              + error.path("detail").asText()
              + " at "
              + error.path("instance").asText());
    }
    if (run.hasNonNull("output")) {
      out.println("output   " + Json.pretty(run.path("output")));
    }
  }

  private static String name(JsonNode run) {
    JsonNode workflow = run.path("workflow");
    return workflow.path("namespace").asText()
        + "/"
        + workflow.path("name").asText()
        + ":"
        + workflow.path("version").asText();
  }

  private static String took(JsonNode run) {
    return Words.between(
        run.path("startedAt").asText(),
        run.hasNonNull("endedAt") ? run.path("endedAt").asText() : "");
  }
}
