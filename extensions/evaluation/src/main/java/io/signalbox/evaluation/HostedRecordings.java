package io.signalbox.evaluation;

import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.run.RecordedApproval;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Prepares the calls of hosted agents for the subject {@code recording}. That subject sends them in
 * a job, which lacks the context on which taint tracking decided. All methods are pure.
 */
final class HostedRecordings {

  static final String WARNING =
      "A hosted agent made these calls, but the subject recording sends them in a job, so rules for that agent or its namespace do not apply. Evaluate the agent or crew to test those rules.";

  private static final Set<String> TAINT_RULES = Set.of("taint-steered", "rule-of-two");

  static boolean hasHostedCalls(Recording recording) {
    return recording.toolSteps().anyMatch(it -> it.agent().isPresent());
  }

  /** Returns a copy in which such calls keep their outcomes, without taint tracking's decisions. */
  static Recording withoutTaintDecisions(Recording it) {
    UnaryOperator<RecordedStep> strip =
        step ->
            step instanceof RecordedStep.ToolStep call && call.agent().isPresent()
                ? withoutTaintDecisions(call)
                : step;
    List<RecordedStep> steps = it.steps().stream().map(strip).toList();
    return new Recording(
        it.version(), it.source(), it.input(), it.tools(), steps, it.result(), it.durationMs());
  }

  private static RecordedStep withoutTaintDecisions(RecordedStep.ToolStep it) {
    return new RecordedStep.ToolStep(
        it.tool(),
        it.agent(),
        it.arguments(),
        it.effect(),
        it.local(),
        it.refusedBy().filter(rule -> !TAINT_RULES.contains(rule)),
        it.approval().flatMap(HostedRecordings::withoutTaintRules),
        it.outcome(),
        it.askedBy(),
        it.latencyMs(),
        it.match(),
        it.startMs(),
        it.branches());
  }

  private static Optional<RecordedApproval> withoutTaintRules(RecordedApproval approval) {
    return Optional.of(approval.rules().stream().filter(it -> !TAINT_RULES.contains(it)).toList())
        .filter(it -> !it.isEmpty())
        .map(it -> new RecordedApproval(approval.decision(), it, approval.edited()));
  }
}
