package io.signalbox.engine.run.state;

import io.signalbox.engine.run.state.TaskState.Stage;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.HoldReason;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.RunView.WaitingFor;
import io.signalbox.protocol.tool.InternalTools;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds the external views of a run. All methods are pure. */
public final class RunViews {
  private RunViews() {}

  public static RunStatus status(RunState state) {
    return switch (state.phase()) {
      case RunPhase.Unstarted _ -> RunStatus.PENDING;
      case RunPhase.Suspended _, RunPhase.Frozen _ -> RunStatus.SUSPENDED;
      case RunPhase.Queued _ -> RunStatus.WAITING;
      case RunPhase.Cancelled _ -> RunStatus.CANCELLED;
      case RunPhase.Faulted _ -> RunStatus.FAULTED;
      case RunPhase.Completed _ -> RunStatus.COMPLETED;
      case RunPhase.Deleted deleted -> deleted.was();
      case RunPhase.Erased erased -> erased.was();
      case RunPhase.Running _ ->
          state.index().hasActiveWork()
                  && !LocalCallHolds.waitsForPeople(state)
                  && !CompensationScope.waitsForPeople(state)
              ? RunStatus.RUNNING
              : RunStatus.WAITING;
    };
  }

  public static RunView view(RunId run, RunState state) {
    return view(run, state, Integer.MAX_VALUE);
  }

  /** Returns the view of a run, with at most {@code listed} waits and current tasks. */
  public static RunView view(RunId run, RunState state, int listed) {
    RunStartInfo startInfo = state.startInfo();
    List<TaskExecution> live =
        state.live().values().stream()
            .filter(execution -> !(execution.work() instanceof TaskState.Leaving))
            .sorted(Comparator.comparingLong(TaskExecution::id))
            .toList();
    boolean ended = status(state).ended();
    return new RunView(
        run.id(),
        startInfo.workflow(),
        startInfo.digest(),
        status(state),
        startInfo.input(),
        state.phase() instanceof RunPhase.Completed completed
            ? Optional.of(completed.output())
            : Optional.empty(),
        state.phase() instanceof RunPhase.Faulted phase
            ? Optional.of(phase.error())
            : RunKey.errorOf(state),
        Map.copyOf(startInfo.labels()),
        startInfo.at(),
        endTime(state.phase()),
        Stream.concat(
                ended
                    ? Stream.empty()
                    : Stream.concat(
                        pauseReasons(state),
                        live.stream()
                            .filter(it -> !awaitsKey(state, it))
                            .flatMap(RunViews::waitsOf)),
                AbandonedCalls.all(state).flatMap(it -> waitsOf(it.with(it.work().sentCall()))))
            .limit(listed)
            .map(it -> withSentKey(state, it))
            .toList(),
        ended
            ? List.of()
            : live.stream()
                .filter(execution -> execution.children().isEmpty() && !execution.task().isEmpty())
                .map(TaskExecution::task)
                .distinct()
                .limit(listed)
                .toList(),
        state.usage(),
        startInfo.parent(),
        startInfo.forkedFrom(),
        compensation(state.saga(), live),
        Optional.of(startInfo.owner().withoutCauses()),
        startInfo.starter().people(),
        startInfo.edits(),
        ended ? Optional.empty() : JobLeaseState.view(state));
  }

  private static WaitingFor withSentKey(RunState state, WaitingFor wait) {
    return wait.id()
        .filter(_ -> wait.kind().equals("outcome"))
        .map(
            it ->
                RestoreState.isKeyUnknown(state, it)
                    ? wait.withUnknownKey()
                    : wait.withIdempotencyKey(RestoreState.sentKey(state, it)))
        .orElse(wait);
  }

  /** The wait for the key stands for the calls that a queued run holds. */
  private static boolean awaitsKey(RunState state, TaskExecution execution) {
    return state.phase() instanceof RunPhase.Queued && execution.work() instanceof TaskState.Held;
  }

