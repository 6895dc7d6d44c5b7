package io.signalbox.engine.run.effect;

import com.google.common.collect.Maps;
import io.signalbox.engine.run.interpreter.agent.ActionScopes;
import io.signalbox.engine.run.interpreter.decision.FreezeRules;
import io.signalbox.engine.run.job.CallTracing;
import io.signalbox.engine.run.state.AgentCall;
import io.signalbox.engine.run.state.ChildRunCall;
import io.signalbox.engine.run.state.ChildRunEventApplier;
import io.signalbox.engine.run.state.JobCallCaller;
import io.signalbox.engine.run.state.RepairState;
import io.signalbox.engine.run.state.ReplacedChildRuns;
import io.signalbox.engine.run.state.RestoreState;
import io.signalbox.engine.run.state.RunEffect;
import io.signalbox.engine.run.state.RunStartInfo;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.engine.run.state.RunWaits;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.agent.CrewAgent;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.ActionScope;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.ParentRun;
import io.signalbox.protocol.run.ReservedLabels;
import io.signalbox.protocol.run.RestoreDoubt;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.protocol.run.WorkflowError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Derives the effects of events that concern child and parent runs. All methods are pure. */
final class ChildRunEffects {
  /** The label that identifies a run's children. */
  static final String PARENT_LABEL = "parent";

  /** Returns the idempotent effect that a task still needs in order to run its child workflow. */
  static Stream<RunEffect> pending(
      RunId run, RunState state, TaskExecution execution, TaskState.Calling work) {
    ChildRunCall child = ChildRunCall.read(work.arguments());
    return child.run().isPresent()
        ? start(run, state, execution, work, false)
        : Stream.of(find(work.key(), child.workflow()));
  }

  /** Looks up the workflow of a new call, or retries the child that the call already has. */
  static Stream<RunEffect> dispatched(RunId run, RunEvent.CallDispatched call, RunState after) {
    ChildRunCall child = ChildRunCall.read(call.arguments());
    return child.run().isPresent()
        ? pinned(run, call.id(), after, true)
        : Stream.of(find(call.key(), child.workflow()));
  }

  private static RunEffect find(String key, WorkflowRef workflow) {
    return new RunEffect.FindChild(
        key, workflow.namespace(), workflow.name(), workflow.version(), Optional.empty());
  }

  /**
   * A child waits until the children that it replaces are cancelled. Until then, one of them that
   * seems never to have started may still start.
   */
  private static Stream<RunEffect> start(
      RunId run, RunState state, TaskExecution execution, TaskState.Calling work, boolean retry) {
    List<String> replaced = ReplacedChildRuns.of(state, execution, work.key());
    if (!replaced.isEmpty()
        && state.live().values().stream()
            .anyMatch(
                it ->
                    it.work() instanceof TaskState.CancellingChild earlier
                        && replaced.contains(earlier.run()))) {
      return Stream.of();
    }
    ChildRunCall child = ChildRunCall.read(work.arguments());
    RunStartInfo startInfo = state.startInfo();
    var caller = WaitNotices.findCaller(run, state, execution).filter(_ -> child.awaited());
    var scope = ActionScopes.of(run, state, execution);
    ParentRun parent =
        parent(run, startInfo, execution.task(), work.key(), child.awaited(), caller, scope);
    boolean continues = ChildRunCall.continuesChild(work);
    boolean isRepair =
        (retry || continues)
            ? RepairState.of(state).retriedAt() > 0
            : !ChildRunCall.repairedRuns(work.arguments()).isEmpty();
    var childId = new RunId(run.tenant(), child.run().orElse(""));
    StartRun order =
        new StartRun(
                child.workflow(),
                child.digest(),
                child.input(),
                labels(run, startInfo, execution, work),
                startInfo.startedBy(),
                false,
                Optional.of(parent),
                JobCallCaller.of(execution).or(startInfo::caller))
            .withParentSpan(Optional.of(CallTracing.parent(run, state, execution.id())))
            .replacing(replaced, isRepair, ReplacedChildRuns.followsRetry(state, execution))
            .inheriting(RestoreState.findDoubt(state, execution, work.key()));
    int attempt = continues ? work.attempt() : 0;
    return Stream.of(
        new RunEffect.StartChild(childId, work.key(), order, retry, attempt, startInfo.digest()));
  }

  private static Map<String, String> labels(
      RunId run, RunStartInfo startInfo, TaskExecution execution, TaskState.Calling work) {
    var labels = new HashMap<>(Map.of(PARENT_LABEL, run.id()));
    if (execution.asked().filter(it -> CrewAgent.isCrew(it.session().agent())).isPresent()) {
      labels.put(ReservedLabels.CREW_CHAT, "true");
    }
    // An edit of the topic ends its trust.
    if (work.arguments().at("/input/topic").equals(work.arguments().get(AgentCall.VOUCHED))) {
      labels.put(ReservedLabels.TRUSTED_TOPIC, "true");
    }
    if (RunWaits.isOneWay(execution)) {
      // Policies read a run's labels, so the receiver must not escape those of its sender.
      Maps.filterKeys(startInfo.labels(), it -> !ReservedLabels.contains(it))
          .forEach(labels::putIfAbsent);
      WorkflowRef own = startInfo.workflow();
      labels.put(
          ReservedLabels.BACKGROUND_MESSAGE,
          String.join("/", own.namespace(), own.name(), own.version()));
    }
    if (work.attempt() > 1) {
      labels.put(ReservedLabels.PARENT_ATTEMPT, String.valueOf(work.attempt()));
    }
    return Map.copyOf(labels);
  }

