package io.signalbox.runtime.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.approval.ApprovalTerms;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.ApprovalView.Escalation;
import io.signalbox.protocol.run.ApprovalView.Vote;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.runtime.definition.JsonHashes;
import io.signalbox.runtime.policy.PolicyDecision;
import io.signalbox.runtime.run.state.CallEventApplier;
import io.signalbox.runtime.run.state.LocalCallHolds;
import io.signalbox.runtime.run.state.RunStartInfo;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Requests approvals and continues their tasks once they are decided. */
public final class ApprovalHandler {
  private final DecisionContext context;

  ApprovalHandler(DecisionContext context) {
    this.context = context;
  }

  /** Starts a {@code call: approval} task. */
  void request(TaskExecution execution, JsonNode with) {
    if (context.replays.isActive()) {
      context.replays.dispatchApprovalTask(execution, with);
      return;
    }
    // A question grants no permission, so the principal that started the run may answer it.
    boolean isQuestion = with.path("question").asBoolean(false);
    List<Escalation> steps = new ArrayList<>();
    for (JsonNode step : with.path("escalate")) {
      steps.add(
          new Escalation(
              context.now.plus(context.durationFromNow(step.path("after"))),
              texts(step.path("to")),
              Optional.of(texts(step.path("notify")))));
    }
    context.record(
        new RunEvent.ApprovalRequested(
            execution.id(),
            execution.task(),
            approvalId(execution),
            with.path("title").asText("Approval of " + execution.task()),
            with.path("details").isMissingNode() ? Json.object() : with.path("details"),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            isQuestion ? "run:" + context.run.id() : requester(),
            approvers(texts(with.path("approvers"))),
            Math.max(1, with.path("quorum").asInt(1)),
            with.hasNonNull("expires")
                ? Optional.of(context.now.plus(context.durationFromNow(with.get("expires"))))
                : Optional.empty(),
            steps,
            texts(with.path("notify")),
            Optional.of(
                new ApprovalTerms(
                    List.of("workflow-definition"),
                    List.of(),
                    with.path("reasonRequired").asBoolean(isQuestion),
                    isQuestion
                        ? texts(with.path("neverBy"))
                        : excludedApprovers(texts(with.path("neverBy"))),
                    with.path("delegable").asBoolean(true),
                    Optional.empty()))));
  }

  /**
   * While teams are separated, a request that names nobody asks the team's leads and the
   * administrators.
   */
  List<String> approvers(List<String> named) {
    Teams teams = context.rules.accessRules().roles().teams();
    if (!named.isEmpty() || !teams.separated()) {
      return named;
    }
    Stream<String> leads =
        context.state().startInfo().owner().team().map(teams.defined()::get).stream()
            .flatMap(it -> it.leads().stream().sorted());
    return Stream.concat(leads, Stream.of("role:" + Role.ADMIN)).toList();
  }

  /** Returns the id of the approval that a task execution requests. */
  String approvalId(TaskExecution execution) {
    return context.run.id() + "-" + execution.id();
  }

  /** Returns the principal on whose behalf the run acts. */
  String requester() {
    return context.state().begun().map(RunStartInfo::startedBy).orElse("unknown");
  }

  /**
   * Returns the excluded approvers. A principal that the caller acts for counts as a requester too.
   */
  List<String> excludedApprovers(List<String> others) {
    return Stream.concat(
            others.stream(),
            context.state().begun().flatMap(RunStartInfo::caller).flatMap(Caller::behalf).stream()
                .map(Caller.Behalf::id))
        .distinct()
        .toList();
  }

  private static List<String> texts(JsonNode array) {
    List<String> texts = new ArrayList<>();
    array.forEach(node -> texts.add(node.asText()));
    return texts;
  }

  /** Continues after a decision: the task completes, or the held call is sent or refused. */
  void onDecided(TaskExecution execution, ApprovalView approval) {
    if (approval.status().equals("open")) {
      return;
    }
    if (LocalCallHolds.isHold(execution)) {
      context.localCalls.onDecided(execution, approval);
      return;
    }
    if (approval.tool().isPresent()) {
      continueHeldCall(execution, approval);
      return;
    }
    context.complete(
        execution, taskOutput(approval.decisions(), context.now), false, Optional.empty());
  }

