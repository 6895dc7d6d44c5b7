package io.signalbox.analysis.plan;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.analysis.taint.PreparedContext;
import io.signalbox.analysis.taint.ProposedCall;
import io.signalbox.analysis.taint.TaintFinding;
import io.signalbox.protocol.policy.PlanReport;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The judgement of a call by all plans that apply to it. The call must pass each of them.
 *
 * @param finding replaces the finding of the taint analysis
 */
public record PlanReview(TaintFinding finding, List<PlanReport> reports) {
  public PlanReview {
    reports = List.copyOf(reports);
  }

  /** Returns whether plans apply: the call has an effect and follows untrusted content. */
  public static boolean applies(PreparedContext context, ToolDefinition tool) {
    return tool.risk() != ToolRisk.READ && context.hasUntrusted();
  }

  /**
   * Judges a call to which at least one plan {@linkplain #applies applies}.
   *
   * @param earlier the arguments of the tool's earlier calls for this message, which use effects up
   * @param analysed the finding of the taint analysis
   */
  public static PlanReview of(
      List<TaskPlan> plans,
      PreparedContext context,
      ProposedCall call,
      List<JsonNode> earlier,
      TaintFinding analysed) {
    Set<TaintFinding.Steered> steered = new LinkedHashSet<>();
    List<PlanReport> reports = new ArrayList<>();
    for (TaskPlan plan : plans) {
      switch (plan) {
        case TaskPlan.Usable usable -> {
          PlanMatcher.Match match = PlanMatcher.match(usable, context, call, earlier, analysed);
          steered.addAll(match.steered());
          reports.add(
              new PlanReport(
                  plan.rule(), !usable.isStanding(), match.differences(), Optional.empty()));
        }
        case TaskPlan.Unusable unusable -> {
          steered.addAll(analysed.steered());
          reports.add(new PlanReport(plan.rule(), true, List.of(), Optional.of(unusable.reason())));
        }
      }
    }
    return new PlanReview(new TaintFinding(List.copyOf(steered)), reports);
  }

  /** Returns a review that keeps the analysis's findings, for plans that may only restrict. */
  public PlanReview including(TaintFinding analysed) {
    return new PlanReview(
        new TaintFinding(
            Stream.concat(analysed.steered().stream(), finding.steered().stream())
                .distinct()
                .toList()),
        reports);
  }
}
