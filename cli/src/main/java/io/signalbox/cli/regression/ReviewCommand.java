package io.signalbox.cli.regression;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.ServerCommand;
import io.signalbox.cli.TerminalWriter;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code review} command, which decides the texts of a replay and prints its verdict. */
@CommandLine.Command(
    name = "review",
    description = "Decide the texts that differ in a replay, and exit with its verdict.")
public final class ReviewCommand extends ServerCommand {
  @Parameters(index = "0", paramLabel = "RUN", description = "The replay's run.")
  private String run = "";

  @Mixin private DecisionOptions options = new DecisionOptions();

  @Override
  protected int execute(GatewayClient client) throws CliException {
    JsonNode comparison = client.get(path(run) + "/comparison");
    // A text that occurs twice has one decision, which must not be undone twice.
    Set<String> seen = new HashSet<>();
    var listed = comparison.path("texts").valueStream();
    List<JsonNode> texts = listed.filter(it -> seen.add(it.path("id").asText())).toList();
    for (DecisionOptions.Decision it :
        options.select(texts, "Run review without options to list the texts.")) {
      comparison = client.query(path(run) + "/decisions", it.body());
    }
    if (options.judge().isPresent()) {
      comparison = askJudge(client, run, options.judge().get(), comparison);
    }
    ReplayResult result = ReplayResult.of(comparison, true);
    if (isJsonOutput()) {
      printJson(comparison);
    } else {
      new ComparisonPrinter(out).print(comparison, run, true);
      TerminalWriter.warnAll(
          comparison.path("warnings").valueStream().filter(ComparisonPrinter::isNews).toList());
      out.println(result.label());
    }
    return result.exitCode();
  }

  /** Returns the comparison after the judge's decisions, or with a warning if it was not asked. */
  static JsonNode askJudge(GatewayClient client, String run, String judge, JsonNode comparison) {
    if (!comparison.path("verdict").asText().equals("undecided")) {
      return comparison;
    }
    try {
      return client.query(path(run) + "/decisions", CliJson.object().put("judge", judge));
    } catch (CliException e) {
      JsonNode copy = comparison.deepCopy();
      var warning = copy.withArrayProperty("warnings").addObject().put("code", "judge-failed");
      warning.put("message", "The judge could not be asked. " + e.getMessage());
      return copy;
    }
  }

  private static String path(String run) {
    return "/v1/runs/" + CliPathEncoder.encode(run);
  }
}