  private static Optional<RunView.Compensation> compensation(
      SagaState saga, List<TaskExecution> live) {
    long running = live.stream().filter(it -> it.work() instanceof TaskState.Undo).count();
    if (saga.cause().isEmpty()
        && saga.completed() == 0
        && saga.failures().isEmpty()
        && running == 0) {
      return Optional.empty();
    }
    int open =
        (int) running
            + (saga.cause().isPresent() ? saga.kept().size() + saga.interrupted().size() : 0);
    Optional<String> trigger =
        saga.cause().map(reason -> reason.error().isPresent() ? "fault" : "cancel");
    return Optional.of(new RunView.Compensation(trigger, open, saga.completed(), saga.failures()));
  }

  public static Optional<Instant> endTime(RunPhase phase) {
    return switch (phase) {
      case RunPhase.Cancelled cancelled -> Optional.of(cancelled.at());
      case RunPhase.Faulted faulted -> Optional.of(faulted.at());
      case RunPhase.Completed completed -> Optional.of(completed.at());
      case RunPhase.Deleted deleted -> Optional.of(deleted.at());
      case RunPhase.Erased erased -> Optional.of(erased.at());
      case RunPhase.Queued _ -> Optional.empty();
      case RunPhase.Unstarted _, RunPhase.Running _, RunPhase.Suspended _, RunPhase.Frozen _ ->
          Optional.empty();
    };
  }

  private static Stream<WaitingFor> pauseReasons(RunState state) {
    return switch (state.phase()) {
      case RunPhase.Frozen phase -> {
        String why = phase.scope() + ": " + phase.reason();
        yield Stream.of(
            new WaitingFor("freeze", "", Optional.of(phase.rule()), Optional.empty(), why));
      }
      case RunPhase.Queued _ -> RunKey.waitOf(state).stream();
      case RunPhase.Suspended suspended ->
          suspended.why().stream()
              .map(
                  reason ->
                      new WaitingFor("resume", "", Optional.empty(), Optional.empty(), reason));
      case RunPhase.Unstarted _, RunPhase.Running _, RunPhase.Cancelled _, RunPhase.Faulted _ ->
          Stream.empty();
      case RunPhase.Deleted _, RunPhase.Erased _, RunPhase.Completed _ -> Stream.empty();
    };
  }

  /** Returns the external condition for which the execution itself waits, if there is one. */
  public static Stream<WaitingFor> waitsOf(TaskExecution execution) {
    return switch (execution.work()) {
      case TaskState.Waiting work ->
          waitingFor("timer", execution, Optional.empty(), Optional.of(work.until()), "a timer");
      case TaskState.Trying work when work.backoff().isPresent() ->
          waitingFor("timer", execution, Optional.empty(), work.backoff(), "the next try");
      case TaskState.Listening work ->
          waitingForEvent(execution, work.subscription(), describe(work));
      case TaskState.Consuming work when !work.closed() ->
          waitingForEvent(execution, work.subscription(), ListenEventApplier.describe(work));
      case TaskState.Approving work when work.approval().status().equals("open") ->
          Stream.of(
              new WaitingFor(
                  "approval",
                  execution.task(),
                  Optional.of(work.approval().id()),
                  work.approval().expires(),
                  work.approval().title(),
                  LocalCallHolds.isHold(execution),
                  Optional.empty(),
                  false));
      case TaskState.Held work
          when work.reason() == HoldReason.Delay.FACTS && work.until().isEmpty() ->
          Stream.of();
      case TaskState.Held work -> {
        String kind = RunEvent.CallHeld.kind(work.rule(), work.until());
        String why = work.target() + ": " + work.why();
        yield waitingFor(kind, execution, Optional.of(work.rule()), work.until(), why);
      }
      case TaskState.Calling work when work.stage() == Stage.ASKING ->
          waitingFor(
              "outcome", execution, Optional.of(work.key()), Optional.empty(), work.target());
      case TaskState.Calling work when ChildRunEventApplier.awaitedChild(work).isPresent() -> {
        Optional<String> child = ChildRunEventApplier.awaitedChild(work);
        yield waitingFor("run", execution, child, execution.deadline(), work.target());
      }
      case TaskState.Fresh _,
          TaskState.Sequence _,
          TaskState.Loop _,
          TaskState.Forking _,
          TaskState.Trying _ ->
          Stream.of();
      case TaskState.Extending _ -> Stream.of();
      case TaskState.Emitting _, TaskState.Approving _, TaskState.Calling _, TaskState.Returned _ ->
          Stream.of();
      case TaskState.Mapping _, TaskState.Item _, TaskState.Undoing _, TaskState.Undo _ ->
          Stream.of();
      case TaskState.Consuming _, TaskState.Leaving _ -> Stream.of();
    };
  }

