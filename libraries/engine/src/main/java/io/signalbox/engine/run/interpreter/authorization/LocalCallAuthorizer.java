package io.signalbox.engine.run.interpreter.authorization;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.analysis.taint.TaintPolicy;
import io.signalbox.engine.policy.GrantFinder;
import io.signalbox.engine.policy.LocalTarget;
import io.signalbox.engine.policy.LocalToolCheck;
import io.signalbox.engine.policy.PolicyCheckResult;
import io.signalbox.engine.policy.PolicyDecision;
import io.signalbox.engine.policy.PolicyEngine;
import io.signalbox.engine.policy.condition.CallFacts;
import io.signalbox.engine.policy.condition.PolicySet;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.interpreter.decision.FreezeRules;
import io.signalbox.engine.run.interpreter.decision.RunCallers;
import io.signalbox.engine.run.state.JobActions;
import io.signalbox.engine.run.state.RestoreState;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.approval.ApprovalPolicy;
import io.signalbox.protocol.approval.StandingGrant;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.local.LocalCallDecision;
import io.signalbox.protocol.local.LocalObjection;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.RepeatGrants;
import io.signalbox.protocol.run.ReplayMode;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Decides single local calls of one model call by the policies, the freezes and the standing
 * grants, and journals each decision.
 */
final class LocalCallAuthorizer {

  /** The rule of a held call in its reply's decisions. A reader that does not wait must deny it. */
  static final String PENDING_RULE = "approval-pending";

  private static final String RESTORED_RULE = "restored";

  private static final String REPEATED =
      "the same call was approved earlier in this job and may have been executed;"
          + " an agent that has restarted asks for it again";

  /** A client does not wait for ever, so its approvals must not stay open for ever. */
  private static final Duration EXPIRY = Duration.ofHours(24);

  private final DecisionContext context;
  private final TaskExecution modelCall;
  private final LocalCallRecorder recorder;
  private final ToolCallAuthorizer policies;

  private final Optional<String> thread;
  private final List<LocalObjection> objections;

  /** An earlier write of the reply, about which the gate is going to ask a person. */
  private Optional<String> writeToReview = Optional.empty();

  LocalCallAuthorizer(
      LocalCallRecorder recorder,
      ToolCallAuthorizer policies,
      Optional<String> thread,
      List<LocalObjection> objections) {
    this.objections = objections;

    this.thread = thread;
    this.context = recorder.context();
    this.modelCall = recorder.modelCall();
    this.recorder = recorder;
    this.policies = policies;
  }

  /**
   * A call to decide.
   *
   * @param index its position in the reply
   * @param granted the rules whose approval it has
   * @param edited whether an approver changed its arguments
   */
  record Candidate(int index, LocalToolCall call, Set<String> granted, boolean edited) {
    /** Returns the entry that keeps the call for a later decision. */
    LocalReply.Entry keptWith(LocalCallDecision decision) {
      return new LocalReply.Entry(decision, Optional.of(call), granted, edited);
    }
  }

  /**
   * Decides a call, and holds it if it needs a person.
   *
   * @param hold the call's task execution, if it has been held
   */
  LocalReply.Entry decide(Candidate candidate, Optional<Long> hold) {
    return hold.isEmpty() && isDecidedElsewhere(candidate.call())
        ? allow(candidate, LocalCallDecision.GATEWAY_RULE)
        : apply(
            candidate,
            hold,
            hold.isEmpty() ? evaluateUnheld(candidate) : evaluateForReply(candidate));
  }

  /** A job or a thread remembers rejections and edits. The gate applies them to an action. */
  private PolicyDecision evaluateUnheld(Candidate candidate) {
    PolicyDecision decision = askIfRestored(candidate, evaluateForReply(candidate));
    var votes = new BindingVotes(context, modelCall, toolOf(candidate.call()), Json::isSameValue);
    return isAction(candidate.call())
        ? decision
        : votes
            .findOverruled(candidate.call().arguments())
            .map(it -> votes.ask(decision, it))
            .or(() -> findObjection(candidate.call()).map(it -> votes.ask(decision, it)))
            .orElse(decision);
  }

