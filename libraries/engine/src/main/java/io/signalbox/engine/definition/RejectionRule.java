package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.signalbox.jq.FieldTracker.Places;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.run.WriteRule;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** What a workflow does when one of its approvals is rejected or expires. */
public enum RejectionRule {
  /** The task fails with an error that the workflow can catch. */
  FAIL,
  /** The decision is the task's output, because the workflow asks for that or can read it. */
  CONTINUE,
  /** Nothing reads the decision, but no write can follow, so the run goes on to its end. */
  FINISH,
  /** Nothing reads the decision and a write could follow, so the run fails. */
  STOP;

  /** The argument of {@code call: approval} that chooses the rule. */
  public static final String FIELD = "onReject";

  private static final int MAX_CHECKED_APPROVALS = 50;
  private static final String UNDECLARED =
      "The approval '%s' does not say what a rejection or an expiry causes. Set onReject to fail or continue. To guard one tool call, put approval on that call instead.";
  private static final String UNREAD =
      "Nothing reads the decision of the approval '%s', so the same tasks follow a rejection as an approval. Test .decision in the next task, or set onReject to fail.";

  /** Returns the rule that the step chooses. With the safe defaults, silence chooses to fail. */
  public static Optional<RejectionRule> declaredBy(
      WorkflowDefinition definition, WorkflowStep step) {
    return Optional.ofNullable(arguments(step).get(FIELD))
        .map(it -> it.asText().equals("continue") ? CONTINUE : FAIL)
        .or(() -> Optional.of(FAIL).filter(_ -> definition.hasSafeDefaults() && isApproval(step)));
  }

  /** Returns whether the step is an approval whose rejection need not fail it. */
  public static boolean mayContinue(WorkflowDefinition definition, WorkflowStep step) {
    return isApproval(step) && declaredBy(definition, step).orElse(CONTINUE) != FAIL;
  }

  /**
   * Returns the rule that follows from what the workflow reads of a rejection or an edit.
   *
   * @param isAwaited whether a parent run continues with the workflow's output
   */
  public static RejectionRule of(
      DecisionFlow flow, boolean isAwaited, Function<String, Optional<ToolDefinition>> tools) {
    if (flow.isRead()) {
      return CONTINUE;
    }
    if (flow.later().stream().anyMatch(it -> mayWrite(it, tools))) {
      return STOP;
    }
    if (isAwaited) {
      return flow.isReturned() ? CONTINUE : STOP;
    }
    return FINISH;
  }

  /** Warns of each approval that chooses no rule, or whose rejection nothing reads. */
  public static List<ValidationError> findWarnings(WorkflowDefinition definition) {
    return definition.steps().values().stream()
        .filter(it -> mayContinue(definition, it))
        .sorted(Comparator.comparing(WorkflowStep::pointer))
        .limit(MAX_CHECKED_APPROVALS)
        .filter(
            it ->
                !isDeclared(it)
                    || of(DecisionFlow.of(definition, it, Places.ROOT), true, _ -> Optional.empty())
                        == STOP)
        .map(
            it ->
                new ValidationError(
                    it.pointer(), (isDeclared(it) ? UNREAD : UNDECLARED).formatted(it.name())))
        .toList();
  }

  public static boolean isApproval(WorkflowStep step) {
    return step.task() instanceof WorkflowTask.Call it && it.kind() == CallKind.APPROVAL;
  }

  /** Returns whether the step is an approval that chooses its rule. */
  public static boolean isDeclared(WorkflowStep step) {
    return arguments(step).has(FIELD);
  }

  public static boolean isQuestion(WorkflowStep step) {
    return arguments(step).path("question").booleanValue();
  }

  private static JsonNode arguments(WorkflowStep step) {
    return step.task() instanceof WorkflowTask.Call it && isApproval(step)
        ? it.with()
        : MissingNode.getInstance();
  }

  /** A call counts as a write unless the definition shows that it is none. */
  public static boolean mayWrite(
      WorkflowStep step, Function<String, Optional<ToolDefinition>> tools) {
    if (!(step.task() instanceof WorkflowTask.Call call)) {
      return step.task() instanceof WorkflowTask.Emit;
    }
    // The definition does not show what an agent or a child will do.
    return switch (call.kind()) {
      case AGENT, WORKFLOW, A2A, JOB -> true;
      case APPROVAL, MODEL, HTTP, TOOL, OPENAPI, PROCESS ->
          WriteRule.writes(
              call.kind(),
              WriteRule.httpMethod(call.with()),
              tools.apply(call.with().path("tool").asText()).map(ToolDefinition::risk));
    };
  }
}
