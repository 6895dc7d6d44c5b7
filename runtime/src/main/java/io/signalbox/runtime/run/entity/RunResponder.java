package io.signalbox.runtime.run.entity;

import io.signalbox.engine.run.interpreter.agent.SenderTools;
import io.signalbox.engine.run.interpreter.decision.JobAnswer;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.JobEventApplier;
import io.signalbox.engine.run.state.ListenEventApplier;
import io.signalbox.engine.run.state.RunEffect;
import io.signalbox.engine.run.state.RunKey;
import io.signalbox.engine.run.state.RunPhase;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.freeze.CopyFreeze;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.RunStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;

/** Sends the replies of a run's entity, and holds the callers that wait for the run to settle. */
final class RunResponder {
  private static final int MAX_FOLLOWERS = 1_000;

  private final RunId run;
  private final EffectDispatcher dispatcher;
  private final int maxWaiters;
  private final int listed;
  private final CopyFreeze copyFreeze;
  private final List<ActorRef<RunReply>> waiters = new ArrayList<>();
  private final List<ActorRef<RunReply>> awaitingPlace = new ArrayList<>();
  private final List<RunCommand.Follow> followers = new ArrayList<>();
  private final Set<ActorRef<RunReply>> awaitingRead = new HashSet<>();
  private Optional<ActorRef<RunReply>> deferredStarter = Optional.empty();

  RunResponder(
      RunId run, EffectDispatcher dispatcher, int maxWaiters, int listed, CopyFreeze copyFreeze) {
    this.copyFreeze = copyFreeze;
    this.run = run;
    this.dispatcher = dispatcher;
    this.maxWaiters = maxWaiters;
    this.listed = listed;
  }

  /** A reply to send once the event batch is stored. */
  record PendingReply(
      ActorRef<RunReply> replyTo,
      RunInput input,
      Optional<Refusal> refusal,
      Optional<JobAnswer> jobAnswer) {}

  /** Returns the current view of the run as a reply. */
  RunReply viewReply(RunState state) {
    if (state.begun().isEmpty()) {
      return new RunReply.Refused(notFound(run.id()));
    }
    return new RunReply.Is(dispatcher.visibleView(RunViews.view(run, shown(state), listed)));
  }

  /** No event records the freeze of a copy, but callers learn of it as of any other freeze. */
  private RunState shown(RunState state) {
    return copyFreeze.freeze().map(state::pausedBy).orElse(state);
  }

  static Refusal notFound(String run) {
    return new Refusal.NotFound("There is no run " + run + ".").withCode(ErrorCode.RUN_NOT_FOUND);
  }

  RunReply approval(RunState state, String id) {
    var approval = RunViews.approval(run, state, id);
    if (approval.isPresent()) {
      return new RunReply.IsApproval(approval.get());
    }
    var missing = new Refusal.NotFound("Approval " + id + " is not open.");
    return new RunReply.Refused(missing.withCode(ErrorCode.APPROVAL_NOT_FOUND));
  }

  /** Replies to the inputs that an event batch has handled. */
  void replyToBatch(
      List<PendingReply> replies, RunState before, List<RunEvent> events, RunState state) {
    for (PendingReply pending : replies) {
      pending
          .jobAnswer()
          .flatMap(JobAnswer::check)
          .map(RunEffect.SendCall::new)
          .ifPresent(dispatcher::execute);
      boolean deferred = deferredStarter.filter(pending.replyTo()::equals).isPresent();
      if (deferred) {
        deferredStarter = Optional.empty();
      }
      if (deferred && pending.refusal().isEmpty()) {
        await(pending.replyTo());
      } else if (pending.refusal().isEmpty()
          && awaitsPlace(pending.input(), state)
          && awaitingPlace.size() < maxWaiters) {
        awaitingPlace.add(pending.replyTo());
      } else {
        pending
            .replyTo()
            .tell(
                pending
                    .refusal()
                    .<RunReply>map(RunReply.Refused::new)
                    .or(() -> pending.jobAnswer().map(it -> it.toReply(run, state)))
                    .orElseGet(() -> replyFor(pending.input(), before, events, state)));
      }
    }
    if (!RunKey.isUnplaced(state)) {
      awaitingPlace.forEach(it -> it.tell(viewReply(state)));
      awaitingPlace.clear();
    }
    notifyWaiters(state);
    followers.removeIf(it -> tryAnswer(it, state));
  }

  /**
   * A caller's next start must queue behind this one, and a task whose key is free must be
   * claimable.
   */
  private static boolean awaitsPlace(RunInput input, RunState state) {
    return (input instanceof RunInput.Start || input instanceof RunInput.Control)
        && RunKey.isUnplaced(state);
  }

  /** Tells the router whether the run has taken an event, in this batch or earlier. */
  static RunReply replyToDelivery(
      RunInput.Delivered delivered, RunState before, List<RunEvent> events) {
    return ListenEventApplier.wasConsumed(
            delivered.subscription(), delivered.event(), before, events)
        ? new RunReply.Done()
        : new RunReply.Refused(
            new Refusal.Conflict("The run does not wait for this event.")
                .withCode(ErrorCode.RUN_STATE_CONFLICT));
  }

  static RunReply replyToKeyCheck(RunInput.KeyChecked check, RunState state) {
    return RunKey.hasReleased(state, check.ticket())
        ? new RunReply.Done()
        : new RunReply.Refused(
            new Refusal.Conflict("The run still has its place.")
                .withCode(ErrorCode.RUN_STATE_CONFLICT));
  }

