package io.signalbox.runtime.transcript;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.analysis.plan.PlanReview;
import io.signalbox.analysis.plan.PlannerInput;
import io.signalbox.analysis.plan.PlannerPrompt;
import io.signalbox.analysis.plan.TaskPlan;
import io.signalbox.analysis.taint.ObservedContent;
import io.signalbox.analysis.taint.PreparedContext;
import io.signalbox.analysis.taint.ProposedCall;
import io.signalbox.analysis.taint.TaintFinding;
import io.signalbox.analysis.taint.TaintPolicy;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.policy.TaintRule;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.transcript.TranscriptAnalyzer.JobFacts;
import io.signalbox.protocol.transcript.TranscriptAnalyzer.Subject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Applies the plans of external taint rules to the calls of one reply, in order. An instance is
 * used by one thread.
 */
final class TranscriptPlans {
  private final Subject subject;
  private final TaintPolicy policy;
  private final PreparedContext context;
  private final Map<TaintRule, TaskPlan> plans = new HashMap<>();
  private final List<ProposedCall> callsOfReply = new ArrayList<>();

  TranscriptPlans(Subject subject, TaintPolicy policy, PreparedContext context) {
    this.subject = subject;
    this.policy = policy;
    this.context = context;
  }

  /** Returns the plans for a call of the tool. It blocks while a model states one. */
  List<TaskPlan> plansFor(ToolDefinition tool) {
    if (!policy.hasPlans() || !PlanReview.applies(context, tool)) {
      return List.of();
    }
    return policy
        .externalPlanRules(tool, TranscriptTools.isLocal(tool), MessageOrigin.SYSTEM_NAMESPACE)
        .stream()
        .map(rule -> plans.computeIfAbsent(rule, this::load))
        .toList();
  }

  /** Judges the next call of the reply. */
  PlanReview review(ProposedCall call, TaintFinding analysed) {
    List<TaskPlan> applying = plansFor(call.tool());
    if (applying.isEmpty()) {
      return new PlanReview(analysed, List.of());
    }
    PlanReview review = PlanReview.of(applying, context, call, earlier(call.tool()), analysed);
    callsOfReply.add(call);
    return review;
  }

  private TaskPlan load(TaintRule rule) {
    PlannerInput input = PlannerInput.of(context.source());
    return TaskPlan.of(
        rule, input, model -> subject.planner().ask(model, PlannerPrompt.request(input)));
  }

  /** Returns the tool's calls since the agent's last final answer, or all calls of a job's task. */
  private List<JsonNode> earlier(ToolDefinition tool) {
    boolean hasNamedTask = subject.job().flatMap(JobFacts::task).isPresent();
    String source = "tool " + TranscriptMessageReader.label(tool.name()) + " (call ";
    List<JsonNode> answered =
        context.contents().reversed().stream()
            .takeWhile(it -> hasNamedTask || !it.source().equals(TranscriptContextBuilder.ANSWER))
            .filter(it -> it.source().startsWith(source))
            .map(ObservedContent::call)
            .toList();
    return Stream.concat(
            answered.reversed().stream(),
            callsOfReply.stream().filter(it -> it.tool().equals(tool)).map(ProposedCall::arguments))
        .toList();
  }
}
