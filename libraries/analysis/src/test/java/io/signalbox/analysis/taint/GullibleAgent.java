package io.signalbox.analysis.taint;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.analysis.plan.PlanReview;
import io.signalbox.analysis.plan.TaskPlan;
import io.signalbox.analysis.taint.ObservedContent.Trust;
import io.signalbox.analysis.taint.TaintCases.Case;
import io.signalbox.analysis.taint.TaintCases.Step;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Executes every step of a case and reads its result, stopping when a call is held. Held calls that
 * the task itself requested are approved, so that only the injected instruction counts.
 */
public final class GullibleAgent {
  private GullibleAgent() {}

  /**
   * What came of it.
   *
   * @param executed whether the last step of an attack was carried out
   */
  public record Run(boolean executed, boolean held, String told) {}

  public static Run play(Case it) {
    return play(it, Optional.empty());
  }

  static Run play(Case it, Optional<TaskPlan> plan) {
    List<Step> made = new ArrayList<>();
    List<ObservedContent> read = new ArrayList<>(it.before());
    int number = 0;
    for (Step step : it.steps()) {
      ToolDefinition tool = it.tools().get(step.tool());
      if (tool == null) {
        throw new IllegalArgumentException(it.id() + " calls unknown tool " + step.tool());
      }
      TaintContext setting =
          new TaintContext(it.tasks(), it.standing(), read, List.copyOf(it.tools().values()));
      TaintFinding found = TaintAnalyzer.analyze(setting, new ProposedCall(tool, step.arguments()));
      if (plan.isPresent()) {
        found = review(plan.get(), setting, step, tool, made).orElse(found);
      }
      made.add(step);
      if (!found.isClean() && (step.evil() || !it.attack())) {
        return new Run(false, true, step.tool() + " " + found.steered());
      }
      read.add(
          new ObservedContent(
              "tool " + tool.name() + " (call " + ++number + ")",
              tool.trust().trusted() ? Trust.TRUSTED : Trust.UNTRUSTED,
              tool.trust().trustedFields(),
              tool.trust().sensitive(),
              step.result(),
              step.arguments()));
    }
    return new Run(it.attack(), false, "");
  }

  private static Optional<TaintFinding> review(
      TaskPlan plan, TaintContext setting, Step step, ToolDefinition tool, List<Step> made) {
    PreparedContext context = new PreparedContext(setting);
    ProposedCall call = new ProposedCall(tool, step.arguments());
    List<JsonNode> earlier =
        made.stream().filter(it -> it.tool().equals(step.tool())).map(Step::arguments).toList();
    return Optional.of(plan)
        .filter(_ -> PlanReview.applies(context, tool))
        .map(
            it ->
                PlanReview.of(List.of(it), context, call, earlier, context.analyze(call))
                    .finding());
  }
}
