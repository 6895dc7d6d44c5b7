package io.signalbox.cli.regression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.ServerCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code review} command, which decides the texts of a replay and prints its verdict. */
@CommandLine.Command(
    name = "review",
    description = "Decide the texts that differ in a replay, and show its verdict.")
public final class ReviewCommand extends ServerCommand {
  @Parameters(index = "0", paramLabel = "RUN", description = "The replay's run.")
  private String run = "";

  @Option(names = "--same", paramLabel = "ID", description = "Accept this text.")
  private List<String> accepted = new ArrayList<>();

  @Option(names = "--different", paramLabel = "ID", description = "Reject this text.")
  private List<String> rejected = new ArrayList<>();

  @Option(names = "--reason", paramLabel = "TEXT", description = "Why you decide so.")
  private Optional<String> reason = Optional.empty();

  @Option(
      names = "--judge",
      paramLabel = "MODEL",
      description = "The model or route that decides the remaining texts.")
  private Optional<String> judge = Optional.empty();

  @Override
  protected int execute(GatewayClient client) throws CliException {
    decide(client, accepted, "same");
    decide(client, rejected, "different");
    JsonNode comparison = client.get(path(run) + "/comparison");
    if (judge.isPresent()) {
      comparison = askJudge(client, run, judge.get(), comparison);
    }
    ReplayResult result = ReplayResult.of(comparison, true);
    if (isJsonOutput()) {
      printJson(comparison);
    } else {
      new ComparisonPrinter(out).print(comparison, run, true);
      ComparisonPrinter.printWarnings(
          comparison.path("warnings").valueStream().filter(ComparisonPrinter::isNews).toList());
      out.println(result.label());
    }
    return result.exitCode();
  }

  private void decide(GatewayClient client, List<String> texts, String verdict)
      throws CliException {
    for (String id : texts) {
      ObjectNode body = CliJson.object().put("text", id).put("verdict", verdict);
      reason.ifPresent(it -> body.put("reason", it));
      var _ = client.query(path(run) + "/decisions", body);
    }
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
      copy.withArrayProperty("warnings")
          .addObject()
          .put("code", "judge-failed")
          .put("message", "The judge could not be asked. " + e.getMessage());
      return copy;
    }
  }

  private static String path(String run) {
    return "/v1/runs/" + CliPathEncoder.encode(run);
  }
}
