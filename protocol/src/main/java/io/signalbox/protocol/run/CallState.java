package io.signalbox.protocol.run;

import com.google.common.base.CaseFormat;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/**
 * The state of one call of a run. A call begins as {@link #REQUESTED}, and {@link #after} applies
 * each event of its task execution. The table below lists every transition. An unlisted one leaves
 * the state unchanged, so that a journal always stays readable, and fails the simulators. The
 * engine neither sends nor settles a call by an unlisted one. {@link CallStateTracker} applies the
 * table to a whole run.
 */
public enum CallState {
  /** The call was asked for or allowed, and has not been sent. */
  REQUESTED,
  /** The call waits for an approval or for the end user's confirmation. */
  AWAITING_DECISION,
  /** The call waits for a freeze to end, for consent, for a budget or for a job's other calls. */
  HELD,
  SENT,
  /** The call is in flight again, and an earlier attempt may have taken effect. */
  RESENT,
  /** The client got the call to execute it, and has reported no result. */
  WITH_CLIENT,
  /** The call may have taken effect. A late answer, a probe or a person can still settle it. */
  UNKNOWN,
  /** The call took effect, and a guardrail holds its result for an approver. */
  RESULT_HELD,
  SUCCEEDED,
  FAILED,
  /** A rule refused the call. */
  DENIED,
  /** An approver rejected the call, or the end user declined it. */
  REJECTED,
  /** The approval or the confirmation did not come in time. */
  EXPIRED,
  /** The call was withdrawn or cancelled before it was sent. */
  WITHDRAWN;

  /** What an event means for its call. */
  private enum Trigger {
    ASK,
    ALLOW,
    REJECT,
    EXPIRE,
    DENY,
    HOLD,
    HAND_OVER,
    SEND,
    HOLD_RESULT,
    DOUBT,
    RETRY,
    SUCCEED,
    FAIL,
    TIME_OUT,
    ABANDON
  }

  private static final Map<CallState, Map<Trigger, CallState>> TRANSITIONS =
      new EnumMap<>(CallState.class);

  static {
    CallState[] unsent = {REQUESTED, AWAITING_DECISION, HELD};
    add(Trigger.ASK, AWAITING_DECISION, REQUESTED, HELD, SENT, WITH_CLIENT);
    add(Trigger.ALLOW, REQUESTED, AWAITING_DECISION);
    add(Trigger.REJECT, REJECTED, AWAITING_DECISION);
    add(Trigger.EXPIRE, EXPIRED, AWAITING_DECISION);
    add(Trigger.TIME_OUT, EXPIRED, AWAITING_DECISION);
    add(Trigger.DENY, DENIED, unsent);
    add(Trigger.ABANDON, WITHDRAWN, unsent);
    // An executor reports a limit, a missing consent or a guardrail's hold before it sends.
    add(Trigger.HOLD, HELD, REQUESTED, AWAITING_DECISION, SENT);
    add(Trigger.HAND_OVER, WITH_CLIENT, REQUESTED, AWAITING_DECISION, HELD, SENT, RESENT);
    add(Trigger.SEND, SENT, REQUESTED, AWAITING_DECISION, HELD, WITH_CLIENT);
    add(Trigger.SEND, RESENT, UNKNOWN);
    add(Trigger.HOLD_RESULT, RESULT_HELD, SENT, RESENT, UNKNOWN);
    // A task that runs again continues the call of its earlier execution, so it begins in doubt.
    add(Trigger.DOUBT, UNKNOWN, REQUESTED, AWAITING_DECISION, HELD, SENT, RESENT);
    // Refusing such a call does not show what that execution did.
    add(Trigger.DOUBT, UNKNOWN, DENIED, REJECTED, EXPIRED);
    add(Trigger.ASK, UNKNOWN, RESENT);
    add(Trigger.HOLD, UNKNOWN, RESENT);
    add(Trigger.ABANDON, UNKNOWN, SENT, RESENT);
    add(Trigger.RETRY, REQUESTED, UNKNOWN);
    add(Trigger.ABANDON, SUCCEEDED, RESULT_HELD);
    add(Trigger.SUCCEED, SUCCEEDED, unsent);
    add(Trigger.SUCCEED, SUCCEEDED, SENT, RESENT, WITH_CLIENT, UNKNOWN, RESULT_HELD);
    add(Trigger.FAIL, FAILED, unsent);
    add(Trigger.FAIL, FAILED, SENT, RESENT, WITH_CLIENT, UNKNOWN, RESULT_HELD);
    add(Trigger.DENY, FAILED, SENT, RESENT, RESULT_HELD);
    // A client that has not answered in time may still have executed its tool.
    add(Trigger.TIME_OUT, FAILED, REQUESTED, HELD, SENT, RESENT, UNKNOWN);
    keep(WITH_CLIENT, Trigger.TIME_OUT, Trigger.ABANDON, Trigger.DENY);
    // A fork asks again, also if its source had not yet acted on the decision.
    add(Trigger.ASK, AWAITING_DECISION, AWAITING_DECISION, REJECTED, EXPIRED);
    // An attempt whose lease ended before it was sent is made again.
    keep(SENT, Trigger.SEND);
    keep(RESENT, Trigger.SEND);
    keep(HELD, Trigger.HOLD);
    // Neither a wait nor a decision shows what an earlier attempt did.
    keep(UNKNOWN, Trigger.DOUBT, Trigger.HOLD, Trigger.ABANDON, Trigger.DENY);
    keep(UNKNOWN, Trigger.ASK, Trigger.ALLOW, Trigger.REJECT, Trigger.EXPIRE);
    keep(RESULT_HELD, Trigger.HOLD_RESULT, Trigger.ALLOW, Trigger.REJECT, Trigger.EXPIRE);
    // The caller is told of an end that the call has already had.
    keep(REJECTED, Trigger.DENY, Trigger.FAIL, Trigger.ABANDON);
    keep(DENIED, Trigger.DENY, Trigger.FAIL);
    keep(EXPIRED, Trigger.DENY, Trigger.FAIL, Trigger.ABANDON);
    keep(SUCCEEDED, Trigger.SUCCEED);
  }

