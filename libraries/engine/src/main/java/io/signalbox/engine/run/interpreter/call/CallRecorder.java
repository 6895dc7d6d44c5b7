package io.signalbox.engine.run.interpreter.call;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.run.interpreter.agent.AgentMessageBuilder;
import io.signalbox.engine.run.interpreter.decision.AccountSelector;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.interpreter.decision.FreezeRules;
import io.signalbox.engine.run.interpreter.decision.RestoreRules;
import io.signalbox.engine.run.interpreter.decision.ToolLookups;
import io.signalbox.engine.run.state.CallApprovals;
import io.signalbox.engine.run.state.CallEventApplier;
import io.signalbox.engine.run.state.JobActions;
import io.signalbox.engine.run.state.PlanningCalls;
import io.signalbox.engine.run.state.RunKey;
import io.signalbox.engine.run.state.RunPhase;
import io.signalbox.engine.run.state.RunStartInfo;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.account.ActingAccount;
import io.signalbox.protocol.account.ConsentWait;
import io.signalbox.protocol.agent.ClientTool;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.mcp.McpToolMetadata;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.quota.LimitExceeded;
import io.signalbox.protocol.run.HoldReason;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Journals the steps of a call between its authorization and its outcome: it is held or referred to
 * a person.
 */
public record CallRecorder(DecisionContext context) {
  /** The allowance for the round trip between run and executor. */
  private static final Duration SLACK = Duration.ofSeconds(5);

  /** The lease of a call to a remote agent. */
  private static final Duration REMOTE_AGENT = Duration.ofMinutes(10);

  /** The lease of durable calls. They are sent again, and their outcome never becomes unknown. */
  private static final Duration DURABLE = Duration.ofDays(365);

  /**
   * Prefixes the reason when a call waits or needs a person although its last attempt had no
   * effect.
   */
  public static final String EARLIER_ATTEMPT_PREFIX =
      "an earlier attempt may have taken effect; now: ";

  static final String HARMLESS_RESEND = "sending again under the same key is harmless";

  /** The interval at which a call checks whether a budget that never resets has been raised. */
  private static final Duration DEFAULT_DELAY = Duration.ofSeconds(60);

  /** The node that sends a replay's messages may stop before it has ended a wait. */
  private static final Duration MAX_REPLAYED_WAIT = Duration.ofHours(1);

  /** Whoever makes a single call does not expect it to take effect days later. */
  private static final Duration DIRECT_CALL_WAIT = Duration.ofMinutes(15);

  private static final Duration RUN_WAIT = Duration.ofDays(30);

  /**
   * Holds a permitted call for a freeze, for consent or for an earlier write, and returns whether
   * it did.
   *
   * @param continues whether the call was held or sent before
   */
  boolean holdIfBlocked(TaskExecution execution, TaskState.Calling call, boolean continues) {
    if (continues && holdIfOutdated(execution, call)) {
      return true;
    }
    // An earlier attempt may have had no effect, so a freeze also holds the next one.
    boolean runsElsewhere =
        call.kind().durable() || call.tool().filter(ClientTool::runsInClient).isPresent();
    Optional<Freeze> freeze =
        findQueueHold()
            .or(() -> continues && runsElsewhere ? Optional.empty() : findFreeze(execution, call));
    freeze.ifPresent(it -> holdUntilThaw(execution, call, it));
    return freeze.isPresent()
        || holdIfUnconnected(execution, call)
        || holdIfOutOfTurn(execution, call)
        || holdForCaller(execution, call);
  }

  /**
   * An action can be approved while its process is dead, so it is sent only when it is collected.
   */
  private boolean holdForCaller(TaskExecution execution, TaskState.Calling call) {
    boolean waits =
        JobActions.isAction(execution)
            && !JobActions.awaitsCaller(execution)
            && !context.isReplay();
    if (waits) {
      hold(
          execution,
          call,
          HoldReason.CALLER_RULE,
          "the agent must collect the call",
          JobActions.CALLER_WAIT);
    }
    return waits;
  }

  /**
   * Begins or extends the lease of a dispatched action.
   *
   * @param checked the arguments, if the holder may execute the call from now on
   */
  public void lease(TaskExecution execution, String holder, Optional<JsonNode> checked) {
    var call = (TaskState.Calling) execution.work().sentCall();
    long id = execution.work() instanceof TaskState.Abandoned it ? it.id() : execution.id();
    Instant until = leaseExpiry(call.kind(), call.tool());
    Optional<String> by = checked.map(_ -> context.requester());
    context.record(
        new RunEvent.CallLeased(id, execution.task(), call.key(), holder, until, checked, by));
  }