  private RunReply replyFor(
      RunInput input, RunState before, List<RunEvent> events, RunState state) {
    return switch (input) {
      case RunInput.Delivered delivered -> replyToDelivery(delivered, before, events);
      case RunInput.Decided decided ->
          RunViews.decidedApproval(run, before, events, decided.approvalId())
              .<RunReply>map(RunReply.IsApproval::new)
              .orElseGet(() -> viewReply(state));
      case RunInput.Handled handled ->
          RunViews.decidedApproval(run, before, events, handled.approvalId())
              .or(() -> RunViews.approval(run, state, handled.approvalId()))
              .<RunReply>map(RunReply.IsApproval::new)
              .orElseGet(() -> viewReply(state));
      case RunInput.Control _ when state.phase() instanceof RunPhase.Deleted -> new RunReply.Done();
      case RunInput.Start _, RunInput.Control _, RunInput.Resolved _, RunInput.Performed _ ->
          viewReply(state);
      case RunInput.KeyChecked it -> replyToKeyCheck(it, state);
      case RunInput.QueueRead _ -> viewReply(state);
      case RunInput.ToolRequested _, RunInput.Tick _, RunInput.Recovered _ -> viewReply(state);
      case RunInput.JobRequested _, RunInput.Answered _ -> viewReply(state);
      case RunInput.Forked _, RunInput.GuardrailFindings _, RunInput.Withdrawn _ ->
          viewReply(state);
      case RunInput.ChildFound _,
          RunInput.ChildStopped _,
          RunInput.MemoryExceeded _,
          RunInput.RowsLost _ ->
          viewReply(state);
    };
  }

  /** Defers the reply to the run's starter until the run has settled. */
  void deferUntilSettled(ActorRef<RunReply> starter) {
    deferredStarter = Optional.of(starter);
  }

  /** Adds a caller that waits for the run to settle. At the limit the oldest one is dropped. */
  void await(ActorRef<RunReply> waiter) {
    if (waiters.size() >= maxWaiters) {
      waiters.removeFirst();
    }
    waiters.add(waiter);
  }

  void notifyWaiters(RunState state) {
    if (!waiters.isEmpty() && isSettled(state)) {
      waiters.forEach(waiter -> waiter.tell(viewReply(state)));
      waiters.clear();
    }
  }

  /** Records that a caller's fork or migration waits for a read outside the actor. */
  void onReadStarted(ActorRef<RunReply> caller) {
    awaitingRead.add(caller);
  }

  void onReadEnded(ActorRef<RunReply> caller) {
    awaitingRead.remove(caller);
  }

  /** Returns whether a fork or a migration would be lost if the entity stopped now. */
  boolean isReadInProgress() {
    return !awaitingRead.isEmpty();
  }

  /** Refuses the forks and migrations that a stopping entity cannot finish. None was journalled. */
  void abandonReads() {
    String detail =
        "Run "
            + run.id()
            + " is being moved or unloaded, so the request had no effect. Retry shortly.";
    RunReply refusal = new RunReply.Refused(new Refusal.TooBusy(detail, Duration.ofSeconds(1)));
    awaitingRead.forEach(caller -> caller.tell(refusal));
    awaitingRead.clear();
  }

  private static boolean hasHeldCall(RunState state) {
    // An agent that has handed off its turn counts as working while the receiver's call waits.
    return state.index().externalWaits() > 0
        && state.live().values().stream()
            .anyMatch(
                execution ->
                    (execution.work() instanceof TaskState.Held
                            && !execution.work().awaitsEarlierWrite())
                        || (execution.work() instanceof TaskState.Approving
                            && SenderTools.canAskSender(state.startInfo())));
  }

  /**
   * Returns whether the run has ended, is suspended, or waits for something other than time or a
   * child run.
   */
  boolean isSettled(RunState state) {
    RunStatus status = RunViews.status(shown(state));
    if (status.ended() || status == RunStatus.SUSPENDED) {
      return true;
    }
    return (status == RunStatus.WAITING || (status == RunStatus.RUNNING && hasHeldCall(state)))
        && state.index().externalWaits() > 0
        && dispatcher.visibleView(RunViews.view(run, state)).waitingFor().stream()
            .anyMatch(wait -> !wait.kind().equals("timer") && !wait.kind().equals("run"));
  }

  // The callers that wait for the outcome of one call

  /** Adds a follower. At the limit the oldest one is dropped, and it asks again. */
  void follow(RunCommand.Follow it, RunState state) {
    if (!tryAnswer(it, state)) {
      if (followers.size() >= MAX_FOLLOWERS) {
        followers.removeFirst();
      }
      followers.add(it);
    }
  }

  private boolean tryAnswer(RunCommand.Follow it, RunState state) {
    if (state.begun().isEmpty()) {
      it.replyTo().tell(new RunReply.Refused(notFound(run.id())));
      return true;
    }

    RunReply.IsCall call = JobEventApplier.callStatus(run, shown(state), it.call(), false);
    boolean hasUpdate =
        it.atOnce()
            || call.outcome().isPresent()
            || (it.call() > 0 && call.awaitsCaller())
            || ((call.waitsFor().isPresent() || call.lease().isPresent()) && !it.patient());

    if (hasUpdate) {
      it.replyTo().tell(call);
    }
    return hasUpdate;
  }
}