  private static void keep(CallState state, Trigger... triggers) {
    for (Trigger trigger : triggers) {
      add(trigger, state, state);
    }
  }

  private static void add(Trigger trigger, CallState to, CallState... from) {
    for (CallState state : from) {
      TRANSITIONS.computeIfAbsent(state, _ -> new EnumMap<>(Trigger.class)).put(trigger, to);
    }
  }

  /** Returns the state after an event of this call. It is pure and total. */
  public CallState after(RunEvent event) {
    return findNext(event).orElse(this);
  }

  /** Throws if a new event would send or settle this call although the table does not allow it. */
  public void check(RunEvent event) {
    if ((event instanceof RunEvent.CallDispatched || event instanceof RunEvent.CallSettled)
        && findNext(event).isEmpty()) {
      throw new IllegalStateException(
          "CallState lists no transition from %s by %s."
              .formatted(this, trigger(event).orElseThrow()));
    }
  }

  /** Returns the state of a new call that has this outcome. */
  public static CallState of(Outcome outcome) {
    return TRANSITIONS.getOrDefault(REQUESTED, Map.of()).getOrDefault(trigger(outcome), REQUESTED);
  }

  /** Returns the state after an event of this call, or nothing if the table does not list it. */
  Optional<CallState> findNext(RunEvent event) {
    Optional<Trigger> trigger = trigger(event).filter(_ -> !(isFinal() && endsTask(event)));
    return trigger.isEmpty()
        ? Optional.of(this)
        : trigger.map(TRANSITIONS.getOrDefault(this, Map.of())::get);
  }

  static boolean endsTask(RunEvent event) {
    return event instanceof RunEvent.TaskCompleted
        || event instanceof RunEvent.TaskFaulted
        || event instanceof RunEvent.TaskCancelled;
  }