  /** Holds a write behind the earlier writes of its reply, and returns whether it must wait. */
  public boolean holdIfOutOfTurn(TaskExecution execution, TaskState.Calling call) {
    Optional<WriteOrder.Hold> hold = new WriteOrder(context).findHold(execution, call);
    Optional<JsonNode> later =
        execution.work() instanceof TaskState.Held it && it.awaitsFacts()
            ? it.approvals()
            : Optional.empty();
    hold.filter(it -> !it.isInForce(execution.work(), context.now()))
        .ifPresent(
            it ->
                hold(
                    execution,
                    call,
                    it.rule(),
                    it.reason(),
                    Optional.of(it.until()),
                    approvedRules(execution),
                    later));
    return hold.isPresent();
  }

  /**
   * Holds a call until its facts are known, and returns whether they can be read now. They cannot
   * in a paused run, or while an earlier write of the same reply may still change them.
   *
   * @param later the approvals that the next decision would not find
   */
  boolean holdForFacts(
      TaskExecution execution, TaskState.Calling call, Set<String> granted, JsonNode later) {
    Optional<WriteOrder.Hold> order = new WriteOrder(context).findHold(execution, call);
    hold(
        execution,
        call,
        order.map(WriteOrder.Hold::rule).orElse(HoldReason.FACTS_RULE),
        order.map(WriteOrder.Hold::reason).orElse("the facts that its rules need are being read"),
        order.map(WriteOrder.Hold::until),
        granted.stream().sorted().toList(),
        Optional.of(later));
    return order.isEmpty() && context.state().phase() instanceof RunPhase.Running;
  }

  /** Discards the facts of a call, and has them read again at this time. */
  void pauseForFacts(TaskExecution execution, TaskState.Held held, String reason, Instant until) {
    hold(
        execution,
        CallEventApplier.asCalling(held),
        HoldReason.FACTS_RULE,
        reason,
        Optional.of(until),
        approvedRules(execution),
        held.approvals());
  }

  /**
   * Discards the facts that were read before a pause, a fork or a restart, so that they are read
   * again.
   *
   * @param inFlight the keys of the calls that are still on their way
   */
  public void discardFacts(Set<String> inFlight) {
    for (long id : context.state().index().runnable()) {
      TaskExecution execution = context.state().get(id);
      if (execution.children().isEmpty() || !(execution.work() instanceof TaskState.Held held)) {
        continue;
      }
      List<TaskExecution> open = ToolLookups.ofFacts(context, id).open();
      if (open.isEmpty() || !open.stream().map(context::keyOf).allMatch(inFlight::contains)) {
        var outcome =
            new Outcome.Failed(
                "runtime",
                409,
                "The run was interrupted, so the fact is read again.",
                Optional.empty());
        open.forEach(
            it -> context.settle(it, outcome.withCode(ErrorCode.CALL_WITHDRAWN), "policy"));
        hold(
            execution,
            CallEventApplier.asCalling(held),
            held.rule(),
            held.why(),
            held.until(),
            approvedRules(execution),
            held.approvals());
        context.schedule(id);
      }
    }
    for (TaskExecution execution : List.copyOf(context.state().live().values())) {
      // The call may have been sent meanwhile, by the source of a fork or before a restore.
      if (execution.work() instanceof TaskState.Held held
          && held.factOutages().isPresent()
          && held.doubts() > 0
          && execution.children().isEmpty()) {
        String reason = "the run was interrupted before the call was sent again";
        holdUnknown(execution, CallEventApplier.asCalling(held), reason, Duration.ZERO);
        context.schedule(execution.id());
      }
    }
  }

  /** A fork renews its source's calls before it has its key. They wait as they do in a freeze. */
  private Optional<Freeze> findQueueHold() {
    if (!RunKey.isAwaited(context.state())) {
      return Optional.empty();
    }
    String workflow =
        context.definition().ref().namespace() + "/" + context.definition().ref().name();
    return Optional.of(
        new Freeze(
            RunView.WaitingFor.QUEUE,
            Freeze.WORKFLOW,
            workflow,
            "the run waits for its key",
            RunKey.ACTOR,
            context.now()));
  }

  /** A frozen run still gets the requests of its agents, so its own freeze holds calls too. */
  private Optional<Freeze> findFreeze(TaskExecution execution, TaskState.Calling call) {
    String agent = FreezeRules.requestingAgent(execution);
    return FreezeRules.findFreeze(context.rules(), call.kind(), call.target(), agent)
        .or(() -> FreezeRules.findFreeze(context))
        .or(() -> FreezeRules.findMemoryFreeze(context, call.tool(), call.arguments()));
  }

  /**
   * Holds a call that reached a limit and should wait instead of failing. Returns whether it did.
   */
  public boolean holdIfLimited(
      TaskExecution execution, TaskState.Calling call, Outcome.Failed failed) {
    RunStartInfo run = context.state().startInfo();
    if (failed.limited().filter(LimitExceeded::waits).isEmpty()
        || (run.isBuiltIn() && !run.isBackgroundMessage())
        || PlanningCalls.isFactLookup(execution)) {
      return false;
    }
    Duration delay = failed.retryAfter().orElse(DEFAULT_DELAY);
    hold(execution, call, failed.limited().get().rule(), failed.detail(), delay);
    return true;
  }

