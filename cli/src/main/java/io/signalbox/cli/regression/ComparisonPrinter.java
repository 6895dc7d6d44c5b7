package io.signalbox.cli.regression;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.AnsiStyle;
import io.signalbox.cli.DisplayFormat;
import io.signalbox.cli.JsonText;
import io.signalbox.cli.TerminalWriter;
import io.signalbox.cli.TextTable;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Prints the comparison of a replay with its recording. */
record ComparisonPrinter(TerminalWriter out) {
  private static final int MAX_ROWS = 20;
  private static final int ROWS_BEFORE_DIVERGENCE = 5;
  private static final int CALL_WIDTH = 90;
  private static final int VALUE_WIDTH = 300;

  /** Prints the comparison of this run. Without the verdict, its texts count as not checked. */
  void print(JsonNode comparison, String run, boolean usesVerdict) {
    if (usesVerdict) {
      printSteps(comparison.path("steps"), comparison.at("/firstDivergence/step").asInt(0));
      printDifferences(
          Stream.of("added", "missing")
              .flatMap(it -> comparison.path("effects").path(it).valueStream()));
    } else {
      printEffects(comparison);
    }
    printTexts(comparison, run, usesVerdict);
    if (!comparison.path("excluded").isEmpty()) {
      out.printFields(comparison, "Excluded: {excluded:list}.");
    }
    out.printFields(
        comparison.path("cost"),
        "Cost: {recordedMicros:dollars} recorded, {replayedMicros:dollars} replayed. Time: %s recorded, %s replayed.",
        seconds(comparison.at("/latency/recordedMs")),
        seconds(comparison.at("/latency/replayedMs")));
    String verdict = comparison.path("verdict").asText("same");
    if (usesVerdict || (comparison.path("same").booleanValue() && !verdict.equals("same"))) {
      String lead = usesVerdict ? "Verdict:" : "With --text review, the verdict would be";
      out.printFields(
          comparison, "%s %s. {reason}", lead, comparison.path("verdict").asText("unknown"));
    }
  }

  private void printTexts(JsonNode comparison, String run, boolean usesVerdict) {
    List<JsonNode> texts = comparison.path("texts").valueStream().toList();
    for (JsonNode text : texts.subList(0, Math.min(texts.size(), MAX_ROWS))) {
      String path = text.path("path").asText();
      var heading = AnsiStyle.BOLD.apply(usesVerdict ? "Text " : "Not checked: ");
      String place = JsonText.fill(text, "{tool}%s ({id})", path.isEmpty() ? "" : ":" + path);
      out.println(heading, place, usesVerdict ? JsonText.fill(text, " is {verdict}.") : "");
      // The list of effects has already shown the texts of a call that is not marked as the same.
      JsonNode row = comparison.path("steps").path(text.path("step").asInt(-1));
      if (usesVerdict || row.path("status").asText("same").equals("same")) {
        printChange("", text);
      }
      printDecision(text);
    }
    if (texts.size() > MAX_ROWS) {
      out.println("--json lists the other " + (texts.size() - MAX_ROWS) + " texts.");
    }
    if (usesVerdict
        && comparison.path("verdict").asText().equals("undecided")
        && !texts.isEmpty()) {
      out.println("Decide with: ./signalbox review " + run + " --same ID, or --different ID");
    }
  }

  /** Prints who has decided a text and why, if it has a decision. */
  void printDecision(JsonNode text) {
    JsonNode decision = text.path("decision");
    if (decision.isObject()) {
      String decider = decision.path(decision.has("judge") ? "judge" : "by").asText();
      out.println(JsonText.fill(decision, "  Decided by %s. {reason}", decider).stripTrailing());
    }
  }

