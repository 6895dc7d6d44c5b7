package io.signalbox.cli.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.AnsiStyle;
import io.signalbox.cli.DisplayFormat;
import io.signalbox.cli.TerminalWriter;

/** Prints the findings and the verdict of a review. The writer escapes the repository's text. */
final class ReviewReportPrinter {
  private static final String INDENT = " ".repeat(8);

  private ReviewReportPrinter() {}

  static void print(JsonNode report, TerminalWriter out) {
    out.println();
    for (JsonNode finding : report.path("findings")) {
      int line = finding.path("line").asInt();
      out.println(
          label(finding.path("severity").asText()),
          AnsiStyle.BOLD.apply(finding.path("file").asText() + (line > 0 ? ":" + line : "")));
      out.println(
          INDENT,
          AnsiStyle.CYAN.apply(finding.path("policy").asText()),
          ": ",
          finding.path("message").asText());
      String excerpt = finding.path("excerpt").asText().replace('\t', ' ');
      if (!excerpt.isEmpty()) {
        out.println(
            INDENT,
            AnsiStyle.DIM.apply((finding.path("removed").asBoolean() ? "- " : "+ ") + excerpt));
      }
      out.println();
    }
    report
        .path("pushed")
        .forEach(
            it ->
                out.println(
                    label("high"),
                    "secrets: ",
                    it.asText(),
                    ", stays in an earlier commit. Revoke it."));
    report.path("gaps").forEach(it -> out.println(label("unknown"), it.asText()));
    report.path("skipped").forEach(it -> out.println(label("skipped"), it.asText()));
    report.at("/reviewer/concerns").forEach(it -> out.println(label("model"), it.asText()));
    if (!report.path("pushed").isEmpty()
        || !report.path("gaps").isEmpty()
        || !report.path("skipped").isEmpty()
        || !report.at("/reviewer/concerns").isEmpty()) {
      out.println();
    }
    printVerdict(report, out);
  }

  private static void printVerdict(JsonNode report, TerminalWriter out) {
    out.println(
        report.path("needsOfficer").asBoolean()
            ? AnsiStyle.RED.apply("A compliance officer must decide.")
            : AnsiStyle.GREEN.apply("The change passes."),
        " Risk: %s. Findings: %s%s. Files changed: %s."
            .formatted(
                report.path("risk").asText(),
                report.path("truncated").asBoolean() ? "more than " : "",
                report.path("findings").size() + report.path("pushed").size(),
                DisplayFormat.count(report.path("files").asLong())));
    if (report.has("decision")) {
      out.println("The simulated officer chose to ", report.path("decision").asText(), " it.");
    }
    printReviewer(report, out);
  }

  /** Says whether a model read the change. */
  static void printReviewer(JsonNode report, TerminalWriter out) {
    JsonNode reviewer = report.path("reviewer");
    if (reviewer.path("read").asBoolean()) {
      out.println(
          "The model %s read the change and rates its risk as %s: %s"
              .formatted(
                  reviewer.path("by").asText(),
                  reviewer.path("risk").asText(),
                  reviewer.path("summary").asText()));
    } else if (report.has("model")) {
      out.println("The model ", report.path("model").asText(), " did not read the whole change.");
    } else {
      out.println(
          "No model read the change, so only the rules judged it. To add one, pass --model PROVIDER/MODEL.");
    }
  }

  private static Object label(String text) {
    AnsiStyle style =
        switch (text) {
          case "high" -> AnsiStyle.RED;
          case "low", "skipped" -> AnsiStyle.DIM;
          default -> AnsiStyle.YELLOW;
        };
    return style.apply("%-8s".formatted(text));
  }
}
