package io.signalbox.cli.regression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.AnsiStyle;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.DisplayFormat;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.JsonText;
import io.signalbox.cli.ServerCommand;
import io.signalbox.cli.TerminalWriter;
import io.signalbox.cli.TextTable;
import java.math.BigDecimal;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code compare-models} command, which tries another model on a thread's requests. */
@CommandLine.Command(
    name = "compare-models",
    description = {
      "Send a thread's requests to another model, and compare its tool calls.",
      "No tool is executed. The exit code is 0 if the comparison completed and the model answered, whether or not it agreed."
    })
public final class CompareModelsCommand extends ServerCommand {
  private static final int CALLS_WIDTH = 400;
  private static final int MAX_TEXTS = 5;

  @Parameters(index = "0", paramLabel = "THREAD", description = "A thread's ID, or a job's name.")
  private String thread = "";

  @Parameters(index = "1", paramLabel = "MODEL", description = "The model to try.")
  private String model = "";

  @Option(names = "--budget", paramLabel = "DOLLARS", description = "The most that it may cost.")
  private Optional<BigDecimal> budget = Optional.empty();

  @Option(
      names = "--max-turns",
      paramLabel = "N",
      description = "The most requests to send (default 200, at most 1,000).")
  private Optional<Integer> maxTurns = Optional.empty();

  @Override
  protected int execute(GatewayClient client) throws CliException {
    ObjectNode request = CliJson.object().put("model", model);
    budget.ifPresent(it -> request.put("budget", it));
    maxTurns.ifPresent(it -> request.put("maxTurns", it));
    JsonNode comparison =
        client.post("/v1/threads/" + CliPathEncoder.encode(thread) + "/model-comparisons", request);
    String path = "/v1/model-comparisons/" + CliPathEncoder.encode(comparison.path("id").asText());
    try (InterruptHook _ =
        new InterruptHook(() -> client.query(path + "/cancel", CliJson.object()))) {
      TerminalWriter err = TerminalWriter.standardError();
      err.println("Sending the requests of %s to %s.".formatted(thread, model));
      int reported = 0;
      while (comparison.path("status").asText().equals("running")) {
        int total = comparison.at("/counts/total").asInt();
        int ended = total - comparison.at("/counts/pending").asInt();
        if (ended > reported) {
          reported = ended;
          err.println("[%d/%d] turns compared".formatted(ended, total));
        }
        comparison = RequestRetrier.send(() -> client.get(path + "?wait=PT2S"));
      }
    }
    JsonNode result = comparison;
    show(result, () -> print(result));
    return comparison.path("status").asText().equals("completed") && hasAnswers(comparison) ? 0 : 1;
  }

  private static boolean hasAnswers(JsonNode comparison) {
    JsonNode counts = comparison.path("counts");
    return counts.path("error").asInt() + counts.path("skipped").asInt()
        < counts.path("total").asInt();
  }

  private void print(JsonNode comparison) {
    printTurns(comparison.path("turns"));
    printTexts(comparison.path("turns"));
    if (hasAnswers(comparison)) {
      printTotals(comparison);
    } else {
      out.println("The model " + model + " answered no turn, so there is nothing to compare.");
    }
    int omitted = comparison.path("omittedTurns").asInt();
    if (omitted > 0) {
      out.println("Turns left out: " + omitted + ". Raise --max-turns to compare more.");
    }
    if (comparison.hasNonNull("detail")) {
      out.println(comparison.path("detail").asText());
    }
  }

  /**
   * Prints each different or reworded turn, and the first turn for each cause of an error or a
   * skip.
   */
  private void printTurns(JsonNode turns) {
    Set<String> causes = new HashSet<>();
    for (JsonNode turn : turns) {
      String outcome = turn.path("outcome").asText();
      if (outcome.matches("different|reworded")
          || (outcome.matches("error|skipped")
              && causes.add(turn.path("detail").asText().replaceAll("[\\d.]+", "")))) {
        var heading = AnsiStyle.BOLD.apply("Turn " + turn.path("turn").asInt() + ": " + outcome);
        out.println(heading, turn.hasNonNull("detail") ? ". " + turn.path("detail").asText() : "");
      }
      if (outcome.matches("different|reworded")) {
        out.println(AnsiStyle.RED.apply("  - " + describe(turn.path("recorded"))));
        out.println(AnsiStyle.GREEN.apply("  + " + describe(turn.path("candidate"))));
      }
    }
  }

  /** Replies without a tool call count as the same, so only a reader can notice a refusal. */
  private void printTexts(JsonNode turns) {
    List<JsonNode> differing =
        turns
            .valueStream()
            .filter(it -> it.has("candidate") && it.path("outcome").asText().equals("same"))
            .filter(it -> it.at("/recorded/toolCalls").isEmpty())
            .filter(it -> !it.at("/recorded/text").equals(it.at("/candidate/text")))
            .toList();
    for (JsonNode turn : differing.stream().limit(MAX_TEXTS).toList()) {
      var heading = AnsiStyle.BOLD.apply("Turn " + turn.path("turn").asInt() + ": another text");
      out.println(heading, ". It has no tool call, so it counts as the same.");
      out.println(AnsiStyle.RED.apply("  - " + text(turn.path("recorded"))));
      out.println(AnsiStyle.GREEN.apply("  + " + text(turn.path("candidate"))));
    }
    if (differing.size() > MAX_TEXTS) {
      out.println("--json has the texts of all " + differing.size() + " such turns.");
    }
  }

  private void printTotals(JsonNode comparison) {
    TextTable table = new TextTable("MODEL", "COST", "TOTAL TIME", "MEDIAN TIME");
    for (String side : List.of("recorded", "candidate")) {
      JsonNode totals = comparison.path(side);
      table.row(
          side.equals("recorded") ? "as recorded" : model,
          totals.hasNonNull("costMicros")
              ? JsonText.fill(totals, "{costMicros:dollars}")
              : "no price",
          ComparisonPrinter.seconds(totals.path("latencyMs")),
          DisplayFormat.count(totals.path("medianLatencyMs").asLong()) + " ms");
    }
    table.print(out);
    int cached = comparison.at("/recorded/cachedTurns").asInt();
    if (cached > 0) {
      out.println(
          "Recorded replies from a cache: %d. They cost nothing and took no time, so the totals are not comparable."
              .formatted(cached));
    }
    out.printFields(
        comparison.path("counts"),
        "Turns: {same:number} same, {reworded:number} reworded, {different:number} different,"
            + " {error:number} with an error, {skipped:number} skipped.");
    if (!comparison.has("toolAgreement")) {
      out.println("Neither model called a tool, so nothing was compared. Read the replies.");
      return;
    }
    out.println(
        "Agreement in all turns: " + EvaluationPrinter.rate(comparison.path("agreement")) + ".");
    String agreement = EvaluationPrinter.rate(comparison.path("toolAgreement"));
    out.println("Agreement in turns with a tool call: " + agreement + ".");
  }

  private static String text(JsonNode reply) {
    return reply.has("text")
        ? DisplayFormat.truncate(reply.path("text").toString(), CALLS_WIDTH)
        : "no text";
  }

  private static String describe(JsonNode reply) {
    var toolCalls = reply.path("toolCalls").valueStream();
    var described = toolCalls.map(it -> it.path("name").asText() + " " + it.path("arguments"));
    String calls = described.collect(Collectors.joining(", "));
    return calls.isEmpty()
        ? "no tool call, " + text(reply)
        : DisplayFormat.truncate(calls, CALLS_WIDTH);
  }
}
