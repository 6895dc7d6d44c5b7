package io.signalbox.engine.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.run.ReplayMode;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.ToolDefinition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The state of a run, folded from its events. {@link #after} is pure and total. The state holds
 * active work only, so it stays small however long the run is.
 *
 * @param live the active task executions, by id; a faulted run keeps its composite tasks so that it
 *     can continue from the failed task
 * @param nextSeq the history number of the next event
 * @param failedUsage the usage that no task's output reports, because its message has failed
 * @param tools the tools called so far, by name, as they were when last called
 * @param index an index derived from {@code live}
 */
public record RunState(
    RunPhase phase,
    Optional<RunStartInfo> begun,
    JsonNode context,
    PMap<Long, TaskExecution> live,
    long nextSeq,
    Usage usage,
    Usage failedUsage,
    PMap<String, ToolDefinition> tools,
    SagaState saga,
    ExecutionIndex index) {
  public static final long ROOT = 1;

  public static final RunState UNSTARTED =
      new RunState(
          new RunPhase.Unstarted(),
          Optional.empty(),
          NullNode.getInstance(),
          HashTreePMap.empty(),
          1,
          Usage.NONE,
          Usage.NONE,
          HashTreePMap.empty(),
          SagaState.EMPTY,
          ExecutionIndex.EMPTY);

  public RunState after(RunEventBatch batch) {
    if (startsInRemovedArchive(batch)) {
      return deleted(batch.status(), batch.at());
    }
    RunState state = this;
    for (RunEvent event : batch.facts()) {
      state = state.after(event, batch.at());
    }
    return state;
  }

  /**
   * A run counts as deleted if its first rows are in an archive that was removed from the database.
   */
  private boolean startsInRemovedArchive(RunEventBatch batch) {
    boolean beginningIsMissing =
        phase instanceof RunPhase.Deleted
            || (phase instanceof RunPhase.Unstarted && batch.firstSeq() > 1);
    return beginningIsMissing && !(batch.facts().getFirst() instanceof RunEvent.RunDeleted);
  }

  public RunState after(RunEvent event, Instant at) {
    RunState next =
        ReceivedEvents.apply(
            this,
            event,
            at,
            AttemptHistory.apply(
                this, event, JobEventApplier.afterCallEvent(apply(event, at), event, at)));
    next = CallEventApplier.advance(TaskEventApplier.noteAnswer(next, event), event);
    next = PlanningCalls.forgetFacts(this, event, next);
    next = JobLeaseState.follow(RunSafeguards.apply(this, event, next), event, at);
    next = SagaEventApplier.followInterrupted(this, event, SentArguments.apply(this, event, next));
    next = RunKey.follow(CallApprovals.apply(this, event, next), event, at);
    return RestoreState.follow(this, event, next).advanceSeq(event.sequenceCount());
  }

  private RunState apply(RunEvent event, Instant at) {
    return switch (event) {
      case RunEvent.RunStarted started -> {
        RunState fresh = TaskEventApplier.begin(this, started, at);
        yield started.inherited().map(it -> ReplacedChildRuns.inherit(fresh, it)).orElse(fresh);
      }
      case RunEvent.RunSuspended suspended ->
          withPhase(
              new RunPhase.Suspended(
                  phase.pausedSince().or(() -> Optional.of(at)), suspended.reason()));
      case RunEvent.RunResumed resumed ->
          JobEventApplier.resetIdleTimer(
              TaskDeadlines.shift(withPhase(new RunPhase.Running()), resumed.since(), at), at);
      case RunEvent.RunRetried retried -> {
        RunState planned =
            retried.plan().map(it -> RepairState.onRetried(this, it, retried.by())).orElse(this);
        RunState resumed = SagaEventApplier.onRepaired(planned).withPhase(new RunPhase.Running());
        yield retried.deadlines().map(it -> TaskDeadlines.replace(resumed, it, at)).orElse(resumed);
      }
      case RunEvent.RunFrozen frozen ->
          withPhase(
              new RunPhase.Frozen(frozen.rule(), frozen.scope(), frozen.reason(), Optional.of(at)));
      case RunEvent.RunThawed thawed ->
          JobEventApplier.resetIdleTimer(
              TaskDeadlines.shift(withPhase(new RunPhase.Running()), thawed.since(), at), at);
      case RunEvent.OfKey it -> RunKey.apply(this, it, at);
      case RunEvent.OfRestore _ -> this;
      case RunEvent.RunCancelled _ -> ended(new RunPhase.Cancelled(at));
      case RunEvent.RunFaulted faulted when saga.cause().isPresent() ->
          ended(new RunPhase.Faulted(faulted.error(), at));
      case RunEvent.RunFaulted faulted -> withPhase(new RunPhase.Faulted(faulted.error(), at));
      case RunEvent.RunCompleted completed -> ended(new RunPhase.Completed(completed.output(), at));
      case RunEvent.RunDeleted deleted -> deleted(deleted.status(), at);
      case RunEvent.RunErased _ -> erased(at);
      case RunEvent.TaskStarted started -> TaskEventApplier.start(this, started, at);
      case RunEvent.TaskExtended extended -> TaskEventApplier.extend(this, extended);
      case RunEvent.ExtensionStarted started -> TaskEventApplier.beginExtension(this, started);
      case RunEvent.TaskEntered entered -> TaskEventApplier.enter(this, entered, at);
      case RunEvent.TaskReturned returned -> TaskEventApplier.returned(this, returned);
      case RunEvent.TaskSkipped skipped ->
          TaskEventApplier.completeStep(
              this, skipped.parent(), skipped.task(), Optional.empty(), skipped.then());
      case RunEvent.TaskCompleted completed -> TaskEventApplier.complete(this, completed);
      case RunEvent.TaskFaulted faulted ->
          ChildRunEventApplier.abandon(SagaEventApplier.onFaulted(this, faulted), faulted.id());
      case RunEvent.TaskCancelled cancelled -> ChildRunEventApplier.abandon(this, cancelled.id());
      case RunEvent.IterationStarted started -> TaskEventApplier.iterate(this, started);
      case RunEvent.ErrorCaught caught -> TaskEventApplier.caught(this, caught);
      case RunEvent.RetryScheduled scheduled -> TaskEventApplier.scheduleRetry(this, scheduled);
      case RunEvent.TaskRetried retried -> TaskEventApplier.retry(this, retried);
      case RunEvent.WaitStarted started ->
          withTaskState(started.id(), new TaskState.Waiting(started.until()));
      case RunEvent.ListenStarted started -> ListenEventApplier.begin(this, started);
      case RunEvent.EventReceived received -> ListenEventApplier.received(this, received);
      case RunEvent.EventProcessed processed -> ListenEventApplier.processed(this, processed);
      case RunEvent.EventEmitted emitted ->
          withTaskState(emitted.id(), new TaskState.Emitting(emitted.event()));
      case RunEvent.ToolRequested it -> {
        var asked =
            new TaskExecution.ToolCallOrigin(it.session(), it.callId(), it.tool(), it.arguments());
        yield add(newToolCall(it.id(), it.parent(), it.task(), at, asked, new TaskState.Fresh()));
      }
      case RunEvent.CallJudged judged -> LocalCallHolds.judged(this, judged);
      case RunEvent.ToolRefused refused when refused.local().isPresent() -> without(refused.id());
      case RunEvent.ToolRefused it -> {
        var asked =
            new TaskExecution.ToolCallOrigin(it.session(), it.callId(), it.tool(), it.arguments());
        var work = new TaskState.Returned(CallEventApplier.refusal(it.why(), it.task(), it.rule()));
        yield add(newToolCall(it.id(), it.parent(), it.task(), at, asked, work));
      }

      case RunEvent.CallLeased leased -> JobActions.leased(this, leased, at);
      case RunEvent.CallDispatched dispatched -> CallEventApplier.dispatched(this, dispatched);
      case RunEvent.CallAnswered _ -> this;
      case RunEvent.CallHeld held -> CallEventApplier.held(this, held);
      case RunEvent.CallUnknown unknown -> CallEventApplier.unknown(this, unknown, at);
      case RunEvent.CallProbed probed -> CallEventApplier.probed(this, probed);
      case RunEvent.CallSettled settled ->
          JobEventApplier.resetIdleTimer(CallEventApplier.settled(this, settled), at);
      case RunEvent.JobAsked requested -> JobEventApplier.asked(this, requested, at);
      case RunEvent.JobRecalled recalled -> JobEventApplier.recalled(this, recalled, at);
      case RunEvent.OfJobLease it -> JobLeaseState.apply(this, it, at);
      case RunEvent.CallResolved resolved -> CallEventApplier.resolved(this, resolved.id());
      case RunEvent.CallGuarded _ -> this;
      case RunEvent.ReplayStarted started -> with(startInfo().inReplay(started.replay()));
      case RunEvent.CallReplayed replayed -> CallEventApplier.replayed(this, replayed);
      case RunEvent.ApprovalRequested requested when requested.keptVoters().isEmpty() ->
          JobEventApplier.approvalAsked(this, requested.id())
              .withTaskState(
                  requested.id(),
                  new TaskState.Approving(ApprovalEventApplier.requested(requested, "", at)));

      case RunEvent.ApprovalDecided decided ->
          RepairState.onDecided(CallEventApplier.decided(this, decided), decided.id());
      case RunEvent.OfApproval it -> CallEventApplier.updateApproval(this, it);
      case RunEvent.GrantUsed _ -> this;
      case RunEvent.ItemStarted started -> MapEventApplier.start(this, started, at);
      case RunEvent.ItemCompleted completed -> MapEventApplier.complete(this, completed);
      case RunEvent.ItemFaulted faulted -> MapEventApplier.fail(this, faulted);
      case RunEvent.RunLabelled labelled ->
          with(startInfo().withLabels(labelled.labels(), labelled.removed()));
      case RunEvent.RunCompensating compensating -> SagaEventApplier.begin(this, compensating);
      case RunEvent.CompensationDeferred deferred -> SagaEventApplier.defer(this, deferred);
      case RunEvent.CompensationRegistered late -> SagaEventApplier.registerLate(this, late);
      case RunEvent.CompensationsReopened reopened -> SagaEventApplier.reopen(this, reopened, at);
      case RunEvent.CompensationStarted started -> SagaEventApplier.start(this, started, at);
      case RunEvent.CompensationCompleted completed ->
          SagaEventApplier.complete(this, completed.id());
      case RunEvent.CompensationFaulted faulted -> SagaEventApplier.fail(this, faulted);
      case RunEvent.RunMigrated migrated -> {
        RunState renewed =
            migrated.renewals().map(it -> RepairState.onMigrated(this, it)).orElse(this);
        // A compensated run does not go on, so it is migrated only to finish its compensations.
        yield (saga.cause().isPresent() ? renewed : SagaEventApplier.onRepaired(renewed))
            .with(startInfo().migrated(migrated.workflow(), migrated.digest()));
      }
      case RunEvent.RunForked forked -> RunForkEventApplier.fork(this, forked, at);
      case RunEvent.ChildPinned pinned -> ChildRunEventApplier.pinned(this, pinned);
      case RunEvent.ChildReleased released -> withoutOne(released.id());
    };
  }

  private RunState deleted(RunStatus finalStatus, Instant at) {
    return new RunState(
        new RunPhase.Deleted(finalStatus, at),
        Optional.empty(),
        NullNode.getInstance(),
        HashTreePMap.empty(),
        nextSeq,
        Usage.NONE,
        Usage.NONE,
        HashTreePMap.empty(),
        SagaState.EMPTY,
        ExecutionIndex.EMPTY);
  }

  /** Returns the erased state, which is the same whether or not the content is still readable. */
  private RunState erased(Instant at) {
    return new RunState(
        new RunPhase.Erased(RunViews.status(this), RunViews.endTime(phase).orElse(at)),
        begun.map(RunStartInfo::erased),
        NullNode.getInstance(),
        HashTreePMap.empty(),
        nextSeq,
        usage,
        failedUsage,
        HashTreePMap.empty(),
        SagaState.EMPTY,
        ExecutionIndex.EMPTY);
  }

  // The run as a whole

  /** Returns a running run as if it were frozen, although its journal does not say so. */
  public RunState pausedBy(Freeze freeze) {
    return phase() instanceof RunPhase.Running
        ? withPhase(
            new RunPhase.Frozen(freeze.rule(), freeze.scope(), freeze.reason(), Optional.empty()))
        : this;
  }

  RunState withPhase(RunPhase next) {
    return new RunState(
        next, begun, context, live, nextSeq, usage, failedUsage, tools, saga, index);
  }

  /** Ends the run. Only abandoned calls and child runs that still have to be cancelled remain. */
  private RunState ended(RunPhase end) {
    RunState empty =
        withPhase(end)
            .with(saga.withInterrupted(Stream.of()))
            .withExecutions(HashTreePMap.empty(), ExecutionIndex.EMPTY);
    for (TaskExecution leaving : ChildRunEventApplier.leaving(live)) {
      empty = empty.put(leaving);
    }
    return empty;
  }

  /** Returns a copy with these executions and a rebuilt index. */
  RunState withExecutions(PMap<Long, TaskExecution> next) {
    return withExecutions(next, ExecutionIndex.of(next));
  }

  private RunState withExecutions(PMap<Long, TaskExecution> next, ExecutionIndex nextIndex) {
    return new RunState(
        phase, begun, context, next, nextSeq, usage, failedUsage, tools, saga, nextIndex);
  }

  RunState with(JsonNode nextContext) {
    return new RunState(
        phase, begun, nextContext, live, nextSeq, usage, failedUsage, tools, saga, index);
  }

  RunState withTool(ToolDefinition tool) {
    var known = tools.plus(tool.name(), tool);
    return new RunState(
        phase, begun, context, live, nextSeq, usage, failedUsage, known, saga, index);
  }

  RunState with(RunStartInfo next) {
    return new RunState(
        phase, Optional.of(next), context, live, nextSeq, usage, failedUsage, tools, saga, index);
  }

  RunState with(SagaState next) {
    return new RunState(
        phase, begun, context, live, nextSeq, usage, failedUsage, tools, next, index);
  }

  public RunStartInfo startInfo() {
    return begun.orElseThrow(() -> new IllegalStateException("The run has not started."));
  }

  /** Returns the replay that the run is part of, if it is part of one. */
  public Optional<ReplayMode> replay() {
    return begun.flatMap(RunStartInfo::replay);
  }

  RunState plusUsage(Usage consumed, Usage failed) {
    Usage total = usage.plus(consumed);
    Usage allFailed = failedUsage.plus(failed);
    return new RunState(phase, begun, context, live, nextSeq, total, allFailed, tools, saga, index);
  }

  private RunState advanceSeq(int count) {
    return new RunState(
        phase, begun, context, live, nextSeq + count, usage, failedUsage, tools, saga, index);
  }

  // The tree of task executions

  public TaskExecution get(long id) {
    TaskExecution execution = live.get(id);
    if (execution == null) {
      throw new IllegalStateException("The run has no task execution " + id + ".");
    }
    return execution;
  }

  RunState put(TaskExecution execution) {
    long id = execution.id();
    return withExecutions(live.plus(id, execution), index.updated(live.get(id), execution));
  }

  RunState withTaskState(long id, TaskState work) {
    return put(get(id).with(work));
  }

  TaskExecution newToolCall(
      long id,
      long parent,
      String task,
      Instant at,
      TaskExecution.ToolCallOrigin asked,
      TaskState work) {
    return TaskExecution.create(
        id, parent, task, get(parent).input(), at, Optional.empty(), Optional.of(asked), work);
  }

  RunState add(TaskExecution execution) {
    return put(execution).put(get(execution.parent()).withChild(execution.id()));
  }

  /** Returns a copy without this execution and its descendants. */
  RunState without(long id) {
    TaskExecution execution = live.get(id);
    if (execution == null) {
      return this;
    }
    RunState rest = this;
    for (long descendant : descendants(id)) {
      rest = rest.withoutOne(descendant);
    }
    rest = rest.withoutOne(id);
    TaskExecution parent = rest.live.get(execution.parent());
    return parent == null ? rest : rest.put(parent.withoutChild(id));
  }

  private RunState withoutOne(long id) {
    return withExecutions(live.minus(id), index.updated(live.get(id), null));
  }

  /** Returns the execution and its ancestors, innermost first. */
  public Stream<TaskExecution> lineage(TaskExecution execution) {
    return Stream.iterate(execution, Objects::nonNull, it -> live.get(it.parent()));
  }

  /** Returns the descendants of an execution, each before its own children. */
  public List<Long> descendants(long id) {
    List<Long> found = new ArrayList<>();
    TaskExecution execution = live.get(id);
    if (execution != null) {
      for (long child : execution.children()) {
        found.add(child);
        found.addAll(descendants(child));
      }
    }
    return found;
  }

  /**
   * Adjusts the deadlines of a run that continues after a pause or a fault. Timers and approvals
   * wait for a wall-clock time, so they are not moved.
   */
  public static final class TaskDeadlines {
    private TaskDeadlines() {}

    /** Shifts the deadlines so that each has as much time left as when the run paused. */
    static RunState shift(RunState state, Optional<Instant> since, Instant at) {
      if (since.isEmpty()) {
        return state;
      }
      Duration paused = Duration.between(since.get(), at);
      return mapExecutions(
          state,
          execution ->
              execution.relocated(
                  execution.parent(),
                  execution.deadline().map(it -> it.plus(paused)),
                  execution.work() instanceof TaskState.Trying work
                      ? work.withTimes(
                          work.since().plus(paused), work.until().map(it -> it.plus(paused)))
                      : execution.work()));
    }

    /** Replaces the deadlines. The total retry time of each try restarts as well. */
    static RunState replace(RunState state, Map<Long, Instant> deadlines, Instant at) {
      return mapExecutions(
          state,
          execution ->
              execution.relocated(
                  execution.parent(),
                  Optional.ofNullable(deadlines.get(execution.id())),
                  execution.work() instanceof TaskState.Trying work
                      ? work.withTimes(at, Optional.empty())
                      : execution.work()));
    }

    private static RunState mapExecutions(RunState state, UnaryOperator<TaskExecution> change) {
      PMap<Long, TaskExecution> live = state.live();
      for (TaskExecution execution : state.live().values()) {
        live = live.plus(execution.id(), change.apply(execution));
      }
      return state.withExecutions(live);
    }
  }
}