  private void printEffects(JsonNode comparison) {
    JsonNode first = comparison.path("firstDivergence");
    printSteps(comparison.path("steps"), first.path("step").asInt(0));
    JsonNode effects = comparison.path("effects");
    if (comparison.path("same").booleanValue()) {
      out.println("The effects are the same.");
    } else if (effects.valueStream().allMatch(JsonNode::isEmpty)) {
      out.println("No effect differs, but the agent did not get its last model reply.");
    } else {
      int changed = effects.path("changed").size();
      out.println(
          "The effects differ: %d added, %d missing, %d changed."
              .formatted(effects.path("added").size(), effects.path("missing").size(), changed));
    }
    if (first.isObject()) {
      printDifference("First divergence at step ", first);
    }
    Stream<JsonNode> ofEffects = Stream.of("added", "missing", "changed").map(effects::path);
    Stream<JsonNode> lists = Stream.concat(ofEffects, Stream.of(comparison.path("reworded")));
    printDifferences(lists.flatMap(JsonNode::valueStream).filter(it -> !it.equals(first)));
  }

  private void printDifferences(Stream<JsonNode> differences) {
    List<JsonNode> further =
        differences.sorted(Comparator.comparingInt(it -> it.path("step").asInt())).toList();
    further.stream().limit(MAX_ROWS).forEach(it -> printDifference("Step ", it));
    if (further.size() > MAX_ROWS) {
      out.println("--json lists the other " + (further.size() - MAX_ROWS) + " differences.");
    }
  }

  private void printSteps(JsonNode steps, int divergence) {
    int from = Math.max(0, Math.min(divergence - ROWS_BEFORE_DIVERGENCE, steps.size() - MAX_ROWS));
    int to = Math.min(steps.size(), from + MAX_ROWS);
    TextTable table = new TextTable("STEP", "STATUS", "KIND", "CALL");
    for (int i = from; i < to; i++) {
      JsonNode row = steps.get(i);
      JsonNode side = row.hasNonNull("replayed") ? row.path("replayed") : row.path("recorded");
      boolean isModel = row.path("kind").asText().equals("model");
      boolean isEffect = row.path("effect").asBoolean();
      String status = row.path("status").asText();
      AnsiStyle style = isEffect && !status.equals("reworded") ? AnsiStyle.RED : AnsiStyle.YELLOW;
      String call =
          isModel
              ? side.path("model").asText()
              : side.path("tool").asText() + " " + side.path("arguments");
      table.row(
          Integer.toString(i + 1),
          (status.equals("same") ? AnsiStyle.DIM : style).apply(status),
          isModel ? "model" : isEffect ? "effect" : "read",
          DisplayFormat.truncate(call, CALL_WIDTH));
    }
    table.print(out);
    if (to - from < steps.size()) {
      out.println("These are %d of %d steps. --json lists all.".formatted(to - from, steps.size()));
    }
  }

  private void printDifference(String label, JsonNode difference) {
    var heading = AnsiStyle.BOLD.apply(label + (difference.path("step").asInt() + 1) + ": ");
    out.println(heading, difference.path("summary").asText());
    for (JsonNode change : difference.path("changes")) {
      String place = change.path("path").asText("");
      printChange((place.isEmpty() ? change.path("kind").asText() : place) + ": ", change);
    }
  }

  private void printChange(String name, JsonNode change) {
    String before = change.path("recorded").toString();
    String now = change.path("replayed").toString();
    // A long value is shown from shortly before its first difference.
    int common = Arrays.mismatch(before.codePoints().toArray(), now.codePoints().toArray());
    int skipped = common > VALUE_WIDTH / 2 ? common - VALUE_WIDTH / 4 : 0;
    printValue(AnsiStyle.RED, "  - " + name, before, skipped);
    printValue(AnsiStyle.GREEN, "  + " + name, now, skipped);
  }

  private void printValue(AnsiStyle style, String label, String value, int skipped) {
    if (!value.isEmpty()) {
      String rest =
          (skipped > 0 ? "..." : "") + value.substring(value.offsetByCodePoints(0, skipped));
      out.println(style.apply(label + DisplayFormat.truncate(rest, VALUE_WIDTH)));
    }
  }

  /** Returns whether a warning adds something to the printed comparison, which lists its texts. */
  static boolean isNews(JsonNode warning) {
    return !warning.path("code").asText().equals("texts-not-checked");
  }

  static String seconds(JsonNode milliseconds) {
    return String.format(Locale.ROOT, "%.1f s", milliseconds.asLong() / 1000.0);
  }
}
