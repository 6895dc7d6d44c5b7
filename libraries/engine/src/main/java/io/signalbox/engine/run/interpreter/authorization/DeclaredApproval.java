package io.signalbox.engine.run.interpreter.authorization;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.policy.PolicyCheckResult.RequireApproval;
import io.signalbox.engine.policy.PolicyDecision;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.state.JobActions;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.jq.ExpressionException;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.job.CallerAction;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The approval that a requester puts on its own call. It adds a rule, and never removes one. */
public record DeclaredApproval(DecisionContext context, TaskExecution execution) {
  public static final String RULE = "call-approvers";

  /** The field of a request's details that has the evaluated declaration. */
  static final String FIELD = "declaredApproval";

  /** Returns the declaration as its author wrote it. */
  private Optional<JsonNode> template() {
    return execution.asked().isEmpty()
            && context.step(execution.task()).task() instanceof WorkflowTask.Call call
            && call.kind() == CallKind.TOOL
        ? call.with().optional("approval")
        : Optional.empty();
  }

  /**
   * Returns the declaration without evaluating it. An open request keeps what it has computed,
   * because other tasks may have changed the context since.
   */
  Optional<JsonNode> known() {
    return template()
        .filter(it -> !it.toString().contains("${"))
        .or(() -> JobActions.find(execution).flatMap(CallerAction::approval))
        .or(
            () ->
                execution.work() instanceof TaskState.Approving it
                    ? it.approval().details().optional(FIELD)
                    : Optional.empty());
  }

  Optional<JsonNode> evaluate() {
    return known()
        .or(
            () ->
                template()
                    .map(
                        it ->
                            Expressions.evaluateTemplate(
                                it, execution.input(), context.variables(execution))));
  }

  /** Adds a declaration to the policies' decision. One that is unusable refuses the call. */
  PolicyDecision addTo(
      PolicyDecision decision, Set<String> granted, Supplier<Optional<JsonNode>> declaration) {
    if (decision instanceof PolicyDecision.Refused || granted.contains(RULE)) {
      return decision;
    }
    try {
      return decision.requiring(List.of(), declaration.get().map(this::require).stream().toList());
    } catch (ExpressionException | IllegalArgumentException e) {
      return new PolicyDecision.Refused(RULE, "the call's approval is invalid: " + e.getMessage());
    }
  }

  private RequireApproval require(JsonNode declared) {
    var conditions = ApprovalConditions.read(RULE, declared, context);
    if (conditions.approvers().isEmpty()
        || declared.path("neverBy").isValueNode()
        || !Stream.concat(conditions.approvers().stream(), conditions.neverBy().stream())
            .allMatch(it -> it.matches("\\w+:.+"))) {
      throw new IllegalArgumentException(
          "approvers and neverBy must be lists of role:NAME and user:ID, in " + declared);
    }
    return new RequireApproval(
        RULE, conditions.approvers(), "this call is declared to need an approval");
  }
}