  /** Returns the output of a {@code call: approval} task that ended with these votes. */
  public static JsonNode taskOutput(List<Vote> votes, Instant now) {
    Optional<Vote> last = votes.isEmpty() ? Optional.empty() : Optional.of(votes.getLast());
    var output =
        Json.object()
            .put("decision", last.map(Vote::decision).orElse("expire"))
            .put("by", last.map(Vote::by).orElse("system"))
            .put("reason", last.flatMap(Vote::reason).orElse(""))
            .put("at", last.map(Vote::at).orElse(now).toString());
    return output.set("decisions", Json.tree(votes));
  }

  private void continueHeldCall(TaskExecution execution, ApprovalView approval) {
    if (approval.status().equals("approved") && GuardrailHoldHandler.isGuardrailHold(approval)) {
      context.guards.release(execution, approval);
      return;
    }
    if (context.guards.withholdResult(execution, approval, rejectionReason(approval))) {
      return;
    }
    JsonNode arguments = approval.arguments().orElse(Json.object());
    boolean argumentsMatch = approval.argumentsHash().equals(Optional.of(JsonHashes.of(arguments)));
    if (!approval.status().equals("approved") || !argumentsMatch) {
      refuse(execution, rejectionReason(approval), "tool-approvers");
      return;
    }
    // The rules may have changed while the approval was open, and approvers may have edited the
    // arguments.
    Set<String> granted = new TreeSet<>(approval.termsOrDefault().rules());
    granted.addAll(approval.termsOrDefault().granted());
    switch (context.policy.decideAgain(
        execution, approval.tool().orElseThrow(), arguments, granted)) {
      case PolicyDecision.Allowed allowed when ApprovedTools.hasChanged(approval, allowed.tool()) ->
          refuse(execution, ApprovedTools.refusal(allowed.tool().name()));
      case PolicyDecision.Held held when ApprovedTools.hasChanged(approval, held.tool()) ->
          refuse(execution, ApprovedTools.refusal(held.tool().name()));
      case PolicyDecision.Allowed allowed ->
          context.calls.dispatch(execution, allowed.tool(), arguments, granted);
      case PolicyDecision.Held heldAgain ->
          context.toolApprovals.hold(execution, heldAgain, arguments, granted);
      case PolicyDecision.Refused refusal -> refuse(execution, refusal);
    }
  }

  /** An approval can expire after some votes, so only a rejection names a person. */
  static String rejectionReason(ApprovalView approval) {
    return approval.decisions().stream()
        .filter(it -> it.decision().equals("reject"))
        .findFirst()
        .map(
            vote ->
                vote.by()
                    + " rejected it"
                    + vote.reason().filter(it -> !it.isBlank()).map(it -> ": " + it).orElse(""))
        .orElseGet(() -> "the approval " + approval.id() + " is " + approval.status());
  }

  /** Refuses a held call because the rules have changed. */
  void refuse(TaskExecution execution, PolicyDecision.Refused refusal) {
    refuse(execution, refusal.reason() + " (rule " + refusal.rule() + ")", refusal.rule());
  }

  private void refuse(TaskExecution execution, String reason, String rule) {
    Optional<TaskState.Calling> unknownCall =
        execution.work() instanceof TaskState.Approving work
            ? CallEventApplier.heldUnknownCall(context.state(), work.approval())
            : Optional.empty();
    if (unknownCall.isPresent()) {
      context.unknownOutcomes.referToPerson(
          execution,
          unknownCall.get().key(),
          UnknownOutcomeHandler.EARLIER_ATTEMPT_PREFIX + reason);
      return;
    }
    if (execution.asked().isPresent()) {
      context.record(
          new RunEvent.CallSettled(
              execution.id(),
              execution.task(),
              approvalId(execution),
              CallEventApplier.refusal(reason, execution.task(), rule),
              "person"));
      context.schedule(execution.id());
    } else {
      context.faults.raise(
          execution,
          WorkflowError.standard("authorization", 403, "Not allowed", reason, execution.task())
              .withRule(rule),
          Optional.empty());
    }
  }
}