  /** Holds a call whose tool waits while its service is down, and returns whether it did. */
  public boolean holdIfDown(
      TaskExecution execution, TaskState.Calling call, Outcome.Failed failed) {
    boolean waits =
        ServiceWait.isDown(call, failed)
            && call.attempt() <= ServiceWait.of(call).retries()
            && !PlanningCalls.isPlanning(execution);
    if (waits) {
      String reason = "the call waits for its service: " + failed.detail();
      hold(
          execution, call, HoldReason.SERVICE_RULE, reason, ServiceWait.pauseAfter(call.attempt()));
    }
    return waits;
  }

  /** Holds a call with an unknown outcome until the service can be called again. */
  void holdUnknown(TaskExecution execution, TaskState.Calling call, String reason, Duration delay) {
    hold(execution, call, RunEvent.CallHeld.UNKNOWN_OUTCOME_RULE, reason, delay);
  }

  /** Holds a replay's call until its wait is answered, and for a limited time. */
  public void holdInReplay(TaskExecution execution, TaskState.Calling call, String kind) {
    String rule = RunEvent.CallHeld.REPLAY_RULE_PREFIX + kind;
    String why = "the recorded call waited while later messages were answered";
    hold(execution, call, rule, why, MAX_REPLAYED_WAIT);
  }

  private void hold(
      TaskExecution execution, TaskState.Calling call, String rule, String reason, Duration delay) {
    hold(execution, call, rule, reason, Optional.of(context.now().plus(delay)));
  }

  private void hold(
      TaskExecution execution,
      TaskState.Calling call,
      String rule,
      String reason,
      Optional<Instant> until) {
    hold(execution, call, rule, reason, until, approvedRules(execution), Optional.empty());
  }

  private List<String> approvedRules(TaskExecution execution) {
    return CallApprovals.of(context.state().get(execution.id())).ruleNames();
  }

  private void hold(
      TaskExecution execution,
      TaskState.Calling call,
      String rule,
      String reason,
      Optional<Instant> until,
      List<String> approved,
      Optional<JsonNode> later) {
    // A node of release 0.5 asks for the approvals that are missing from this list.
    Optional<List<String>> granted =
        Optional.of(approved)
            .filter(_ -> call.kind() == CallKind.TOOL && call.doubts() == 0)
            .filter(_ -> !rule.equals(RunEvent.CallHeld.UNKNOWN_OUTCOME_RULE));
    context.record(
        new RunEvent.CallHeld(
            execution.id(),
            execution.task(),
            call.key(),
            call.attempt(),
            call.kind(),
            call.target(),
            call.arguments(),
            unlessRecorded(call.tool()),
            call.onUnknownOutcome(),
            rule,
            reason,
            until,
            granted,
            call.cleared(),
            later));
  }

  /** Holds a call until the end of a freeze. */
  public void holdUntilThaw(TaskExecution execution, TaskState.Calling call, Freeze freeze) {
    String why = freeze.scope() + " is frozen: " + freeze.reason();
    hold(execution, call, freeze.rule(), why, Optional.empty());
  }

  /** Omits a definition that the run has already recorded, unless it differs from call to call. */
  Optional<ToolDefinition> unlessRecorded(Optional<ToolDefinition> tool) {
    return tool.filter(
        current ->
            current.config().has(ActingAccount.FIELD)
                || ClientTool.runsInClient(current)
                || !current.equals(context.state().tools().get(current.name())));
  }

  /** Holds the same call in a fork of the run, under the given key. */
  public void holdInFork(TaskExecution execution, TaskState.Held call, String key) {
    context.record(
        new RunEvent.CallHeld(
            execution.id(),
            execution.task(),
            key,
            0,
            call.kind(),
            call.target(),
            call.kind() == CallKind.AGENT
                ? AgentMessageBuilder.withResolvedSession(context, call.arguments())
                : call.arguments(),
            unlessRecorded(call.tool()),
            call.onUnknownOutcome(),
            call.rule(),
            call.why(),
            call.until(),
            // The approvals of a call that gets a new key were for the source run only.
            call.kind() == CallKind.TOOL && call.doubts() == 0
                ? Optional.of(List.of())
                : call.granted(),
            call.cleared().filter(_ -> call.doubts() > 0 || context.isReplay()),
            Optional.empty()));
  }

  /** Refers the call to a person, because a probe cannot determine its outcome. */
  public void referToPerson(TaskExecution execution, String key, String reason) {
    referToPerson(execution, key, reason, ErrorCode.OUTCOME_UNKNOWN);
  }

