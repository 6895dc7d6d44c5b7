package io.signalbox.engine.run.interpreter.call;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.policy.ChangedEffectCheck;
import io.signalbox.engine.policy.PolicyCheckResult.RequireApproval;
import io.signalbox.engine.policy.PolicyDecision;
import io.signalbox.engine.policy.SteeredCallConfirmation;
import io.signalbox.engine.policy.condition.CallFacts;
import io.signalbox.engine.run.interpreter.authorization.ApprovalRequester;
import io.signalbox.engine.run.interpreter.authorization.ApprovedTools;
import io.signalbox.engine.run.interpreter.authorization.CurrentConditions;
import io.signalbox.engine.run.interpreter.authorization.FactSupplier;
import io.signalbox.engine.run.interpreter.authorization.HeldArgumentCheck;
import io.signalbox.engine.run.interpreter.authorization.PseudonymRestorer;
import io.signalbox.engine.run.interpreter.authorization.StandingGrantMatcher;
import io.signalbox.engine.run.interpreter.call.CallJudge.Judgement;
import io.signalbox.engine.run.interpreter.call.OutgoingCall.Continuation;
import io.signalbox.engine.run.interpreter.decision.AccountSelector;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.interpreter.decision.RestoreRules;
import io.signalbox.engine.run.interpreter.decision.ToolLookups;
import io.signalbox.engine.run.state.AttemptHistory;
import io.signalbox.engine.run.state.CallApprovals;
import io.signalbox.engine.run.state.CallEventApplier;
import io.signalbox.engine.run.state.CallRecord;
import io.signalbox.engine.run.state.JobActions;
import io.signalbox.engine.run.state.PlanningCalls;
import io.signalbox.engine.run.state.RestoreState;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.account.ActingAccount;
import io.signalbox.protocol.approval.StandingGrant;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.CallWait;
import io.signalbox.protocol.run.ReplayMode;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.TaskCall;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The only way for a call to leave a run. Whatever the call has waited for, and whoever has edited
 * it, {@link #send} has it decided again with facts that are read anew, and then refuses, holds or
 * dispatches it. An architecture test forbids every other class to create a dispatch.
 */
public record CallGate(
    DecisionContext context,
    CallJudge judge,
    AnswerRequester answerRequests,
    CallRefuser refuser,
    CallRecorder recorder) {

  /** The last step before a permitted call is dispatched. */
  @FunctionalInterface
  public interface Preparation {

    /** Leaves the call as it is. */
    Preparation NONE = (call, _) -> Optional.of(call.arguments());

    /**
     * Returns the arguments for the executor, or nothing if the run has handled the call itself.
     *
     * @param awaitsRecording whether a replay's recording still has to approve the call
     */
    Optional<JsonNode> prepare(TaskState.Calling call, boolean awaitsRecording);
  }

  /** Sends the same call again under its key, if it is still permitted. */
  public void resend(TaskExecution execution, TaskState.Calling call, String reason) {
    send(execution, OutgoingCall.again(call, reason, Optional.empty()));
  }

  /** Sends a call that needs no preparation, if it is permitted. */
  public void send(TaskExecution execution, OutgoingCall request) {
    send(execution, request, Preparation.NONE, _ -> false);
  }

  /** Journals a lookup, and sends it unless the decision refuses it. */
  void lookUp(ToolLookups lookups, CallFacts.Lookup lookup, String rule, PolicyDecision decision) {
    TaskExecution execution = lookups.request(lookup, rule);
    JsonNode arguments =
        PseudonymRestorer.of(context, execution, lookup.tool()).restore(lookup.arguments());
    send(execution, OutgoingCall.ofTool(lookup.tool(), arguments, Optional.of(decision)));
  }

  /**
   * Sends a call if it is permitted.
   *
   * @param resumes continues an earlier call in its place, and returns whether there was one
   */
  void send(
      TaskExecution caller,
      OutgoingCall written,
      Preparation preparation,
      Predicate<TaskState.Calling> resumes) {
    TaskExecution execution = context.state().get(caller.id());
    OutgoingCall request = judge.restore(execution, written);
    Optional<Judgement> decided = judge.decide(execution, request);
    Optional<FactSupplier> facts = decided.flatMap(it -> judge.facts(execution, request, it));
    if (facts.isPresent()
        && awaitsFacts(execution, request, decided.orElseThrow(), facts.get(), resumes)) {
      return;
    }

    boolean isDecidedAnew = request.attempts() == 0 && !PlanningCalls.isFactLookup(execution);
    Optional<Judgement> judgement =
        decided.map(it -> isDecidedAnew ? EarlierDecisions.applyTo(it, context, execution) : it);
    Optional<JsonNode> values = facts.flatMap(FactSupplier::values);
    if (values.isPresent() && request.decision().isEmpty()) {
      Judgement made = judgement.orElseThrow();
      judge
          .policies()
          .recordDecision(
              execution,
              judge.policies().agent(execution),
              facts.orElseThrow().request().tool(),
              made.arguments(),
              made.decision(),
              values);
    }
    TaskState.Calling call = describe(execution, request, judgement);
    if (judgement.isPresent() && !isPermitted(execution, call, judgement.get(), values)) {
      return;
    }
    boolean awaitsRecording = !recordedApprovals(judgement).isEmpty();
    preparation
        .prepare(call, awaitsRecording)
        .map(call::withArguments)
        .filter(resumes.negate())
        .filter(it -> !refusesAfterRejection(execution, it))
        .filter(it -> !recorder.holdIfBlocked(execution, it, request.continuation().isPresent()))
        .ifPresent(it -> dispatchUnlessInDoubt(execution, it, request.continuation()));
  }

  /** A write that the original may have made is recorded as an attempt whose answer was lost. */
  private void dispatchUnlessInDoubt(
      TaskExecution execution, TaskState.Calling call, Optional<Continuation> past) {
    var restore = new RestoreRules(context);
    if (!restore.isUnrecorded(execution, call)) {
      dispatch(execution, call, past);
      return;
    }
    String reason = "it is not sent, because the original may have sent it before the restore";
    var original = OutgoingCall.again(call, reason, ErrorCode.RESTORED.asField());
    dispatch(execution, call, original.continuation());
    var lost = (TaskState.Calling) context.state().get(execution.id()).work();
    OnUnknownOutcome policy = restore.choosePolicy(execution, lost);
    recorder.recordUnknown(execution, lost.key(), policy, "", ErrorCode.RESTORED);
    if (policy == OnUnknownOutcome.PROBE) {
      recorder.probe(execution, lost);
    } else if (policy == OnUnknownOutcome.IDEMPOTENT) {
      var again = OutgoingCall.again(lost, CallRecorder.HARMLESS_RESEND, Optional.empty());
      dispatch(execution, lost, again.continuation());
    }
  }

  private boolean refusesAfterRejection(TaskExecution execution, TaskState.Calling call) {
    Optional<PolicyDecision.Refused> refusal = new WriteOrder(context).findRefusal(execution, call);
    refusal.ifPresent(it -> refuse(execution, call, it));
    return refusal.isPresent();
  }

  /** Starts the lookups that the call's rules need, and returns whether it must not go on now. */
  private boolean awaitsFacts(
      TaskExecution execution,
      OutgoingCall request,
      Judgement judgement,
      FactSupplier facts,
      Predicate<TaskState.Calling> resumes) {
    List<RequireApproval> due = judgement.decision().approvals();
    // An approved action waits for its caller next, and passes the gate again when it is collected.
    boolean isReadLater =
        JobActions.isAction(execution)
            && execution.work() instanceof TaskState.Approving
            && due.isEmpty();
    List<CallFacts.Lookup> lookups = facts.findDue();
    if (lookups.isEmpty()) {
      return new FactOutageHandler(context, recorder)
          .intercepts(execution, facts, judgement.decision());
    }
    if (isReadLater || judgement.decision() instanceof PolicyDecision.Refused) {
      return false;
    }

    TaskState.Calling call = describe(execution, request, Optional.of(judgement));
    Optional<PolicyDecision.Refused> changed =
        call.tool().flatMap(it -> judge.checkUnchanged(execution, it));
    if (changed.isPresent()) {
      refuse(execution, call, changed.get());
      return true;
    }
    // The facts may show the effect of an earlier attempt, which must not pass for a denial.
    if (resumes.test(call)) {
      return true;
    }

    JsonNode later =
        Json.tree(judge.notFoundLater(execution, facts.request().tool(), judgement, due));
    if (recorder.holdForFacts(execution, call, judgement.granted(), later)) {
      for (CallFacts.Lookup lookup : lookups) {
        PolicyDecision decision =
            judge.policies().decideFactLookup(lookup.tool(), lookup.arguments());
        lookUp(ToolLookups.ofFacts(context, execution.id()), lookup, decision.rule(), decision);
      }
    }
    return true;
  }

  /** Returns whether the call may go on. Otherwise it has been refused, or waits for a person. */
  private boolean isPermitted(
      TaskExecution execution,
      TaskState.Calling call,
      Judgement judgement,
      Optional<JsonNode> facts) {
    if (judgement.decision() instanceof PolicyDecision.Refused it) {
      refuse(execution, call, it);
      return false;
    }
    ToolDefinition tool = judgement.decision().permittedTool().orElseThrow();
    List<RequireApproval> due = judgement.decision().approvals();
    JsonNode arguments = judgement.arguments();
    Optional<PolicyDecision.Refused> refusal =
        call.tool()
            .flatMap(
                it ->
                    judge
                        .checkUnchanged(execution, it)
                        .or(() -> ApprovedTools.checkCovered(context, execution, it)));
    if (refusal.isPresent()) {
      refuse(execution, call, refusal.get());
      return false;
    }
    if (call.doubts() > 0) {
      // An approver would take a rejection to mean that nothing has happened.
      boolean isApproved = due.isEmpty() || usesGrant(execution, tool, arguments, due);
      if (isApproved && !answerRequests.isUnconfirmed(tool, judgement.granted())) {
        return true;
      }
      String rule = isApproved ? RunEvent.CallHeld.CONFIRMATION_RULE : due.getFirst().rule();
      refuse(
          execution, call, new PolicyDecision.Refused(rule, "another attempt needs an approval"));
      return false;
    }
    if (answerRequests.stopIfUnconfirmed(execution, tool, arguments, judgement.granted(), due)) {
      return false;
    }
    if (due.isEmpty()) {
      return true;
    }
    Optional<String> invalid =
        HeldArgumentCheck.findRefusal(tool.parameters(), tool.approval(), arguments);
    if (invalid.isPresent()) {
      refuser.failInvalidArguments(execution, invalid.get());
      return false;
    }
    if (context.isReplay() || usesGrant(execution, tool, arguments, due)) {
      return true;
    }
    requestApproval(execution, call, judgement, tool, facts);
    return false;
  }

  /** A call that may have taken effect cannot fail, so a person has to find out first. */
  private void refuse(
      TaskExecution execution, TaskState.Calling call, PolicyDecision.Refused refusal) {
    boolean isNew = execution.work() instanceof TaskState.Fresh;
    if (call.doubts() > 0 && call.kind() != CallKind.MODEL) {
      String reason =
          "%s%s (rule %s)"
              .formatted(CallRecorder.EARLIER_ATTEMPT_PREFIX, refusal.reason(), refusal.rule());
      if (isNew) {
        recorder.holdUnknown(execution, call, reason, Duration.ZERO);
      }
      recorder.referToPerson(execution, call.key(), reason);
    } else if (isNew && execution.asked().isEmpty() && call.kind() != CallKind.AGENT) {
      boolean missing = refusal.rule().equals("tool-known");
      refuser.fail(
          execution, missing ? "validation" : "authorization", missing ? 404 : 403, refusal);
    } else {
      refuser.refuse(execution, refusal);
    }
  }

  /** Records the use of a standing grant, if one covers the last approval that is due. */
  private boolean usesGrant(
      TaskExecution execution, ToolDefinition tool, JsonNode arguments, List<RequireApproval> due) {
    String rule = due.getFirst().rule();
    Optional<StandingGrant> grant =
        StandingGrantMatcher.find(context, judge.policies().agent(execution), tool, arguments, due);
    grant.ifPresent(
        it -> StandingGrantMatcher.recordUse(context, execution, it, tool, arguments, rule));
    return grant.isPresent();
  }

  /** Rules with the same approvers share one request, and the others follow it. */
  private void requestApproval(
      TaskExecution execution,
      TaskState.Calling call,
      Judgement judgement,
      ToolDefinition tool,
      Optional<JsonNode> facts) {
    List<RequireApproval> due = judgement.decision().approvals();
    ToolDefinition bound = new AccountSelector(context, execution).bind(tool);
    // Consent comes first, so that the approval can name the account.
    if (ActingAccount.of(bound).isPresent()
        && judge.notFoundLater(execution, tool.name(), judgement, due).isEmpty()
        && recorder.holdIfUnconnected(execution, call)) {
      return;
    }
    var conditions = new CurrentConditions(context, execution, Optional.of(tool)).ofFirst(due);
    List<RequireApproval> first = conditions.select(due);
    String agent = judge.policies().agent(execution);
    ObjectNode details =
        EarlierDecisions.of(context, execution, tool).describe(tool, judgement.arguments());
    facts.ifPresent(it -> details.set(ApprovalView.FACTS_FIELD, it));
    CallApprovals.of(execution)
        .facts()
        .flatMap(shown -> facts.flatMap(it -> FactSupplier.findPrevious(shown, it)))
        .ifPresent(it -> details.set(ApprovalView.PREVIOUS_FACTS_FIELD, it));
    StandingGrantMatcher.finder(context)
        .findOutdated(agent, tool, judgement.arguments())
        .forEach(it -> details.withArrayProperty("outdatedGrants").add(it));
    judge
        .notFoundLater(execution, tool.name(), judgement, CallJudge.except(due, first))
        .forEach(it -> details.withArrayProperty(CallWait.LATER_APPROVALS).add(Json.tree(it)));
    if (TaskCall.isName(tool.name())) {
      details.set(
          TaskCall.FIELD,
          Json.tree(new TaskCall(call.kind(), call.target(), call.onUnknownOutcome())));
    }
    new ApprovalRequester(context)
        .requestForCall(
            execution,
            bound,
            judgement.arguments(),
            agent,
            first,
            conditions,
            judgement.granted(),
            details);
  }

  /** Returns the call as it would be sent now, with the number of its earlier dispatches. */
  private TaskState.Calling describe(
      TaskExecution execution, OutgoingCall request, Optional<Judgement> judgement) {
    String key = request.continuation().map(Continuation::key).orElse(context.keyOf(execution));
    int doubts =
        CallEventApplier.currentCall(context.state(), execution.id())
            .or(() -> AttemptHistory.findOpen(context.state(), execution).flatMap(CallRecord::open))
            .filter(it -> it.key().equals(key))
            .map(TaskState.Calling::doubts)
            .orElse(0);
    // A changed tool is called with its new definition, unless the old one may have taken effect.
    boolean keepsTool =
        request.tool().isPresent() && (doubts > 0 || execution.work() instanceof TaskState.Calling);
    Optional<ToolDefinition> current =
        judgement
            .filter(_ -> request.kind() == CallKind.TOOL && !keepsTool)
            .flatMap(it -> it.decision().permittedTool())
            .map(new AccountSelector(context, execution)::bind);
    Optional<ToolDefinition> tool = current.or(request::tool);
    return new TaskState.Calling(
        key,
        request.attempts(),
        TaskState.Stage.SENT,
        request.kind(),
        request.target(),
        request.arguments(),
        tool,
        current
            .map(it -> context.isReplay() ? OnUnknownOutcome.IDEMPOTENT : it.onUnknownOutcome())
            // The decision can do without a lookup, so nobody is asked about a lost one.
            .map(it -> PlanningCalls.isPlanning(execution) ? OnUnknownOutcome.FAIL : it)
            .orElse(request.onUnknownOutcome()),
        request.leaseUntil().orElseGet(() -> recorder.leaseExpiry(request.kind(), tool)),
        cleared(execution, request, judgement),
        doubts,
        Optional.empty(),
        Optional.empty());
  }

  /** Returns the approval that passed the guardrails or, in a replay, the rule that needs one. */
  private Optional<String> cleared(
      TaskExecution execution, OutgoingCall request, Optional<Judgement> judgement) {
    List<String> recorded =
        request.kind() == CallKind.APPROVAL
            ? List.of("workflow-definition")
            : recordedApprovals(judgement);
    return recorded.stream()
        .filter(it -> !it.equals(ChangedEffectCheck.RULE))
        .findFirst()
        .map(ReplayMode.APPROVAL_PREFIX::concat)
        .or(() -> request.continuation().flatMap(Continuation::cleared))
        .or(() -> CallApprovals.of(execution).cleared());
  }

  /** A replay asks no approver, and takes the decisions on these rules from its recording. */
  private List<String> recordedApprovals(Optional<Judgement> judgement) {
    return context.isReplay() && judgement.isPresent()
        ? judgement.get().decision().approvals().stream()
            .filter(it -> SteeredCallConfirmation.ruleOf(it).isEmpty())
            .map(RequireApproval::rule)
            .toList()
        : List.of();
  }

  private void dispatch(
      TaskExecution execution, TaskState.Calling call, Optional<Continuation> past) {
    context.record(
        new RunEvent.CallDispatched(
            execution.id(),
            execution.task(),
            call.key(),
            call.attempt() + 1,
            call.kind(),
            call.target(),
            call.arguments(),
            recorder.unlessRecorded(call.tool()),
            call.onUnknownOutcome(),
            call.leaseUntil(),
            past.map(Continuation::reason),
            call.tool().map(ToolDefinition::risk),
            call.cleared(),
            past.flatMap(Continuation::code),
            Optional.of(RestoreState.sentKey(context.state(), call.key()))
                .filter(it -> !it.equals(call.key()))
                .filter(
                    _ -> !past.flatMap(Continuation::code).equals(ErrorCode.RESTORED.asField()))));
  }
}