  /** A local call has no outcome that a person could resolve, so an approval takes that place. */
  private PolicyDecision askIfRestored(Candidate candidate, PolicyDecision decision) {
    if (RestoreState.findDoubt(context.state(), modelCall, context.keyOf(modelCall)).isEmpty()
        || passesGate(candidate.call())
        || candidate.granted().contains(RESTORED_RULE)) {
      return decision;
    }
    String reason =
        "the database was restored, and the client may have executed this call after the backup";
    var approval =
        new PolicyCheckResult.RequireApproval(RESTORED_RULE, TaintPolicy.DEFAULT_APPROVERS, reason);
    return decision.requiring(List.of(approval), List.of());
  }

  private Optional<LocalObjection> findObjection(LocalToolCall call) {
    return objections.stream()
        .filter(it -> it.digest().equals(RepeatGrants.objectionKeyOf(thread.orElseThrow(), call)))
        .findFirst();
  }

  /**
   * Notes a call that further calls of its reply follow. A job's client has the whole reply before
   * it requests a gateway tool, so a rejection of that call would come too late for the local ones.
   */
  void precedeOthers(LocalToolCall call) {
    if (writeToReview.isEmpty()
        && passesGate(call)
        && mayWrite(call)
        && policies.mayAskInJob(modelCall, call)) {
      writeToReview = Optional.of(LocalCallRecorder.printable(call.name()));
    }
  }

  private boolean passesGate(LocalToolCall call) {
    return isAction(call) || target(call).isGatewayTool();
  }

  /** An action that a guardrail has held gets its other approvals when it is requested. */
  private PolicyDecision evaluateForReply(Candidate candidate) {
    PolicyDecision decision = evaluate(candidate.call(), candidate.granted());
    if (!(decision instanceof PolicyDecision.Held held) || !isAction(candidate.call())) {
      return decision;
    }
    Set<String> deferred = new TreeSet<>(candidate.granted());
    held.approvals().forEach(it -> deferred.add(it.rule()));
    return evaluate(candidate.call(), deferred);
  }

  /**
   * Holds a call for a guardrail, unless it is denied anyway. Its approval comes first, and the
   * policies decide again after it.
   */
  LocalReply.Entry hold(
      Candidate candidate,
      LocalCallDecision finding,
      List<String> approvers,
      List<String> guardrails) {
    LocalToolCall call = candidate.call();
    PolicyDecision decision = evaluateForReply(candidate);
    Optional<Freeze> freeze = findFreeze(call);
    if (freeze.isPresent() && !(decision instanceof PolicyDecision.Refused)) {
      // The finding is not stored with the call, so the end of the freeze must not release it.
      return refuse(candidate, context.nextSeq(), refusal(freeze.get(), decision));
    }
    var review =
        PolicyCheckResult.RequireApproval.following(
            guardrails, finding.rule(), approvers, finding.reason());
    return apply(candidate, Optional.empty(), decision.requiring(List.of(review), List.of()));
  }

  private LocalReply.Entry apply(
      Candidate candidate, Optional<Long> hold, PolicyDecision decision) {
    LocalToolCall call = candidate.call();
    long id = hold.orElseGet(context::nextSeq);
    Optional<Freeze> freeze = findFreeze(call);
    if (freeze.isPresent() && !(decision instanceof PolicyDecision.Refused)) {
      // A freeze ends, so the call is kept and decided again if its reply is recalled.
      return candidate.keptWith(refuse(candidate, id, refusal(freeze.get(), decision)).decision());
    }
    return switch (decision) {
      case PolicyDecision.Refused refusal -> refuse(candidate, id, refusal);
      case PolicyDecision.Allowed _ when writeToReview.isPresent() && !passesGate(call) ->
          refuse(candidate, id, PolicyDecision.Refused.beforeReviewOf(writeToReview.get()));
      case PolicyDecision.Allowed allowed -> {
        recorder.allowed(id, call, allowed);
        yield allow(candidate, allowed.rule());
      }
      case PolicyDecision.Held held -> {
        BiFunction<String, String, LocalReply.Entry> refuse =
            (rule, why) ->
                refuse(candidate, id, new PolicyDecision.Refused(rule, why, held.notes()));
        if (call.defect().isPresent()) {
          // An approver would see only the beginning of what the client executes.
          String reason = LocalToolCheck.reason(call.defect().get());
          yield refuse.apply(LocalToolCheck.UNREADABLE_RULE, reason);
        }
        if (context.isReplay()) {
          // The client would execute the call for real, and an approval is good for one execution.
          String reason = "the call needs an approval, which a replay cannot give to a local tool";
          yield refuse.apply(ReplayMode.LOCAL_APPROVAL_RULE, reason);
        }
        Optional<Candidate> covered = useGrant(candidate, held);
        if (covered.isPresent()) {
          yield decide(covered.get(), hold);
        }
        ApprovalConditions conditions = conditionsOf(call).ofFirst(held.approvals());
        Optional<String> invalid =
            call.schema()
                .flatMap(
                    it ->
                        HeldArgumentCheck.findRefusal(
                            it, Optional.of(conditions.policy()), call.arguments()));
        if (invalid.isPresent() && hold.isEmpty()) {
          yield refuse.apply(HeldArgumentCheck.RULE, invalid.get());
        }
        if (hold.isEmpty()) {
          recorder.held(id, candidate.index(), call, held);
        }
        yield requestApproval(context.state().get(id), candidate, held, conditions);
      }
    };
  }