  /** Asks a person in the same way, and records a more specific code. */
  public void referToPerson(TaskExecution execution, String key, String reason, ErrorCode code) {
    recordUnknown(execution, key, OnUnknownOutcome.ASK, reason, code);
  }

  /** Records an unknown outcome. That of a write in doubt names the restore too. */
  void recordUnknown(
      TaskExecution execution, String key, OnUnknownOutcome policy, String reason, ErrorCode code) {
    var restore = new RestoreRules(context);
    Optional<String> doubt =
        CallEventApplier.currentCall(context.state(), execution.id())
            .filter(it -> restore.findDoubt(execution, it).isPresent())
            .filter(
                it ->
                    code == ErrorCode.RESTORED
                        || policy == OnUnknownOutcome.ASK
                        || restore.isUnrecorded(execution, it))
            .map(it -> restore.explain(execution, it));
    context.record(
        new RunEvent.CallUnknown(
            execution.id(),
            execution.task(),
            key,
            policy,
            doubt.map(it -> reason.isEmpty() ? it : reason + "; " + it).orElse(reason),
            (doubt.isPresent() ? ErrorCode.RESTORED : code).asField()));
  }

  static Duration probeLease(int attempts) {
    return Duration.ofSeconds(Math.min(60, 5L << Math.clamp(attempts, 0, 6)));
  }

  void probe(TaskExecution execution, TaskState.Calling call) {
    Instant until = context.now().plus(probeLease(call.attempt()));
    context.record(
        new RunEvent.CallProbed(
            execution.id(), execution.task(), call.key(), call.attempt() + 1, until));
  }

  // Waits for the consent of an account's holder. The tool must name that account.

  /** Holds a call if its account needs consent, and returns whether it did. */
  boolean holdIfUnconnected(TaskExecution execution, TaskState.Calling call) {
    Optional<ActingAccount> account =
        call.tool()
            .flatMap(new AccountSelector(context, execution)::select)
            .filter(ActingAccount::needsConsent);
    account.ifPresent(it -> awaitConsent(execution, call, it));
    return account.isPresent();
  }

  private void awaitConsent(
      TaskExecution execution, TaskState.Calling call, ActingAccount account) {
    var wait = new ConsentWait(account.server(), account.principal());
    String why = wait.remedy(context.run().tenant(), "");
    hold(execution, call, wait.rule(), why, Optional.of(consentDeadline()));
  }

  /** Holds a call that its executor returned for want of consent, and returns whether it did. */
  public boolean holdIfRejected(
      TaskExecution execution, TaskState.Calling call, Outcome.Failed failed) {
    boolean isRejected =
        failed.errorCode() == ErrorCode.CONNECTION_REQUIRED
            && call.tool().flatMap(ActingAccount::of).isPresent();
    if (isRejected) {
      holdForConsent(execution, call);
    }
    return isRejected;
  }

  /** Holds a call that cannot be sent again under its account, and returns whether it did. */
  private boolean holdIfOutdated(TaskExecution execution, TaskState.Calling call) {
    var accounts = new AccountSelector(context, execution);
    Predicate<ToolDefinition> needsNewAccount =
        it ->
            accounts.hasChanged(it)
                || accounts.select(it).filter(ActingAccount::needsConsent).isPresent();
    boolean isOutdated = call.tool().filter(needsNewAccount).flatMap(ActingAccount::of).isPresent();
    if (isOutdated) {
      holdForConsent(execution, call);
    }
    return isOutdated;
  }

  /** Holds a call until there is a newer consent than the one that its tool names. */
  public void holdForConsent(TaskExecution execution, TaskState.Calling call) {
    awaitConsent(execution, call, call.tool().flatMap(ActingAccount::of).orElseThrow());
    // The person may have consented again while the call was on its way.
    context.schedule(execution.id());
  }

  private Instant consentDeadline() {
    boolean isDirect = ConsentWait.isDirectCall(context.state().startInfo().workflow());
    return context.now().plus(isDirect ? DIRECT_CALL_WAIT : RUN_WAIT);
  }

  /** Returns how long an executor has for a call. The run then stops waiting for an answer. */
  Instant leaseExpiry(CallKind kind, Optional<ToolDefinition> tool) {
    Duration timeout =
        switch (kind) {
          case TOOL ->
              tool.map(McpToolMetadata::maxDuration).orElse(context.bounds().httpTimeout());
          case HTTP, OPENAPI -> context.bounds().httpTimeout();
          case PROCESS -> context.bounds().processTimeout();
          case MODEL -> ChatFormat.MAX_CALL_DURATION;
          case A2A -> REMOTE_AGENT;
          case AGENT, WORKFLOW, APPROVAL, JOB -> DURABLE;
        };
    return context.now().plus(timeout).plus(SLACK);
  }
}
