package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Binds the lines of a list of resolutions to the calls that wait. A line binds only to a call that
 * it could not have meant differently before, so applying a list twice resolves nothing further.
 */
final class ResolutionList {
  private static final List<String> OUTCOMES = List.of("succeeded", "failed", "retry");

  /** A line of the form {@code NAME OUTCOME [RESULT]}, which names a call by its ID, or a run. */
  record Line(String name, String outcome, Optional<JsonNode> result) {}

  /** A line and its call, or else the reason why it has none. */
  sealed interface Binding {
    Line line();

    /** The line resolves this item of the list of unknown outcomes. */
    record Bound(Line line, JsonNode call) implements Binding {
      ObjectNode toRequest(String reason) {
        ObjectNode body =
            CliJson.object()
                .put("task", call.path("task").asText())
                .put("call", call.path("call").asText())
                .put("outcome", line.outcome())
                .put("reason", reason);
        line.result().ifPresent(it -> body.set("result", it));
        return body;
      }
    }

    /** The line resolves nothing. */
    record Skipped(Line line, String reason) implements Binding {}
  }

  private ResolutionList() {}

  /** Parses all lines except empty ones and comments, and fails on the first that is invalid. */
  static List<Line> parse(String text) throws CliException {
    List<Line> lines = new ArrayList<>();
    List<String> texts = text.lines().map(String::strip).toList();
    for (int i = 0; i < texts.size(); i++) {
      if (!texts.get(i).isEmpty() && !texts.get(i).startsWith("#")) {
        lines.add(parseLine(texts.get(i), i + 1));
      }
    }
    return lines;
  }

  private static Line parseLine(String text, int number) throws CliException {
    String[] parts = text.split("\\s+", 3);
    String outcome = parts.length < 2 ? "" : parts[1].toLowerCase(Locale.ROOT);
    if (!OUTCOMES.contains(outcome)) {
      String fault =
          parts[0].matches(".*[,;].*")
              ? "is CSV"
              : outcome.isEmpty()
                  ? "has no outcome"
                  : "has the unknown outcome \"" + parts[1] + "\"";
      throw CliException.local(
          "Line %d %s, so nothing was resolved: %s".formatted(number, fault, text),
          "Write the ID of a call or a run, a space or a tab, then succeeded, failed or retry, and optionally a JSON result. Leave out a header line.");
    }
    if (parts.length == 3 && parts[2].matches("\"[^\"\\\\]*\"\".+")) {
      throw CliException.local(
          "The result in line %d is quoted as in CSV, so nothing was resolved: %s"
              .formatted(number, parts[2]),
          "Remove the outer quotes, and write each doubled quote once.");
    }
    try {
      Optional<JsonNode> result =
          parts.length == 3 ? Optional.of(CliJson.parse(parts[2], "It")) : Optional.empty();
      return new Line(parts[0], outcome, result);
    } catch (CliException notJson) {
      throw CliException.local(
          "The result in line %d is not JSON, so nothing was resolved: %s"
              .formatted(number, parts[2]),
          "Write the result as JSON on that line. A comment needs its own line, which begins with #.");
    }
  }

  /** Binds each line, and fails if two lines name one call. */
  static List<Binding> bind(List<Line> lines, List<JsonNode> waiting) throws CliException {
    List<Binding> bindings = lines.stream().map(it -> bind(it, waiting)).toList();
    Set<String> keys = new HashSet<>();
    for (Binding binding : bindings) {
      if (binding instanceof Binding.Bound it && !keys.add(it.call().path("call").asText())) {
        throw CliException.local(
            "Two lines name the call %s, so nothing was resolved."
                .formatted(it.call().path("call").asText()),
            "Remove one of them.");
      }
    }
    return bindings;
  }

  private static Binding bind(Line line, List<JsonNode> waiting) {
    List<JsonNode> byKey = find(waiting, "call", line.name());
    List<JsonNode> byRun = find(waiting, "run", line.name());
    if (byKey.isEmpty() && byRun.isEmpty()) {
      return new Binding.Skipped(line, "No such call waits.");
    }
    if (byKey.size() + byRun.size() > 1) {
      return new Binding.Skipped(line, "Several calls match. Name one by its ID.");
    }
    JsonNode call = byKey.isEmpty() ? byRun.getFirst() : byKey.getFirst();
    List<String> resolved = call.path("resolvedCalls").valueStream().map(JsonNode::asText).toList();
    if (resolved.contains(call.path("call").asText())) {
      return new Binding.Skipped(line, "The call was retried before. Resolve it singly.");
    }
    return byKey.isEmpty() && !resolved.isEmpty()
        ? new Binding.Skipped(line, "The run was resolved before. Name its next call by its ID.")
        : new Binding.Bound(line, call);
  }

  private static List<JsonNode> find(List<JsonNode> calls, String field, String value) {
    return calls.stream().filter(it -> it.path(field).asText().equals(value)).toList();
  }
}