  /** Decides a call beyond the limit of a reply. It has no event, and no person is asked. */
  LocalReply.Entry decideSurplus(LocalToolCall call, int limit) {
    PolicyDecision decision =
        evaluate(call.withDefect("its reply has more than " + limit + " tool calls"), Set.of());
    Optional<Freeze> freeze = findFreeze(call);
    LocalCallDecision result =
        switch (freeze.<PolicyDecision>map(it -> refusal(it, decision)).orElse(decision)) {
          case PolicyDecision.Allowed it -> LocalCallDecision.allow(call.id(), it.rule());
          case PolicyDecision.Refused it ->
              LocalCallDecision.deny(call.id(), it.rule(), it.reason());
          case PolicyDecision.Held it ->
              LocalCallDecision.deny(call.id(), it.rule(), "its reply has too many tool calls");
        };
    var stripped = call.withTaint(Optional.empty()).withSchema(Optional.empty());
    var allowed = Optional.of(stripped).filter(_ -> result.allowed());
    return new LocalReply.Entry(result, allowed, Set.of(), false);
  }

  /** Returns whether the decision on a call that was allowed or frozen may be another one now. */
  boolean isOutdated(LocalReply.Entry entry, long version) {
    LocalToolCall call = entry.call().orElseThrow();
    if (isDecidedElsewhere(call)) {
      return !entry.decision().allowed();
    }
    boolean isFrozen = findFreeze(call).isPresent();
    if (!entry.decision().allowed()) {
      return !isFrozen;
    }
    return isFrozen
        || ((version != context.rules().version()
                || entry.decision().rule().equals(LocalCallDecision.GATEWAY_RULE))
            && !(evaluate(call, stillGranted(entry)) instanceof PolicyDecision.Allowed));
  }

  /** Release 0.6 stored no votes with a reply, so its approvals stand. */
  Set<String> stillGranted(LocalReply.Entry entry) {
    return entry
        .votes()
        .map(it -> conditionsOf(entry.call().orElseThrow()).stillMet(entry.granted(), it))
        .orElse(entry.granted());
  }

  CurrentConditions conditionsOf(LocalToolCall call) {
    return new CurrentConditions(context, modelCall, Optional.of(toolOf(call)));
  }

  private static ToolDefinition toolOf(LocalToolCall call) {
    return LocalTarget.definition(LocalCallRecorder.printable(call.name()));
  }

  /** Only a gateway tool can be known to read. */
  boolean mayWrite(LocalToolCall call) {
    return !target(call).isGatewayTool()
        || context.rules().tools().values().stream()
            .filter(it -> LocalTarget.isNameOf(it.name(), call.qualifiedName()))
            .noneMatch(it -> it.risk() == ToolRisk.READ);
  }

  /** Denies a call that has no task execution. One beyond the limit of a reply gets no event. */
  LocalReply.Entry refuseUnheld(Candidate candidate, PolicyDecision.Refused refusal) {
    return candidate.index() < LocalCallHandler.MAX_CALLS
        ? refuse(candidate, context.nextSeq(), refusal)
        : denied(candidate, refusal);
  }