  /** Returns the name in the API and in tables, such as {@code awaitingDecision}. */
  public String text() {
    return CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.LOWER_CAMEL, name());
  }

  public static CallState parse(String text) {
    return valueOf(CaseFormat.LOWER_CAMEL.to(CaseFormat.UPPER_UNDERSCORE, text));
  }

  /** Returns whether the call has ended. */
  public boolean isFinal() {
    return switch (this) {
      case SUCCEEDED, FAILED, DENIED, REJECTED, EXPIRED, WITHDRAWN -> true;
      case REQUESTED, AWAITING_DECISION, HELD, SENT, RESENT, WITH_CLIENT, UNKNOWN, RESULT_HELD ->
          false;
    };
  }

  /** Returns whether the call took effect or may have. */
  public boolean mayHaveTakenEffect() {
    return switch (this) {
      case SENT, RESENT, WITH_CLIENT, UNKNOWN, RESULT_HELD, SUCCEEDED -> true;
      case REQUESTED, AWAITING_DECISION, HELD, FAILED, DENIED, REJECTED, EXPIRED, WITHDRAWN ->
          false;
    };
  }

  private static Optional<Trigger> trigger(RunEvent event) {
    return Optional.ofNullable(
        switch (event) {
          case RunEvent.ToolRefused _ -> Trigger.DENY;
          // A judgement without arguments may be about another call of the same agent.
          case RunEvent.CallJudged it
              when it.verdict().equals("refused") && it.arguments().isPresent() ->
              Trigger.DENY;
          case RunEvent.CallJudged it
              when it.verdict().equals("allowed") && it.local().isPresent() ->
              Trigger.HAND_OVER;
          case RunEvent.ApprovalRequested it -> trigger(it);
          case RunEvent.ApprovalDecided it when it.settled() ->
              it.vote().decision().equals("approve") ? Trigger.ALLOW : Trigger.REJECT;
          case RunEvent.ApprovalExpired _ -> Trigger.EXPIRE;
          case RunEvent.CallAnswered it when it.answer().equals("confirmed") -> Trigger.ALLOW;
          case RunEvent.CallAnswered it when it.answer().equals("declined") -> Trigger.REJECT;
          case RunEvent.CallHeld it ->
              switch (HoldReason.of(it)) {
                case CONFIRMATION -> Trigger.ASK;
                case CLIENT -> Trigger.HAND_OVER;
                case UNKNOWN_OUTCOME -> Trigger.DOUBT;
                case FREEZE, LIMIT, SERVICE, CONSENT, CALLER, JOB_EVIDENCE, ORDER, FACTS, REPLAY ->
                    Trigger.HOLD;
              };
          case RunEvent.CallDispatched _ -> Trigger.SEND;
          case RunEvent.CallUnknown _ -> Trigger.DOUBT;
          case RunEvent.CallResolved it when it.outcome().equals("retry") -> Trigger.RETRY;
          case RunEvent.CallSettled it -> trigger(it);
          // An event is published even if its task is cancelled.
          case RunEvent.EventEmitted _, RunEvent.TaskCompleted _ -> Trigger.SUCCEED;
          case RunEvent.TaskFaulted it when it.error().rule().isPresent() -> Trigger.DENY;
          case RunEvent.TaskFaulted _, RunEvent.TaskCancelled _ -> Trigger.ABANDON;
          default -> null;
        });
  }

  private static Trigger trigger(RunEvent.ApprovalRequested event) {
    return CallWait.of(event)
        .map(
            it ->
                it.unreadable()
                    ? Trigger.DOUBT
                    : it.result().isPresent() ? Trigger.HOLD_RESULT : Trigger.ASK)
        .orElse(Trigger.ASK);
  }

  private static Trigger trigger(RunEvent.CallSettled event) {
    boolean isWithdrawn =
        event.outcome() instanceof Outcome.Failed
            && event.settledBy().equals(RunEvent.CallSettled.WITHDRAWAL);
    return isWithdrawn ? Trigger.ABANDON : trigger(event.outcome());
  }

  private static Trigger trigger(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Succeeded _ -> Trigger.SUCCEED;
      case Outcome.Unknown _ -> Trigger.DOUBT;
      case Outcome.Absent _ -> Trigger.RETRY;

      case Outcome.Failed it when it.error().flatMap(WorkflowError::rule).isPresent() ->
          Trigger.DENY;
      case Outcome.Failed it -> it.status() == 408 ? Trigger.TIME_OUT : Trigger.FAIL;
    };
  }
}
