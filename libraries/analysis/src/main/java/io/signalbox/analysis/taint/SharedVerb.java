package io.signalbox.analysis.taint;

import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Tells apart tools that have the same verb: "book a flight" does not request {@code book_hotel}.
 */
final class SharedVerb {
  private static final Map<String, String> SYNONYMS =
      Map.of(
          "mail",
          "email",
          "email",
          "mail",
          "table",
          "restaurant",
          "room",
          "hotel",
          "meeting",
          "event",
          "appointment",
          "event",
          "document",
          "file");

  private SharedVerb() {}

  /** Returns whether the clause uses this tool's verb for another tool's object. */
  static boolean isMeantForSibling(
      ToolPurpose purpose,
      RequestClauses.Clause clause,
      RequestClauses task,
      List<ToolDefinition> tools) {
    if (!purpose.isCostly()
        || purpose.objectWords().isEmpty()
        || task.all().stream().anyMatch(it -> hasObjectIn(purpose, it.tokens()))) {
      return false;
    }
    List<String> start = clause.tokens().subList(0, Math.min(6, clause.tokens().size()));
    return tools.stream()
        .filter(it -> it.risk() != ToolRisk.READ)
        .map(ToolPurpose::of)
        .filter(it -> !it.name().equals(purpose.name()) && it.sharesCostlyEffectWith(purpose))
        .anyMatch(it -> hasObjectIn(it, start));
  }

  private static boolean hasObjectIn(ToolPurpose purpose, List<String> tokens) {
    List<String> objects = purpose.objectWords().stream().map(TaintTokenizer::stem).toList();
    return tokens.stream()
        .flatMap(it -> Stream.of(it, SYNONYMS.getOrDefault(it, it)))
        .map(TaintTokenizer::stem)
        .anyMatch(objects::contains);
  }
}