  /** Denies a call for good. */
  LocalReply.Entry refuse(Candidate candidate, long id, PolicyDecision.Refused refusal) {
    recorder.refused(id, candidate.index(), candidate.call(), refusal);
    return denied(candidate, refusal);
  }

  private static LocalReply.Entry denied(Candidate candidate, PolicyDecision.Refused refusal) {
    var denial = LocalCallDecision.deny(candidate.call().id(), refusal.rule(), refusal.reason());
    return new LocalReply.Entry(denial, Optional.empty(), Set.of(), false);
  }

  /** Returns the policy engine's decision, without recording it. */
  PolicyDecision evaluate(LocalToolCall call, Set<String> granted) {
    return evaluate(target(call), granted);
  }

  private PolicyDecision evaluate(LocalTarget target, Set<String> granted) {
    LocalToolCall call = target.call();
    return PolicyEngine.decide(
        policies
            .policyRequest("", call.name(), call.arguments(), Optional.empty(), granted)
            .withCaller(RunCallers.of(context, modelCall))
            .asLocal(target)
            // The gate reads the facts of an action when it is requested. No other local call has
            // any.
            .withFacts(isAction(call) ? CallFacts.DEFERRED : CallFacts.UNREAD));
  }

  private LocalTarget target(LocalToolCall call) {
    return modelCall.asked().isPresent()
        ? LocalTarget.inJob(call, context.rules(), RunCallers.of(context, modelCall))
        : new LocalTarget(call, false);
  }

  /**
   * The call of a declared action is decided when the caller requests it, whatever rules name it.
   */
  private boolean isAction(LocalToolCall call) {
    return JobActions.declared(context.state()).contains(call.qualifiedName());
  }

  private boolean isDecidedElsewhere(LocalToolCall call) {
    if (isAction(call)) {
      return true;
    }
    return target(call).isDecidedElsewhere(policiesOfRun())
        && !context.rules().taint().namesLocalTool(call.name());
  }

  private PolicySet policiesOfRun() {
    Optional<String> team = context.state().startInfo().owner().team();
    return context.rules().accessRules().policies().forTeams(it -> team.equals(Optional.of(it)));
  }

  /** The MCP endpoint holds a frozen gateway tool, and a shadow rule must not change that. */
  private Optional<Freeze> findFreeze(LocalToolCall call) {
    if (context.rules().limits().freezes().isEmpty()) {
      return Optional.empty();
    }
    LocalTarget target = target(call);
    if (target.isGatewayTool() && policiesOfRun().rules(true).noneMatch(target::isNamedBy)) {
      return Optional.empty();
    }
    return FreezeRules.findFreeze(context.rules(), context.state().startInfo())
        .or(() -> context.rules().limits().findToolFreeze(call::hasName));
  }

  private static PolicyDecision.Refused refusal(Freeze freeze, PolicyDecision decision) {
    return new PolicyDecision.Refused(
        freeze.rule(), freeze.scope() + " is frozen: " + freeze.reason(), decision.notes());
  }

  private static LocalReply.Entry allow(Candidate candidate, String rule) {
    LocalToolCall call = candidate.call();
    Optional<JsonNode> edited = Optional.of(call.arguments()).filter(_ -> candidate.edited());
    // A job stores each allowed call, so only one that has needed an approval keeps its schema.
    Optional<JsonNode> schema = call.schema().filter(_ -> !candidate.granted().isEmpty());
    return new LocalReply.Entry(
        new LocalCallDecision(call.id(), true, rule, "", edited),
        Optional.of(call.withTaint(Optional.empty()).withSchema(schema)),
        candidate.granted(),
        candidate.edited());
  }

