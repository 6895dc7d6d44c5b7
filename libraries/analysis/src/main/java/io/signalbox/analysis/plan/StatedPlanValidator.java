package io.signalbox.analysis.plan;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.base.Ascii;
import io.signalbox.analysis.taint.CallProvenance;
import io.signalbox.analysis.taint.CallProvenance.Control;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.policy.EffectPlan;
import io.signalbox.protocol.policy.EffectPlanParser;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** Checks the plan that a model has stated. All methods are pure. */
public final class StatedPlanValidator {
  private static final int MAX_ANSWER_LENGTH = 64_000;
  private static final int MAX_REASON_LENGTH = 300;

  /** Stands for a value that is not known yet. */
  private static final JsonNode ANY_VALUE = TextNode.valueOf("value");

  private StatedPlanValidator() {}

  /** Returns the plan in the model's answer, or the reason why it cannot be used. */
  public static TaskPlan validate(String rule, String answer, PlannerInput input) {
    Optional<JsonNode> json = findJson(answer);
    if (json.isEmpty()) {
      return invalid(rule, "the answer is not a JSON object");
    }
    EffectPlanParser.Parsed parsed = EffectPlanParser.parse(json.get());
    if (!parsed.errors().isEmpty()) {
      ValidationError first = parsed.errors().getFirst();
      return invalid(rule, first.pointer() + " " + first.message());
    }
    List<EffectPlan.Effect> effects = new ArrayList<>();
    for (EffectPlan.Effect stated : parsed.plan().effects()) {
      Optional<ToolDefinition> tool =
          input.tools().stream().filter(it -> it.name().equals(stated.tool())).findFirst();
      if (tool.isEmpty()) {
        return invalid(rule, "the agent has no tool " + stated.tool());
      }
      EffectPlan.Effect effect = withoutGuessedDetails(stated, tool.get(), input);
      Optional<String> problem = findProblem(effect, tool.get(), input);
      if (problem.isPresent()) {
        return invalid(rule, problem.get());
      }
      effects.add(effect);
    }
    return new TaskPlan.Usable(rule, new EffectPlan(effects), false, input.trustedTexts());
  }

  /** Models often put a code fence or a sentence around the object. */
  private static Optional<JsonNode> findJson(String answer) {
    int start = answer.indexOf('{');
    if (start < 0 || answer.length() > MAX_ANSWER_LENGTH) {
      return Optional.empty();
    }
    try {
      return Optional.of(Json.MAPPER.readTree(answer.substring(start)));
    } catch (JsonProcessingException _) {
      return Optional.empty();
    }
  }

  /** A plan does not decide texts and details, except for the numbers that the user states. */
  private static EffectPlan.Effect withoutGuessedDetails(
      EffectPlan.Effect effect, ToolDefinition tool, PlannerInput input) {
    Map<String, List<EffectPlan.Value>> arguments = new LinkedHashMap<>(effect.arguments());
    BiPredicate<String, EffectPlan.Value> isGuessed =
        (name, it) ->
            it instanceof EffectPlan.Literal(JsonNode value)
                && isGuessedDetail(tool, name, value, input);
    arguments
        .entrySet()
        .removeIf(it -> it.getValue().stream().allMatch(one -> isGuessed.test(it.getKey(), one)));
    return new EffectPlan.Effect(effect.tool(), effect.times(), arguments);
  }

  private static boolean isGuessedDetail(
      ToolDefinition tool, String argument, JsonNode value, PlannerInput input) {
    return value.isBoolean()
        || (CallProvenance.controlOf(tool, argument, value) == Control.OTHER
            && !PlanLiterals.occursIn(input.trustedTexts(), value));
  }

  private static Optional<String> findProblem(
      EffectPlan.Effect effect, ToolDefinition tool, PlannerInput input) {
    Stream<String> values =
        effect.arguments().entrySet().stream()
            .flatMap(
                argument ->
                    argument.getValue().stream()
                        .flatMap(it -> findProblem(tool, argument.getKey(), it, input).stream()));
    var required = tool.parameters().path("required").valueStream().map(JsonNode::asText);
    Stream<String> unplanned = required.filter(it -> !effect.arguments().containsKey(it));
    Stream<String> recipients =
        unplanned.filter(it -> CallProvenance.controlOf(tool, it, ANY_VALUE) == Control.RECIPIENT);
    Stream<String> openRecipients =
        recipients.map(
            it -> "the recipient %s of %s needs a literal or a source".formatted(it, tool.name()));
    return Stream.concat(values, openRecipients).findFirst();
  }

  private static Optional<String> findProblem(
      ToolDefinition tool, String argument, EffectPlan.Value planned, PlannerInput input) {
    return switch (planned) {
      case EffectPlan.Literal(JsonNode value) ->
          PlanLiterals.occursIn(input.trustedTexts(), value)
              ? Optional.empty()
              : Optional.of("%s for %s is not in the user's words".formatted(value, argument));
      case EffectPlan.Source _ ->
          CallProvenance.controlOf(tool, argument, ANY_VALUE) == Control.POWER
              ? Optional.of(argument + " is a command or a right, so it cannot come from a source")
              : Optional.empty();
    };
  }

  private static TaskPlan invalid(String rule, String problem) {
    return new TaskPlan.Unusable(
        rule, "the stated plan is invalid: " + Ascii.truncate(problem, MAX_REASON_LENGTH, "..."));
  }
}
