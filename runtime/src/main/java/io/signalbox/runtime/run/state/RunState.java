package io.signalbox.runtime.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.signalbox.protocol.run.ApprovalEventApplier;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.ToolDefinition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The state of a run, folded from its events. {@link #after} is pure and total. The state holds
 * active work only, so it stays small however long the run is.
 *
 * <p>Longer than 300 lines because one switch shows what every event does to a run.
 *
 * @param live the active task executions, by id; a faulted run keeps its composite tasks so that it
 *     can continue from the failed task
 * @param nextSeq the history number of the next event
 * @param tools the tools called so far, by name, as they were when last called
 * @param census an index derived from {@code live}
 */
public record RunState(
    RunPhase phase,
    Optional<RunStartInfo> begun,
    JsonNode context,
    PMap<Long, TaskExecution> live,
    long nextSeq,
    Usage usage,
    PMap<String, ToolDefinition> tools,
    SagaState saga,
    ExecutionIndex census) {
  public static final long ROOT = 1;

  /** Creates a state and rebuilds the index of its live executions. */
  public RunState(
      RunPhase phase,
      Optional<RunStartInfo> begun,
      JsonNode context,
      PMap<Long, TaskExecution> live,
      long nextSeq,
      Usage usage,
      PMap<String, ToolDefinition> tools,
      SagaState saga) {
    this(phase, begun, context, live, nextSeq, usage, tools, saga, ExecutionIndex.of(live));
  }

  public static final RunState UNSTARTED =
      new RunState(
          new RunPhase.Unstarted(),
          Optional.empty(),
          NullNode.getInstance(),
          HashTreePMap.empty(),
          1,
          Usage.NONE,
          HashTreePMap.empty(),
          SagaState.EMPTY);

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
    return apply(event, at).advanceSeq(event.sequenceCount());
  }

  private RunState apply(RunEvent event, Instant at) {
    return switch (event) {
      case RunEvent.RunStarted f -> TaskEventApplier.begin(this, f, at);
      case RunEvent.RunSuspended f ->
          withPhase(
              new RunPhase.Suspended(phase.pausedSince().or(() -> Optional.of(at)), f.reason()));
      case RunEvent.RunResumed f ->
          JobEventApplier.resetIdleTimer(
              TaskDeadlines.shift(withPhase(new RunPhase.Running()), f.since(), at), at);
      case RunEvent.RunRetried f -> {
        RunState resumed = UnsettledCall.onRunRetried(withPhase(new RunPhase.Running()));
        yield f.deadlines().map(it -> TaskDeadlines.replace(resumed, it, at)).orElse(resumed);
      }
      case RunEvent.RunFrozen f ->
          withPhase(new RunPhase.Frozen(f.rule(), f.scope(), f.reason(), Optional.of(at)));
      case RunEvent.RunThawed f ->
          JobEventApplier.resetIdleTimer(
              TaskDeadlines.shift(withPhase(new RunPhase.Running()), f.since(), at), at);
      case RunEvent.RunCancelled _ -> ended(new RunPhase.Cancelled(at));
      case RunEvent.RunFaulted f when saga.cause().isPresent() ->
          ended(new RunPhase.Faulted(f.error(), at));
      case RunEvent.RunFaulted f -> withPhase(new RunPhase.Faulted(f.error(), at));
      case RunEvent.RunCompleted f -> ended(new RunPhase.Completed(f.output(), at));
      case RunEvent.RunDeleted f -> deleted(f.status(), at);
      case RunEvent.RunErased _ -> erased(at);
      case RunEvent.TaskStarted f -> TaskEventApplier.start(this, f, at);
      case RunEvent.TaskExtended f -> ExtensionEventApplier.extend(this, f);
      case RunEvent.ExtensionStarted f -> ExtensionEventApplier.begin(this, f);
      case RunEvent.TaskEntered f -> ExtensionEventApplier.enter(this, f, at);
      case RunEvent.TaskReturned f -> ExtensionEventApplier.returned(this, f);
      case RunEvent.TaskSkipped f ->
          TaskEventApplier.completeStep(this, f.parent(), f.task(), Optional.empty(), f.then());
      case RunEvent.TaskCompleted f -> TaskEventApplier.complete(this, f);
      case RunEvent.TaskFaulted f -> ChildRunEventApplier.abandon(this, f.id());
      case RunEvent.TaskCancelled f -> ChildRunEventApplier.abandon(this, f.id());
      case RunEvent.IterationStarted f -> TaskEventApplier.iterate(this, f);
      case RunEvent.ErrorCaught f -> TaskEventApplier.caught(this, f);
      case RunEvent.RetryScheduled f -> TaskEventApplier.scheduleRetry(this, f);
      case RunEvent.TaskRetried f -> TaskEventApplier.retry(this, f);
      case RunEvent.WaitStarted f -> withTaskState(f.id(), new TaskState.Waiting(f.until()));
      case RunEvent.ListenStarted f -> ListenEventApplier.begin(this, f);
      case RunEvent.EventReceived f -> ListenEventApplier.received(this, f);
      case RunEvent.EventProcessed f -> ListenEventApplier.processed(this, f);
      case RunEvent.EventEmitted f -> withTaskState(f.id(), new TaskState.Emitting(f.event()));
      case RunEvent.ToolRequested f ->
          add(
              newToolCall(
                  f.id(),
                  f.parent(),
                  f.task(),
                  at,
                  new TaskExecution.ToolCallOrigin(
                      f.session(), f.callId(), f.tool(), f.arguments()),
                  new TaskState.Fresh()));
      case RunEvent.CallJudged _ -> this;
      case RunEvent.ToolRefused f ->
          add(
              newToolCall(
                  f.id(),
                  f.parent(),
                  f.task(),
                  at,
                  new TaskExecution.ToolCallOrigin(
                      f.session(), f.callId(), f.tool(), f.arguments()),
                  new TaskState.Returned(CallEventApplier.refusal(f.why(), f.task(), f.rule()))));
      case RunEvent.CallDispatched f -> CallEventApplier.dispatched(this, f);
      case RunEvent.CallHeld f -> CallEventApplier.held(this, f);
      case RunEvent.CallUnknown f -> CallEventApplier.unknown(this, f);
      case RunEvent.CallProbed f -> CallEventApplier.probed(this, f);
      case RunEvent.CallSettled f ->
          JobEventApplier.resetIdleTimer(CallEventApplier.settled(this, f), at);
      case RunEvent.JobAsked f -> JobEventApplier.asked(this, f, at);
      case RunEvent.JobRecalled f -> JobEventApplier.recalled(this, f, at);
      case RunEvent.CallResolved f -> CallEventApplier.resolved(this, f.id());
      case RunEvent.CallGuarded _ -> this;
      case RunEvent.ApprovalRequested f ->
          withTaskState(f.id(), new TaskState.Approving(CallEventApplier.requestedApproval(f, at)));
      case RunEvent.ApprovalEscalated f ->
          CallEventApplier.updateApproval(
              this, f.id(), approval -> ApprovalEventApplier.escalated(approval, f));
      case RunEvent.ApprovalDecided f ->
          CallEventApplier.updateApproval(
              this, f.id(), approval -> ApprovalEventApplier.voted(approval, f));
      case RunEvent.ApprovalExpired f ->
          CallEventApplier.updateApproval(
              this, f.id(), approval -> ApprovalEventApplier.withStatus(approval, "expired"));
      case RunEvent.ApprovalClaimed f ->
          CallEventApplier.updateApproval(
              this, f.id(), approval -> ApprovalEventApplier.claimed(approval, f));
      case RunEvent.ApprovalReleased f ->
          CallEventApplier.updateApproval(this, f.id(), ApprovalEventApplier::released);
      case RunEvent.ApprovalDelegated f ->
          CallEventApplier.updateApproval(
              this, f.id(), approval -> ApprovalEventApplier.delegated(approval, f));
      case RunEvent.GrantUsed _ -> this;
      case RunEvent.ItemStarted f -> MapEventApplier.start(this, f, at);
      case RunEvent.ItemCompleted f -> MapEventApplier.complete(this, f);
      case RunEvent.ItemFaulted f -> MapEventApplier.fail(this, f);
      case RunEvent.RunLabelled f -> with(startInfo().withLabels(f.labels(), f.removed()));
      case RunEvent.RunCompensating f -> SagaEventApplier.begin(this, f);
      case RunEvent.CompensationStarted f -> SagaEventApplier.start(this, f, at);
      case RunEvent.CompensationCompleted f -> SagaEventApplier.complete(this, f.id());
      case RunEvent.CompensationFaulted f -> SagaEventApplier.fail(this, f);
      case RunEvent.RunMigrated f -> with(startInfo().migrated(f.workflow(), f.digest()));
      case RunEvent.RunForked f -> RunForkEventApplier.fork(this, f, at);
      case RunEvent.ChildPinned f -> ChildRunEventApplier.pinned(this, f);
      case RunEvent.ChildReleased f -> withoutOne(f.id());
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
        HashTreePMap.empty(),
        SagaState.EMPTY);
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
        HashTreePMap.empty(),
        SagaState.EMPTY);
  }

  // The run as a whole

  RunState withPhase(RunPhase next) {
    return new RunState(next, begun, context, live, nextSeq, usage, tools, saga, census);
  }

  /** Ends the run. Only child runs that still have to be cancelled remain. */
  private RunState ended(RunPhase end) {
    RunState empty =
        new RunState(
            end,
            begun,
            context,
            HashTreePMap.empty(),
            nextSeq,
            usage,
            tools,
            saga,
            ExecutionIndex.EMPTY);
    for (TaskExecution leaving : ChildRunEventApplier.leaving(live)) {
      empty = empty.put(leaving);
    }
    return empty;
  }

  /** Returns a copy with these executions and a rebuilt index. */
  RunState withExecutions(PMap<Long, TaskExecution> next) {
    return new RunState(phase, begun, context, next, nextSeq, usage, tools, saga);
  }

  RunState with(JsonNode nextContext) {
    return new RunState(phase, begun, nextContext, live, nextSeq, usage, tools, saga, census);
  }

  RunState withTool(ToolDefinition tool) {
    return new RunState(
        phase, begun, context, live, nextSeq, usage, tools.plus(tool.name(), tool), saga, census);
  }

  RunState with(RunStartInfo next) {
    return new RunState(
        phase, Optional.of(next), context, live, nextSeq, usage, tools, saga, census);
  }

  RunState with(SagaState next) {
    return new RunState(phase, begun, context, live, nextSeq, usage, tools, next, census);
  }

  public RunStartInfo startInfo() {
    return begun.orElseThrow(() -> new IllegalStateException("The run has not started."));
  }

  RunState plusUsage(Usage consumed) {
    return new RunState(
        phase, begun, context, live, nextSeq, usage.plus(consumed), tools, saga, census);
  }

  private RunState advanceSeq(int count) {
    return new RunState(phase, begun, context, live, nextSeq + count, usage, tools, saga, census);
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
    return new RunState(
        phase,
        begun,
        context,
        live.plus(execution.id(), execution),
        nextSeq,
        usage,
        tools,
        saga,
        census.updated(live.get(execution.id()), execution));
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
    return new RunState(
        phase,
        begun,
        context,
        live.minus(id),
        nextSeq,
        usage,
        tools,
        saga,
        census.updated(live.get(id), null));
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
}