  private Optional<Candidate> useGrant(Candidate candidate, PolicyDecision.Held held) {
    LocalToolCall call = candidate.call();
    GrantFinder finder = StandingGrantMatcher.finder(context);
    Optional<StandingGrant> grant =
        finder
            .findLocal(RunCallers.of(context, modelCall).id(), call)
            .filter(_ -> GrantFinder.answers(held.rule(), true))
            .or(() -> finder.findRepeat(repeatKey(call).stream().toList(), held.rule()))
            .or(() -> finder.findRepeat(subjectKeys(call), held.rule()))
            .or(() -> findFolderGrant(candidate, held));
    if (grant.isEmpty()) {
      return Optional.empty();
    }
    StandingGrantMatcher.recordUse(
        context, modelCall, grant.get(), held.tool(), call.arguments(), held.rule());
    Set<String> granted = new TreeSet<>(candidate.granted());
    granted.add(held.rule());
    return Optional.of(new Candidate(candidate.index(), call, granted, candidate.edited()));
  }

  private Optional<StandingGrant> findFolderGrant(Candidate candidate, PolicyDecision.Held held) {
    return folders(candidate)
        .flatMap(it -> it.findGrant(held, StandingGrantMatcher.finder(context)));
  }

  private Optional<AddedFolders> folders(Candidate candidate) {
    LocalToolCall call = candidate.call();
    Function<List<String>, PolicyDecision> judge =
        it -> evaluate(new LocalTarget(call, target(call).isGatewayTool(), it), Set.of());
    return thread.map(
        it ->
            new AddedFolders(
                it, RunCallers.of(context, modelCall).id(), call, conditionsOf(call), judge));
  }

  private Optional<String> repeatKey(LocalToolCall call) {
    return thread.map(it -> RepeatGrants.keyOf(it, RunCallers.of(context, modelCall).id(), call));
  }

  private List<String> subjectKeys(LocalToolCall call) {
    return thread
        .map(it -> RepeatGrants.subjectKeysOf(it, RunCallers.of(context, modelCall).id(), call))
        .orElse(List.of());
  }

  private LocalReply.Entry requestApproval(
      TaskExecution hold,
      Candidate candidate,
      PolicyDecision.Held held,
      ApprovalConditions conditions) {
    LocalToolCall call = candidate.call();
    PolicyCheckResult.RequireApproval first = held.approvals().getFirst();
    ApprovalPolicy terms = conditions.policy().expiringByDefault(EXPIRY);
    ObjectNode details =
        Json.object()
            .put(ApprovalView.LOCAL_FIELD, true)
            .put("callId", LocalCallRecorder.printable(call.id()));
    call.workingDirectory().ifPresent(it -> details.put("workingDirectory", it));
    call.namespace().ifPresent(it -> details.put("toolNamespace", LocalCallRecorder.printable(it)));
    var approvals = new ArrayList<>(conditions.select(held.approvals()));
    if (terms.quorum() == 1 && approvals.stream().allMatch(it -> RepeatGrants.answers(it.rule()))) {
      repeatKey(call).ifPresent(it -> details.put(RepeatGrants.KEY_FIELD, it));
      folders(candidate).ifPresent(it -> it.offer(approvals, details));
      if (approvals.stream().anyMatch(it -> it.rule().equals(RepeatGrants.STEERED_RULE))) {
        subjectKeys(call)
            .forEach(it -> details.withArrayProperty(RepeatGrants.SUBJECTS_FIELD).add(it));
      }
    }
    if (wasApprovedEarlierInJob(call)) {
      String reason = first.reason().isBlank() ? REPEATED : first.reason() + " (" + REPEATED + ")";
      approvals.set(
          0,
          new PolicyCheckResult.RequireApproval(
              first.rule(), first.approvers(), reason, first.detail()));
    }
    new ApprovalRequester(context)
        .requestForCall(
            hold,
            toolOf(call),
            call.arguments(),
            "",
            approvals,
            new ApprovalConditions(
                conditions.rules(), conditions.approvers(), terms, conditions.neverBy()),
            candidate.granted(),
            details);
    return candidate.keptWith(
        LocalCallDecision.deny(call.id(), PENDING_RULE, "the call has not been approved"));
  }

  private boolean wasApprovedEarlierInJob(LocalToolCall call) {
    return modelCall.asked().isPresent()
        && context.state().get(modelCall.parent()).children().stream()
            .filter(it -> it != modelCall.id())
            .flatMap(it -> LocalReply.result(context.state().get(it)).stream())
            .anyMatch(it -> LocalReply.hasApproved(it, call));
  }
}
