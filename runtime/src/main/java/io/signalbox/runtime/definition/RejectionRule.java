package io.signalbox.runtime.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.signalbox.jq.FieldTracker.Places;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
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

  /**
   * Returns the rule of an approval task, or of a task whose child returns an approval's output.
   *
   * @param places where the approval's output lies in the task's raw output
   * @param isAwaited whether a parent run continues with the workflow's output
   */
  public static RejectionRule of(
      WorkflowDefinition definition,
      WorkflowStep step,
      Places places,
      boolean isAwaited,
      Function<String, Optional<ToolDefinition>> tools) {
    if (isDeclared(step)) {
      return arguments(step).path(FIELD).asText().equals("continue") ? CONTINUE : FAIL;
    }
    DecisionFlow flow = DecisionFlow.of(definition, step, places);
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

  /** Returns a warning for each approval whose rejection would be lost or followed by a write. */
  public static List<ValidationError> findWarnings(WorkflowDefinition definition) {
    return definition.steps().values().stream()
        .filter(it -> isApproval(it) && !isDeclared(it))
        .sorted(Comparator.comparing(WorkflowStep::pointer))
        .limit(MAX_CHECKED_APPROVALS)
        .filter(it -> of(definition, it, Places.ROOT, true, _ -> Optional.empty()) == STOP)
        .map(
            it ->
                new ValidationError(
                    it.pointer(),
                    "Nothing reads the decision of the approval '%s', so a rejection or an expiry fails the run if a write could follow. Set onReject to fail or continue, or test .decision in the next task."
                        .formatted(it.name())))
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
    if (!(step.task() instanceof WorkflowTask.Call(CallKind kind, JsonNode with))) {
      return step.task() instanceof WorkflowTask.Emit;
    }
    return switch (kind) {
      case APPROVAL, MODEL -> false;
      case HTTP -> !with.path("method").asText("get").matches("(?i)get|head|options");
      case TOOL ->
          tools
              .apply(with.path("tool").asText())
              .filter(it -> it.risk() == ToolRisk.READ)
              .isEmpty();
      case OPENAPI, AGENT, WORKFLOW, PROCESS, A2A, JOB -> true;
    };
  }
}