  /** Starts the child run once its version is pinned. */
  static Stream<RunEffect> pinned(RunId run, long id, RunState after, boolean retry) {
    TaskExecution execution = after.live().get(id);
    return execution != null && execution.work() instanceof TaskState.Calling work
        ? start(run, after, execution, work, retry)
        : Stream.of();
  }

  /** Starts the children that have waited for the cancellation of this one. */
  static Stream<RunEffect> released(RunId run, String child, RunState after) {
    return after.live().values().stream()
        .filter(
            it ->
                it.work() instanceof TaskState.Calling work
                    && ChildRunEventApplier.awaitedChild(work).isPresent()
                    && ReplacedChildRuns.of(after, it, work.key()).contains(child))
        .flatMap(it -> pinned(run, it.id(), after, false));
  }

  private static ParentRun parent(
      RunId run,
      RunStartInfo startInfo,
      String task,
      String key,
      boolean awaited,
      Optional<ParentRun.SessionCall> caller,
      Optional<ActionScope> conversation) {
    return new ParentRun(
        run.id(),
        task,
        key,
        awaited,
        startInfo.parent().map(ParentRun::depth).orElse(0) + 1,
        Optional.of(FreezeRules.namespaces(startInfo)),
        startInfo.parent().flatMap(ParentRun::root).or(() -> Optional.of(run.id())),
        caller,
        conversation,
        startInfo.safeguards().map(it -> it.forChildOf(startInfo)));
  }

  /** Cancels the child run that an abandoned task waited for. */
  static Optional<RunEffect> cancelAwaited(
      RunId run, RunState state, String task, TaskState.Calling work) {
    return ChildRunEventApplier.awaitedChild(work)
        .map(child -> cancel(run, state, task, ChildRunEventApplier.cancelling(work, child)));
  }

  static RunEffect cancel(RunId run, RunState state, String task, TaskState.CancellingChild child) {
    RunStartInfo startInfo = state.startInfo();
    var pinned = child.pinned();
    ParentRun parent =
        parent(run, startInfo, task, child.key(), true, Optional.empty(), Optional.empty());
    var order =
        new StartRun(
            pinned.workflow(),
            pinned.digest(),
            Json.object(),
            child.attempt().isEmpty()
                ? Map.of(PARENT_LABEL, run.id())
                : Map.of(
                    PARENT_LABEL,
                    run.id(),
                    ReservedLabels.PARENT_ATTEMPT,
                    String.valueOf(child.attempt().get())),
            startInfo.startedBy(),
            false,
            Optional.of(parent),
            startInfo.caller());
    Optional<RestoreDoubt> doubt =
        RestoreState.of(state)
            .filter(it -> it.compensations() != RestoreState.Compensations.NONE)
            .map(_ -> RestoreDoubt.OTHER_KEYS);
    var unstarted =
        Optional.of(state.replay().map(order::inReplay).orElse(order).inheriting(doubt));
    return new RunEffect.CancelChild(new RunId(run.tenant(), child.run()), child.key(), unstarted);
  }

  /** Reports the end of the run to a waiting parent. */
  static Stream<RunEffect> reportToParent(RunId run, RunState before, RunState after) {
    Optional<ParentRun> parent =
        after.begun().flatMap(RunStartInfo::parent).filter(ParentRun::awaited);
    var outcome = parent.flatMap(_ -> ChildRunEventApplier.outcome(RunViews.view(run, after)));
    if (outcome.isEmpty()) {
      return Stream.empty();
    }
    Outcome reported =
        outcome.get() instanceof Outcome.Failed failed && holdsAgentWork(failed, before, after)
            ? failed.asContinuable()
            : outcome.get();
    RunId to = new RunId(run.tenant(), parent.get().run());
    int attempt = after.startInfo().parentAttempt();
    return Stream.of(new RunEffect.ReportToParent(to, parent.get().key(), attempt, reported));
  }

  /**
   * Returns whether a call or a timeout faulted a run in which agents have worked. An error that
   * the workflow raised itself would only be raised again, so such a run is not continued.
   */
  private static boolean holdsAgentWork(Outcome.Failed failure, RunState before, RunState after) {
    Optional<String> task = failure.error().map(WorkflowError::instance);
    List<CallKind> failedCalls = new ArrayList<>();
    for (TaskExecution it : before.live().values()) {
      if (task.equals(Optional.of(it.task())) && it.work() instanceof TaskState.Calling call) {
        failedCalls.add(call.kind());
      }
    }
    boolean timedOut = task.isPresent() && failure.status() == 408;
    return failedCalls.contains(CallKind.AGENT)
        || ((timedOut || !failedCalls.isEmpty()) && ReplacedChildRuns.hasAgentWork(after));
  }
}
