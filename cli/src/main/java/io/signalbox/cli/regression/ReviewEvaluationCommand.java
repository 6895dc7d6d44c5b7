package io.signalbox.cli.regression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.AnsiStyle;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.JsonText;
import io.signalbox.cli.ServerCommand;
import io.signalbox.cli.TerminalWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code suites review} command, which decides the texts of an evaluation and lists the open
 * ones. It exits as {@code eval} would now.
 */
@CommandLine.Command(
    name = "review",
    description = "List and decide the texts that differ in an evaluation.")
final class ReviewEvaluationCommand extends ServerCommand {
  @Parameters(paramLabel = "EVALUATION", description = "The evaluation's ID.")
  private String evaluation = "";

  @Mixin private DecisionOptions options = new DecisionOptions();

  @Option(names = "--all", description = "Also list the texts that are decided.")
  private boolean listsAll;

  @Override
  protected int execute(GatewayClient client) throws CliException {
    String path = "/v1/evaluations/" + CliPathEncoder.encode(evaluation);
    if (options.hasDecisions()) {
      for (DecisionOptions.Decision it :
          options.select(load(client, path, true), "List the texts with --all.")) {
        send(client, path, it.text(), it.body());
      }
    }
    if (options.judge().isPresent()) {
      for (JsonNode text : load(client, path, false)) {
        send(client, path, text, CliJson.object().put("judge", options.judge().get()));
      }
    }
    List<JsonNode> texts = load(client, path, listsAll);
    ObjectNode report = client.get(path).deepCopy();
    if (isJsonOutput()) {
      report.putArray("texts").addAll(texts);
      printJson(report);
    } else {
      texts.forEach(this::print);
      new EvaluationPrinter(out).printResult(report);
    }
    return EvaluationPrinter.resultOf(report).exitCode();
  }

  private static void send(GatewayClient client, String path, JsonNode text, ObjectNode body)
      throws CliException {
    String decisions = path + "/trials/" + text.path("trial").asInt() + "/decisions";
    JsonNode comparison = client.query(decisions, body.put("text", text.path("id").asText()));
    var warnings = comparison.path("warnings").valueStream();
    TerminalWriter.warnAll(
        warnings.filter(it -> it.path("code").asText().equals("judge-failed")).toList());
  }

  /** Lists each text once for each case, because the repeats of a case share its decisions. */
  private static List<JsonNode> load(GatewayClient client, String path, boolean withDecided)
      throws CliException {
    Map<String, JsonNode> texts = new LinkedHashMap<>();
    for (JsonNode trial : client.getAll(path + "/trials?limit=500")) {
      if (withDecided ? !trial.has("undecidedTexts") : trial.path("undecidedTexts").asInt() == 0) {
        continue;
      }
      int number = trial.path("number").asInt();
      String name = trial.path("case").asText();
      for (JsonNode text : client.get(path + "/trials/" + number + "/comparison").path("texts")) {
        if (withDecided || !text.has("decision")) {
          texts.putIfAbsent(
              name + " " + text.path("id").asText(),
              CliJson.object().put("case", name).put("trial", number).setAll((ObjectNode) text));
        }
      }
    }
    return new ArrayList<>(texts.values());
  }

  /** A text is shown whole, because its reader decides on it. */
  private void print(JsonNode text) {
    String place = text.path("path").asText();
    out.println(
        AnsiStyle.BOLD.apply(text.path("id").asText()),
        JsonText.fill(text, " {case}, {tool}%s: {verdict}", place.isEmpty() ? "" : ":" + place));
    out.println(AnsiStyle.RED.apply("  - " + text.path("recorded")));
    out.println(AnsiStyle.GREEN.apply("  + " + text.path("replayed")));
    new ComparisonPrinter(out).printDecision(text);
  }
}
