package io.signalbox.engine.run.interpreter.task;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Iterables;
import io.signalbox.engine.definition.DecisionFlow;
import io.signalbox.engine.definition.RejectionRule;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.jq.ExpressionException;
import io.signalbox.jq.Expressions;
import io.signalbox.jq.FieldTracker.Places;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.ParentRun;
import io.signalbox.protocol.run.WorkflowError;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Applies the {@link RejectionRule} to the rejections and edits in the raw output of an approval
 * task or a child run. It keeps no state: a run that must not write fails at that task, so a retry
 * or a fork cannot get past it.
 */
public record RejectionGuard(DecisionContext context) {
  private static final String UNREAD_RULE = "unread-rejection";
  private static final int MAX_DEPTH = 12;

  /** Returns whether no try or map may go on after this error, in this run or in its parents. */
  static boolean stopsRun(WorkflowError error) {
    return error.rule().filter(UNREAD_RULE::equals).isPresent();
  }

  /** Returns the rule for an approval's output at these places of the step's raw output. */
  public RejectionRule ruleOf(WorkflowStep step, Places places) {
    return RejectionRule.declaredBy(context.definition(), step)
        .orElseGet(() -> ruleOf(DecisionFlow.of(context.definition(), step, places)));
  }

  private RejectionRule ruleOf(DecisionFlow flow) {
    return RejectionRule.of(flow, isAwaited(), context.rules()::tool);
  }

  private boolean isAwaited() {
    return context.state().startInfo().parent().filter(ParentRun::awaited).isPresent();
  }

  private DecisionFlow flowOfEdit(String task, Places output, List<String> path) {
    Places owner = output.at(List.of("data")).at(path.subList(0, path.size() - 1));
    return DecisionFlow.of(context.definition(), context.step(task), owner, Set.of(path.getLast()));
  }

  /** Returns an error for each changed value that nothing reads, if a write could follow. */
  public List<ValidationError> checkEdit(ApprovalView approval, JsonNode edited) {
    return approval.changedPaths(edited).stream()
        .filter(it -> ruleOf(flowOfEdit(approval.task(), Places.ROOT, it)) == RejectionRule.STOP)
        .map(
            it ->
                new ValidationError(
                    "/arguments/" + String.join("/", it),
                    "cannot be changed, because the workflow would ignore the change"))
        .toList();
  }

  /** Returns the changed fields of a task's data that only the parent run can read, if any. */
  public Optional<List<String>> findReturnedEdits(ApprovalView approval, JsonNode edited) {
    return Optional.of(
            approval.changedPaths(edited).stream()
                .filter(
                    it ->
                        approval.tool().isEmpty()
                            && isAwaited()
                            && !flowOfEdit(approval.task(), Places.ROOT, it).isRead())
                .map(List::getFirst)
                .toList())
        .filter(it -> !it.isEmpty());
  }

  /** Returns the error with which the task fails instead of completing with this output. */
  Optional<WorkflowError> findError(TaskExecution execution, JsonNode output) {
    WorkflowStep step = context.definition().steps().get(execution.task());
    if (step == null
        || !(step.task() instanceof WorkflowTask.Call call)
        || (call.kind() != CallKind.APPROVAL && call.kind() != CallKind.WORKFLOW)) {
      return Optional.empty();
    }
    Map<JsonNode, Places> decisions = findDecisions(output, 0);
    if (call.kind() == CallKind.WORKFLOW && !decisions.isEmpty()) {
      // A child may only hand back a decision that this run has given to it.
      JsonNode given =
          call.with().path("await").asBoolean(true)
              ? inputOfChild(execution, call)
              : execution.input();
      decisions.keySet().removeAll(findDecisions(given, 0).keySet());
    }
    for (var found : decisions.entrySet()) {
      for (JsonNode field :
          Iterables.concat(found.getKey().path("decisions").findValues("returnedEdits"))) {
        if (isApproved(found.getKey())
            && ruleOf(flowOfEdit(step.pointer(), found.getValue(), List.of(field.asText())))
                == RejectionRule.STOP) {
          String detail =
              "An approver changed %s. The run was stopped, because the workflow does not read the new value."
                  .formatted(field);
          return Optional.of(error(step, detail, UNREAD_RULE));
        }
      }
    }
    decisions.keySet().removeIf(RejectionGuard::isApproved);
    if (decisions.isEmpty()) {
      return Optional.empty();
    }
    String detail = describe(decisions.keySet().iterator().next());
    return switch (ruleOf(step, decisions.values().stream().reduce(Places.NOWHERE, Places::plus))) {
      case CONTINUE, FINISH -> Optional.empty();
      case FAIL -> Optional.of(error(step, detail, "workflow-definition"));
      case STOP -> {
        String reason = " The run was stopped, because the workflow does not read the decision.";
        yield Optional.of(error(step, detail + reason, UNREAD_RULE));
      }
    };
  }

  private JsonNode inputOfChild(TaskExecution execution, WorkflowTask.Call call) {
    try {
      return Expressions.evaluateTemplate(
          call.with(), execution.input(), context.variables(execution));
    } catch (ExpressionException _) {
      return execution.input(); // Another branch has changed the context since the child started.
    }
  }

  private static boolean isApproved(JsonNode output) {
    return output.path("decision").asText().equals("approve");
  }

  /** Finds the outputs of approvals that have a rejection, or an edit that is still unread. */
  private static Map<JsonNode, Places> findDecisions(JsonNode value, int depth) {
    Map<JsonNode, Places> found = new LinkedHashMap<>();
    if (value.path("decisions").isArray()
        && value.has("by")
        && value.has("at")
        && (value.path("decision").asText().matches("reject|expire")
            || (isApproved(value) && value.findValue("returnedEdits") != null))) {
      found.put(value, Places.ROOT);
    } else if (depth < MAX_DEPTH && value.isArray()) {
      value.forEach(
          item ->
              findDecisions(item, depth + 1)
                  .forEach((it, at) -> found.merge(it, at.inArray(), Places::plus)));
    } else if (depth < MAX_DEPTH) {
      value.forEachEntry(
          (key, field) ->
              findDecisions(field, depth + 1)
                  .forEach((it, at) -> found.merge(it, at.under(key), Places::plus)));
    }
    return found;
  }

  private static String describe(JsonNode rejection) {
    String reason = rejection.path("reason").asText();
    return rejection.path("decision").asText().equals("expire")
        ? "The approval has expired."
        : "The approval was rejected by %s%s."
            .formatted(rejection.path("by").asText(), reason.isBlank() ? "" : " (" + reason + ")");
  }

  private static WorkflowError error(WorkflowStep step, String detail, String rule) {
    return WorkflowError.standard("authorization", 403, "Not approved", detail, step.pointer())
        .withRule(rule)
        .withCode(ErrorCode.APPROVAL_DENIED);
  }
}
