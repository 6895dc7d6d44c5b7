package io.signalbox.cli.regression;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.AnsiStyle;
import io.signalbox.cli.DisplayFormat;
import io.signalbox.cli.JsonText;
import io.signalbox.cli.StyledText;
import io.signalbox.cli.TerminalWriter;
import io.signalbox.cli.TextTable;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Prints the result of an evaluation: the trials that did not pass, and the pass rates. */
record EvaluationPrinter(TerminalWriter out) {
  private static final int MAX_TRIALS = 50;
  private static final int MAX_WARNINGS = 10;
  private static final Pattern PSEUDONYM = Pattern.compile("was \"person-\\w+@example\\.com\"");

  void print(JsonNode evaluation, List<JsonNode> trials) {
    boolean hasRepeats = evaluation.path("repeats").asInt() > 1;
    Stream<JsonNode> sources = Stream.concat(Stream.of(evaluation), trials.stream());
    List<JsonNode> warnings =
        sources.flatMap(it -> it.path("warnings").valueStream()).distinct().toList();
    TerminalWriter.warnAll(warnings.stream().limit(MAX_WARNINGS).toList());
    if (warnings.size() > MAX_WARNINGS) {
      TerminalWriter.standardError().println("--json lists all " + warnings.size() + " warnings.");
    }
    List<JsonNode> failed =
        trials.stream()
            .filter(it -> it.path("status").asText().matches("failed|error|undecided"))
            .toList();
    failed.stream().limit(MAX_TRIALS).forEach(it -> printTrial(it, hasRepeats));
    if (failed.size() > MAX_TRIALS) {
      out.println(
          "--json lists the other " + (failed.size() - MAX_TRIALS) + " trials that did not pass.");
    }
    if (hasRepeats) {
      TextTable table = new TextTable("CASE", "PASSED", "PASS RATE");
      for (JsonNode it : evaluation.path("cases")) {
        String passed = it.path("passed").asInt() + " of " + it.path("trials").asInt();
        String passRate = it.path("trials").asInt() == 0 ? "not run" : rate(it.path("passRate"));
        table.row(it.path("name").asText(), passed, passRate);
      }
      table.print(out);
    }
    trials.stream()
        .flatMap(it -> it.path("checks").valueStream())
        .filter(it -> it.hasNonNull("opinionOf"))
        .map(EvaluationPrinter::checkName)
        .distinct()
        .limit(MAX_WARNINGS)
        .forEach(it -> out.println("The result includes the check " + it + "."));
    printNotes(evaluation, trials);
    printSummary(evaluation, trials);
  }

  private void printNotes(JsonNode evaluation, List<JsonNode> trials) {
    List<JsonNode> reworded =
        trials.stream().filter(it -> it.path("reworded").asInt() > 0).toList();
    if (!reworded.isEmpty() && trials.stream().noneMatch(it -> it.has("undecidedTexts"))) {
      int count = reworded.stream().mapToInt(it -> it.path("reworded").asInt()).sum();
      out.println(
          "Reworded effects: %d, first in %s. They fail only the check sameEffects with exactText."
              .formatted(count, reworded.getFirst().path("case").asText()));
    }
    if (trials.stream().anyMatch(it -> PSEUDONYM.matcher(it.path("detail").asText()).find())) {
      out.println(
          "A recorded value is a pseudonym. If the real one is a constant of the agent, export the"
              + " suite with --keep VALUE.");
    }
    if (evaluation.at("/subject/kind").asText().equals("recording")) {
      out.println(
          AnsiStyle.YELLOW.apply(
              "No agent was run. The recorded calls were sent again. To test an agent, add"
                  + " -- COMMAND, --agent or --crew."));
    }
  }

  private void printTrial(JsonNode trial, boolean hasRepeats) {
    out.println(
        status(trial),
        " " + trial.path("case").asText(),
        hasRepeats ? ", repeat " + trial.path("repeat").asInt() : "",
        AnsiStyle.DIM.apply(trial.hasNonNull("run") ? JsonText.fill(trial, " (run {run})") : ""));
    List<JsonNode> failedChecks =
        trial.path("checks").valueStream().filter(it -> !it.path("passed").asBoolean()).toList();
    if (failedChecks.isEmpty() || trial.path("status").asText().equals("error")) {
      out.println("  " + trial.path("detail").asText(""));
    }
    failedChecks.stream()
        .filter(it -> !it.path("detail").equals(trial.path("detail")))
        .forEach(it -> out.println("  " + checkName(it) + ": " + it.path("detail").asText()));
  }

  private void printSummary(JsonNode evaluation, List<JsonNode> trials) {
    JsonNode counts = evaluation.path("trials");
    int undecided = counts.path("undecided").asInt();
    // Refusals of one budget differ only in their figures, so the first one stands for the others.
    Set<String> causes = new HashSet<>();
    trials.stream()
        .filter(it -> it.path("status").asText().equals("skipped"))
        .map(it -> it.path("detail").asText(""))
        .filter(it -> causes.add(it.replaceAll("[\\d.]+", "")))
        .limit(MAX_WARNINGS)
        .forEach(it -> out.println(AnsiStyle.YELLOW.apply("skipped"), " ", it));
    out.printFields(
        counts,
        "Trials: {passed:number} passed, {failed:number} failed, {error:number} with an error, {skipped:number} skipped%s. Cost: %s.",
        undecided > 0 ? ", " + undecided + " undecided" : "",
        DisplayFormat.dollars(evaluation.path("costMicros").asLong()));
    String label = undecided > 0 ? "Pass rate of the decided trials: " : "Pass rate: ";
    out.println(label + rate(evaluation.path("passRate")) + ".");
    if (undecided > 0) {
      out.printFields(evaluation, "List and decide the texts with: ./signalbox suites review {id}");
    }
    printResult(evaluation);
  }

  void printResult(JsonNode evaluation) {
    String detail = evaluation.path("detail").asText("");
    out.println(resultOf(evaluation).label(), detail.isEmpty() ? "" : ": " + detail);
  }

  static ReplayResult resultOf(JsonNode evaluation) {
    if (evaluation.path("passed").booleanValue()) {
      return ReplayResult.PASSED;
    }
    return evaluation.path("undecided").booleanValue()
        ? ReplayResult.UNDECIDED
        : ReplayResult.FAILED;
  }

  private static String checkName(JsonNode check) {
    String opinion = check.hasNonNull("opinionOf") ? " (the opinion of the model {opinionOf})" : "";
    return JsonText.fill(check, "{name}" + opinion);
  }

  static StyledText status(JsonNode trial) {
    String status = trial.path("status").asText();
    return switch (status) {
      case "passed" -> AnsiStyle.GREEN.apply(status);
      case "failed", "error" -> AnsiStyle.RED.apply(status);
      default -> AnsiStyle.YELLOW.apply(status);
    };
  }

  /** Formats a share with its interval. Only a share of exactly 0 or 1 shows as 0% or 100%. */
  static String rate(JsonNode rate) {
    return rate.isObject()
        ? "%s (95%% interval: %s to %s)"
            .formatted(
                percent(rate.path("rate")), percent(rate.path("low")), percent(rate.path("high")))
        : "unknown";
  }

  private static String percent(JsonNode share) {
    double value = share.asDouble() * 100;
    boolean isNearAnEnd = (value > 99 && value < 99.9999) || (value < 1 && value > 0.0001);
    return isNearAnEnd
        ? String.format(Locale.ROOT, "%.1f%%", Math.clamp(value, 0.1, 99.9))
        : Math.round(value) + "%";
  }
}
