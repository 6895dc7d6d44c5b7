package io.signalbox.analysis.plan;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.analysis.taint.CallProvenance;
import io.signalbox.analysis.taint.ObservedContent;
import io.signalbox.analysis.taint.PreparedContext;
import io.signalbox.analysis.taint.ProposedCall;
import io.signalbox.analysis.taint.TaintFinding;
import io.signalbox.protocol.policy.EffectPlan;
import io.signalbox.protocol.policy.PlanDifference;
import io.signalbox.protocol.policy.PlanReport;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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
    var steered = Stream.concat(analysed.steered().stream(), finding.steered().stream());
    return new PlanReview(new TaintFinding(steered.distinct().toList()), reports);
  }

  /**
   * Judges a call by a plan and by the taint analysis together. The plan decides the tool, the
   * recipient and the object. The analysis judges everything that the plan does not confirm, and a
   * call must pass both. All methods are pure.
   */
  private static final class PlanMatcher {
    private static final int MAX_DIFFERENCES = 20;
    private static final int MAX_SOURCES = 10;

    /**
     * The judgement of one call.
     *
     * @param steered the differences, and the findings of the analysis that the plan does not
     *     settle
     */
    record Match(List<TaintFinding.Steered> steered, List<PlanDifference> differences) {}

    static Match match(
        TaskPlan.Usable plan,
        PreparedContext context,
        ProposedCall call,
        List<JsonNode> earlier,
        TaintFinding analysed) {
      // An effect with literals comes first, so that a call does not use up a more general one.
      var ofTool =
          plan.plan().effects().stream().filter(it -> it.tool().equals(call.tool().name()));
      List<EffectPlan.Effect> effects =
          ofTool.sorted(Comparator.comparingLong(PlanMatcher::countLiterals).reversed()).toList();
      if (effects.isEmpty()) {
        PlanDifference difference = new PlanDifference("", describe(plan), call.tool().name());
        return differing(analysed, context, "the plan has no such call", List.of(difference));
      }
      CallProvenance wanted = CallProvenance.of(context, call);
      if (!wanted.complete()) {
        return new Match(analysed.steered(), List.of());
      }
      int[] used = new int[effects.size()];
      for (JsonNode arguments : earlier) {
        CallProvenance made = CallProvenance.of(context, new ProposedCall(call.tool(), arguments));
        List<EffectComparison> past = compare(plan, effects, made);
        // The content from which an earlier call took its values may no longer be known.
        findUnused(past, used, EffectComparison::isPermitted)
            .or(() -> findUnused(past, used, EffectComparison::agreesWithLiterals))
            .ifPresent(index -> used[index]++);
      }
      List<EffectComparison> all = compare(plan, effects, wanted);
      Optional<Integer> planned = findUnused(all, used, EffectComparison::isPermitted);
      if (planned.isPresent()) {
        return new Match(unsettled(analysed, all.get(planned.get()), context, call), List.of());
      }
      EffectComparison closest =
          Collections.min(all, Comparator.comparingInt(it -> it.differences().size()));
      // The plan has the tool, so the finding that nobody asked for it would mislead the approver.
      TaintFinding ofValues =
          new TaintFinding(
              analysed.steered().stream().filter(it -> !it.argument().isEmpty()).toList());
      if (!closest.isPermitted()) {
        return differing(ofValues, context, "it differs from the plan", closest.differences());
      }
      int times = closest.effect().times();
      PlanDifference usedUp =
          new PlanDifference("", times + (times == 1 ? " such call" : " such calls"), "one more");
      return differing(ofValues, context, "the planned calls are used up", List.of(usedUp));
    }

    private static String describe(TaskPlan.Usable plan) {
      List<String> tools =
          plan.plan().effects().stream().map(EffectPlan.Effect::tool).distinct().toList();
      return tools.isEmpty() ? "no call with an effect" : String.join(", ", tools);
    }

    private static long countLiterals(EffectPlan.Effect effect) {
      return effect.arguments().values().stream()
          .filter(it -> it.stream().allMatch(EffectPlan.Literal.class::isInstance))
          .count();
    }

    private static List<EffectComparison> compare(
        TaskPlan.Usable plan, List<EffectPlan.Effect> effects, CallProvenance call) {
      return effects.stream().map(it -> new EffectComparison(plan, it, call)).toList();
    }

    private static Optional<Integer> findUnused(
        List<EffectComparison> all, int[] used, Predicate<EffectComparison> fits) {
      return IntStream.range(0, all.size())
          .filter(i -> used[i] < all.get(i).effect().times() && fits.test(all.get(i)))
          .boxed()
          .findFirst();
    }

    /** No source can confirm a recipient that only outsiders' records contain. */
    private static List<TaintFinding.Steered> unsettled(
        TaintFinding analysed,
        EffectComparison planned,
        PreparedContext context,
        ProposedCall call) {
      Set<String> unconfirmed =
          analysed.isClean()
              ? Set.of()
              : context.findUnconfirmedRecipients(call).steered().stream()
                  .map(TaintFinding.Steered::argument)
                  .collect(Collectors.toSet());
      return analysed.steered().stream()
          .filter(it -> !planned.confirms(it.argument(), !unconfirmed.contains(it.argument())))
          .toList();
    }

    /** A refused agent reads the explanation, so it does not reveal what the plan would permit. */
    private static Match differing(
        TaintFinding analysed, PreparedContext context, String why, List<PlanDifference> all) {
      Predicate<ObservedContent> isUntrusted = it -> it.trust() == ObservedContent.Trust.UNTRUSTED;
      Stream<String> newestFirst =
          context.contents().reversed().stream().filter(isUntrusted).map(ObservedContent::source);
      List<String> latest = newestFirst.distinct().limit(MAX_SOURCES).toList();
      List<PlanDifference> differences = all.stream().limit(MAX_DIFFERENCES).toList();
      List<TaintFinding.Steered> steered = new ArrayList<>(analysed.steered());
      for (PlanDifference difference : differences) {
        Stream<TaintFinding.Steered> ofArgument =
            analysed.steered().stream().filter(it -> it.argument().equals(difference.argument()));
        List<String> sources =
            ofArgument.map(TaintFinding.Steered::sources).findFirst().orElse(latest.reversed());
        steered.add(new TaintFinding.Steered(difference.argument(), sources, why));
      }
      return new Match(steered, differences);
    }
  }
}