  private static Stream<WaitingFor> waitingForEvent(
      TaskExecution execution, String subscription, String detail) {
    return waitingFor("event", execution, Optional.of(subscription), execution.deadline(), detail);
  }

  private static String describe(TaskState.Listening work) {
    return "event " + work.filter().with();
  }

  private static Stream<WaitingFor> waitingFor(
      String kind,
      TaskExecution execution,
      Optional<String> id,
      Optional<Instant> until,
      String description) {
    return Stream.of(new WaitingFor(kind, execution.task(), id, until, description));
  }

  /**
   * Returns when the run must be woken without a message. That is its next deadline, or the recheck
   * interval at the latest if it is busy, frozen, queued or has child runs, because the expected
   * message may be lost. It is empty if the run only waits for external input.
   */
  public static Optional<Instant> nextWakeUp(
      RunState state, Instant now, Duration recheckInterval) {

    Optional<Instant> nextTimer = DueTimes.nextDueTime(state);
    boolean expectsInput =
        status(state) == RunStatus.RUNNING
            || state.phase() instanceof RunPhase.Frozen
            || state.phase() instanceof RunPhase.Queued
            || state.index().children() > 0
            || RestoreState.awaitsRelease(state)
            || hasWriteInTurn(state);
    Instant later = now.plus(recheckInterval);
    return expectsInput
        ? nextTimer.filter(at -> at.isBefore(later)).or(() -> Optional.of(later))
        : nextTimer;
  }

  /** A batch can end between a change of an agent's write and its effect on the next one. */
  private static boolean hasWriteInTurn(RunState state) {
    return state.phase() instanceof RunPhase.Running
        && state.index().agents() > 0
        && state.index().runnable().stream()
            .map(state::get)
            .filter(it -> it.work().awaitsEarlierWrite())
            .anyMatch(it -> !awaitsOpenCall(state, it));
  }

  /** Returns whether a queued write already shows a long wait for a call that is still open. */
  private static boolean awaitsOpenCall(RunState state, TaskExecution write) {
    return ((TaskState.Held) write.work()).rule().equals(HoldReason.ORDER_WAIT_RULE)
        && state.get(write.parent()).children().stream()
            .filter(id -> id < write.id())
            .map(id -> state.get(id).work())
            .anyMatch(it -> !(it instanceof TaskState.Returned) && !it.holdsResult());
  }

  /** Returns whether the run would continue if an account were connected. */
  public static boolean awaitsConsent(RunState state) {
    return state.phase() instanceof RunPhase.Running
        && state.index().externalWaits() > 0
        && state.index().runnable().stream()
            .anyMatch(
                id ->
                    state.get(id).work() instanceof TaskState.Held held
                        && held.reason() == HoldReason.Delay.CONSENT);
  }

  public static Optional<ApprovalView> approval(RunId run, RunState state, String id) {
    for (TaskExecution execution : state.live().values()) {
      if (execution.work() instanceof TaskState.Approving(ApprovalView it) && it.id().equals(id)) {
        return Optional.of(ApprovalEventApplier.withRun(it, run.id()));
      }
    }
    return Optional.empty();
  }

  /** Returns the approval as the events left it, even if the run has moved on. */
  public static Optional<ApprovalView> decidedApproval(
      RunId run, RunState before, List<RunEvent> events, String id) {
    RunState state = before;
    Optional<ApprovalView> latest = Optional.empty();
    for (RunEvent event : events) {
      if (event instanceof RunEvent.ApprovalDecided decided && decided.approvalId().equals(id)) {
        // The approval of a repair leaves the state with the vote that grants it.
        latest = approval(run, CallEventApplier.decided(state, decided), id);
      }
      state = state.after(event, Instant.EPOCH);
    }
    return latest;
  }

  /** Returns whether the run is that of a crew. */
  public static boolean isCrew(RunState state) {
    return state
        .begun()
        .filter(it -> it.workflow().namespace().equals(InternalTools.CREWS))
        .isPresent();
  }
}
