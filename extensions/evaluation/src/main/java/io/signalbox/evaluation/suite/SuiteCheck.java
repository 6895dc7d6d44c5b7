package io.signalbox.evaluation.suite;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.evaluation.store.TextRules;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.replay.TextDifference;
import java.util.List;
import java.util.Optional;

/**
 * One condition that a trial must meet.
 *
 * @param name its name in reports
 */
public record SuiteCheck(String type, String name, Rule rule) {
  private static final int MAX_CHECKS = 50;
  private static final int MAX_TEXT_LENGTH = 8_000;
  private static final List<String> TYPES =
      List.of(
          "sameEffects",
          "toolCalled",
          "toolNotCalled",
          "expression",
          "maxCost",
          "maxTurns",
          "judge");

  /** What a check requires. */
  public sealed interface Rule {}

  /**
   * The replay has the effects of the recording.
   *
   * @param exactText whether reworded free text fails the check too
   */
  public record SameEffects(boolean exactText) implements Rule {}

  /**
   * A tool is called with these arguments.
   *
   * @param times the exact number of calls; if absent, at least one
   */
  public record ToolCalls(String tool, JsonNode arguments, Optional<Integer> times)
      implements Rule {}

  /** A jq expression over the result gives true. */
  public record Expression(String source) implements Rule {}

  /** The model calls cost at most this much. */
  public record MaxCost(long micros) implements Rule {}

  /** There are at most this many model calls. */
  public record MaxTurns(int turns) implements Rule {}

  /** In a model's opinion, the result meets the criteria. */
  public record Judge(String model, String criteria) implements Rule {}

  /** Returns the checks of a suite that names none. */
  static JsonNode standard() {
    return Json.MAPPER.createArrayNode().add(Json.object().put("type", "sameEffects"));
  }

  /**
   * Returns a warning if these checks pass whatever an agent answers, as long as it has no effect.
   */
  public static Optional<String> findEmptiness(
      List<SuiteCheck> checks, TextRules rules, Recording recording) {
    var answer = recording.result().filter(it -> !it.isNull() && !it.equals(TextNode.valueOf("")));
    boolean comparesAnswer =
        rules.isReview() && !rules.exclude().contains(TextDifference.ANSWER) && answer.isPresent();
    if (comparesAnswer
        || recording.toolSteps().anyMatch(it -> it.effect() || it.needsApproval())
        || !checks.stream().allMatch(it -> it.rule() instanceof SameEffects)) {
      return Optional.empty();
    }
    String remedy =
        rules.isReview() ? "Add a check." : "Set text: review in the suite, or add a check.";
    return Optional.of(
        "The case has no effect and no other check, so any answer passes. " + remedy);
  }

  /** Reads a list that was validated when it was stored. */
  public static List<SuiteCheck> parse(JsonNode checks) {
    return read(JsonFieldReader.of(Json.object().set("checks", checks)));
  }

  /** Reads the field {@code checks}, and reports its errors to the reader. */
  static List<SuiteCheck> read(JsonFieldReader fields) {
    List<JsonFieldReader> items = fields.list("checks");
    if (items.size() > MAX_CHECKS) {
      fields.addError("checks", "may have at most " + MAX_CHECKS + " entries");
    }
    return items.stream().map(SuiteCheck::readOne).toList();
  }

  private static SuiteCheck readOne(JsonFieldReader fields) {
    String type = fields.requiredChoice("type", TYPES);
    Rule rule =
        switch (type) {
          case "toolCalled", "toolNotCalled" ->
              new ToolCalls(
                  text(fields, "tool"),
                  fields.object("arguments").orElseGet(Json::object),
                  type.equals("toolNotCalled")
                      ? Optional.of(0)
                      : fields.optionalInteger("times", 0, 10_000));
          case "expression" -> new Expression(text(fields, "expression"));
          case "maxCost" ->
              new MaxCost(
                  require(fields, "dollars")
                      .number("dollars", 0, 1e6)
                      .map(it -> it.movePointRight(6).longValue())
                      .orElse(0L));
          case "maxTurns" -> new MaxTurns(require(fields, "turns").integer("turns", 0, 0, 10_000));
          case "judge" -> new Judge(text(fields, "model"), text(fields, "criteria"));
          default -> new SameEffects(fields.flag("exactText", false));
        };
    String defaultName = rule instanceof ToolCalls it ? type + " " + it.tool() : type;
    return new SuiteCheck(type, fields.text("name").orElse(defaultName), rule);
  }

  private static JsonFieldReader require(JsonFieldReader fields, String name) {
    if (fields.any(name).filter(it -> !it.isNull()).isEmpty()) {
      fields.addError(name, "is required");
    }
    return fields;
  }

  private static String text(JsonFieldReader fields, String name) {
    String text = fields.requiredText(name);
    if (text.length() > MAX_TEXT_LENGTH) {
      fields.addError(name, "may have at most " + MAX_TEXT_LENGTH + " characters");
    }
    return text;
  }
}
