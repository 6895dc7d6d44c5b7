package io.signalbox.analysis.plan;

import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.policy.EffectPlan;
import io.signalbox.protocol.policy.EffectPlanParser;
import io.signalbox.protocol.policy.TaintRule;
import io.signalbox.protocol.run.Outcome;
import java.util.List;
import java.util.function.Function;

/** The plan that a taint rule applies to a task. */
public sealed interface TaskPlan {
  /** Returns the name of the taint rule. */
  String rule();

  /**
   * A plan with which calls are compared.
   *
   * @param isStanding whether an owner wrote it, who means every restriction exactly, whereas a
   *     model has to guess what the data looks like
   * @param trustedTexts the user's words and the instructions
   */
  record Usable(String rule, EffectPlan plan, boolean isStanding, List<String> trustedTexts)
      implements TaskPlan {
    public Usable {
      trustedTexts = List.copyOf(trustedTexts);
    }
  }

  /** The model stated no valid plan, so calls are judged as they are without plans. */
  record Unusable(String rule, String reason) implements TaskPlan {}

  /**
   * Returns the plan of a rule that has one.
   *
   * @param planner returns the outcome of the planning call to the given model
   */
  static TaskPlan of(TaintRule rule, PlannerInput input, Function<String, Outcome> planner) {
    if (rule.planModel().isPresent()) {
      return stated(rule.name(), planner.apply(rule.planModel().get()), input);
    }
    EffectPlanParser.Parsed parsed = EffectPlanParser.parse(rule.plan().orElseThrow());
    // A later version may have written it. Without effects, it permits nothing.
    EffectPlan plan = parsed.errors().isEmpty() ? parsed.plan() : new EffectPlan(List.of());
    return new Usable(rule.name(), plan, true, input.trustedTexts());
  }

  private static TaskPlan stated(String rule, Outcome outcome, PlannerInput input) {
    return switch (outcome) {
      case Outcome.Succeeded ok ->
          StatedPlanValidator.validate(
              rule, ok.result().at(ChatFormat.MESSAGE_POINTER).path("content").asText(), input);
      case Outcome.Failed failure ->
          new Unusable(rule, "the planning call failed with the status " + failure.status());
      case Outcome.Unknown _, Outcome.Absent _ ->
          new Unusable(rule, "the planning call got no answer");
    };
  }
}
