package io.signalbox.runtime.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.event.EventAudience;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.runtime.delegation.MissingPermission;
import io.signalbox.runtime.policy.PolicyDecision;
import io.signalbox.runtime.run.state.JobCallCaller;
import io.signalbox.runtime.run.state.RunStartInfo;
import io.signalbox.runtime.run.state.TaskExecution;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Determines whose rights apply to a call of a run. */
final class RunCallers {
  private RunCallers() {}

  /**
   * Returns the caller to record. Work that no principal requested belongs to its definition's
   * owner.
   */
  static Optional<Caller> atStart(StartRun request, DecisionContext context) {
    boolean isTriggered =
        request.parent().isEmpty()
            && Stream.of("event:", "schedule:").anyMatch(request.startedBy()::startsWith);
    return request
        .caller()
        .or(
            () ->
                Optional.of(request.startedBy())
                    .filter(_ -> isTriggered)
                    .map(
                        it ->
                            Caller.named(it)
                                .withOwner(
                                    context
                                        .rules
                                        .accessRules()
                                        .owners()
                                        .ownerOfTriggeredRuns(context.definition))));
  }

  /** Returns the runs with which this run exchanges events. */
  static EventAudience audience(DecisionContext context) {
    RunStartInfo startInfo = context.state().startInfo();
    return EventAudience.of(
        startInfo.owner(),
        Stream.concat(startInfo.caller().stream(), context.definition.author().stream()),
        context.rules.accessRules().roles());
  }

  /** Returns the caller that started the run, limited to the rights of the workflow's author. */
  static Caller starter(DecisionContext context) {
    RunStartInfo startInfo = context.state().startInfo();
    return startInfo
        .caller()
        .orElseGet(() -> Caller.named(startInfo.startedBy()))
        .limitedTo(context.definition.delegated());
  }

  /** Returns the caller of an execution: the sender of a job's request, or else the starter. */
  static Caller of(DecisionContext context, TaskExecution execution) {
    return JobCallCaller.of(execution).orElseGet(() -> starter(context));
  }

  /** Returns whether a task of the workflow may use the definition. */
  static boolean reaches(DecisionContext context, TaskExecution execution, ResourceId target) {
    return context.rules.reach().ofWorkflow(context.definition, of(context, execution), target);
  }

  /** Returns the caller of the job's call that has these details. */
  static Caller ofJobCall(DecisionContext context, JsonNode callDetails) {
    return JobCallCaller.read(callDetails).orElseGet(() -> starter(context));
  }

  /** Adds the request's credential to the details of its call, unless it opened the job. */
  static ObjectNode recordIn(
      DecisionContext context, RunInput.JobRequested request, ObjectNode callDetails) {
    request
        .caller()
        .map(it -> it.withOwner(context.state().startInfo().owner()))
        .filter(it -> !it.equals(starter(context)))
        .ifPresent(it -> JobCallCaller.write(callDetails, it));
    return callDetails;
  }

  /**
   * Refuses a task's call if the workflow's author could not have made it at deployment. This
   * covers the names that expressions compute.
   *
   * @return whether the call was refused
   */
  static boolean refuseUndelegated(
      DecisionContext context, TaskExecution execution, CallKind kind, JsonNode with) {
    Optional<MissingPermission> missing =
        context
            .definition
            .delegated()
            .flatMap(
                it ->
                    context
                        .rules
                        .delegationCheck(it, context.definition.ref())
                        .findMissing(kind, with)
                        .findFirst());
    missing.ifPresent(
        it ->
            context.approvals.refuse(
                execution,
                new PolicyDecision.Refused(
                    it.rule(),
                    "the workflow's author did not have " + it.describe() + " at deployment",
                    List.of())));
    return missing.isPresent();
  }

  /**
   * Refuses the message of a caller that started {@code ask-agent} itself and may not message the
   * agent. For a child run, the parent has made this check.
   *
   * @return whether the message was refused
   */
  static boolean refuseDirectMessage(
      DecisionContext context, TaskExecution execution, String agent) {
    RunStartInfo startInfo = context.state().startInfo();
    if (!startInfo.workflow().namespace().equals(MessageOrigin.SYSTEM_NAMESPACE)
        || startInfo.parent().isPresent()) {
      return false;
    }
    String permission = "agent:" + agent + ":message";
    boolean refused =
        starter(context)
            .rights(context.rules.accessRules().roles())
            .filter(it -> !it.allowsInAnyNamespace(permission))
            .isPresent();
    if (refused) {
      context.approvals.refuse(
          execution,
          new PolicyDecision.Refused(
              "permission:" + permission,
              startInfo.startedBy() + " lacks the permission " + permission,
              List.of()));
    }
    return refused;
  }
}
