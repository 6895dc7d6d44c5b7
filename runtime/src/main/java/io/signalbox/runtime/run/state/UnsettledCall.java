package io.signalbox.runtime.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * A call whose task was abandoned before its outcome was known, or a child run whose failure
 * faulted its parent. The enclosing task execution keeps it, so that the same call continues under
 * its key when the task runs again. All methods are pure.
 *
 * @param id the id of the task execution that made the call
 * @param result the result that arrived after the task was abandoned
 * @param continuable whether it is a child run that every retry continues
 */
public record UnsettledCall(
    long id, String task, TaskState.Calling call, Optional<JsonNode> result, boolean continuable) {

  // Retaining calls

  /** Moves the unsettled calls of abandoned executions to the parent of the first one. */
  static RunState retain(RunState before, List<TaskExecution> abandoned, RunState rest) {
    TaskExecution parent = rest.live().get(abandoned.getFirst().parent());
    if (parent == null) {
      return rest;
    }
    PMap<String, UnsettledCall> open = HashTreePMap.empty();
    for (TaskExecution execution : abandoned.reversed()) {
      open = open.plusAll(execution.unsettledCalls());
      // The crews that agents called are kept with their other calls.
      open =
          open.minusAll(
              execution.unsettledCalls().values().stream().map(it -> it.call().key()).toList());
      Optional<UnsettledCall> own = unsettledCallOf(before, execution);
      if (own.isPresent()) {
        open = open.plus(position(before, execution), own.get());
      }
    }
    return open.isEmpty()
        ? rest
        : rest.put(parent.withUnsettledCalls(parent.unsettledCalls().plusAll(open)));
  }

  private static Optional<UnsettledCall> unsettledCallOf(RunState state, TaskExecution execution) {
    Optional<TaskState.Calling> call =
        switch (execution.work()) {
          case TaskState.Calling work when !work.kind().durable() -> Optional.of(work);
          case TaskState.Held work -> Optional.of(CallEventApplier.asCalling(work));
          case TaskState.Approving work -> CallEventApplier.heldUnknownCall(state, work.approval());
          case TaskState.Calling _, TaskState.Fresh _, TaskState.Returned _, TaskState.Waiting _ ->
              Optional.empty();
          case TaskState.Sequence _, TaskState.Loop _, TaskState.Trying _, TaskState.Forking _ ->
              Optional.empty();
          case TaskState.Mapping _, TaskState.Item _, TaskState.Undoing _, TaskState.Undo _ ->
              Optional.empty();
          case TaskState.Listening _, TaskState.Consuming _, TaskState.Emitting _ ->
              Optional.empty();
          case TaskState.Extending _, TaskState.Leaving _ -> Optional.empty();
        };
    return call.filter(it -> execution.asked().isEmpty() && it.doubts() > 0)
        .filter(it -> it.onUnknownOutcome() != OnUnknownOutcome.FAIL)
        .filter(CallSideEffects::hasSideEffects)
        .map(
            it -> new UnsettledCall(execution.id(), execution.task(), it, Optional.empty(), false));
  }

  /** Retains a faulted child run, so that it can continue if its parent faults and is retried. */
  static RunState retainFailedChild(
      RunState state, TaskExecution execution, TaskState.Calling call, Outcome outcome) {
    TaskExecution parent = state.live().get(execution.parent());
    boolean faulted =
        outcome instanceof Outcome.Failed failed
            && failed.error().isPresent()
            && ChildRunEventApplier.awaitedChild(call).isPresent();
    if (!faulted || parent == null) {
      return state;
    }
    String key = execution.asked().isPresent() ? call.key() : position(state, execution);
    boolean isContinuable = outcome instanceof Outcome.Failed it && it.continuable();
    var unsettled =
        new UnsettledCall(execution.id(), execution.task(), call, Optional.empty(), isContinuable);
    return state.put(parent.withUnsettledCalls(parent.unsettledCalls().plus(key, unsettled)));
  }

  /**
   * Returns a task's position, which is its JSON pointer and the indexes of the enclosing
   * iterations and items.
   */
  private static String position(RunState state, TaskExecution execution) {
    StringBuilder position = new StringBuilder(execution.task());
    for (TaskExecution at = state.live().get(execution.parent());
        at != null;
        at = state.live().get(at.parent())) {
      if (at.work() instanceof TaskState.Loop loop) {
        position.append('#').append(loop.index());
      } else if (at.work() instanceof TaskState.Item item) {
        position.append('#').append(item.index());
      } else if (at.work() instanceof TaskState.Consuming consuming) {
        position.append('#').append(consuming.index());
      }
    }
    return position.toString();
  }

  // Finding calls

  /** Returns the unsettled call at this execution's position, if any. */
  public static Optional<UnsettledCall> find(RunState state, TaskExecution execution) {
    TaskExecution owner = findOwner(state, execution);
    return owner == null
        ? Optional.empty()
        : Optional.ofNullable(owner.unsettledCalls().get(position(state, execution)));
  }

  private static @Nullable TaskExecution findOwner(RunState state, TaskExecution execution) {
    if (execution.asked().isPresent()) {
      return null;
    }
    for (TaskExecution at = state.live().get(execution.parent());
        at != null;
        at = state.live().get(at.parent())) {
      if (!at.unsettledCalls().isEmpty()
          && at.unsettledCalls().containsKey(position(state, execution))) {
        return at;
      }
    }
    return null;
  }

  public static Optional<UnsettledCall> findByKey(RunState state, String key) {
    return state.live().values().stream()
        .flatMap(execution -> execution.unsettledCalls().values().stream())
        .filter(it -> it.call().key().equals(key))
        .findFirst()
        .or(() -> AgentCallHistory.findOpen(state, key));
  }

  /** Returns the crews that failed for the agent which requested this call and can continue. */
  public static Stream<UnsettledCall> failedCrews(RunState state, TaskExecution requested) {
    return state.get(requested.parent()).unsettledCalls().values().stream()
        .filter(UnsettledCall::continuable);
  }

  /** Returns whether the run holds a failed child that every retry continues. */
  public static boolean hasContinuableChild(RunState state) {
    return state.live().values().stream()
        .flatMap(it -> it.unsettledCalls().values().stream())
        .anyMatch(UnsettledCall::continuable);
  }

  // Updating calls

  /**
   * Removes the entry once the task has reached the same point again. If it resumes the same call,
   * the deadlines of the enclosing tasks up to the retried one are lifted, so that the call has the
   * time it needs.
   */
  static RunState remove(RunState state, long id, Optional<String> key) {
    TaskExecution execution = state.live().get(id);
    if (execution != null && execution.asked().isPresent() && key.isPresent()) {
      TaskExecution agent = state.get(execution.parent());
      RunState next =
          agent.unsettled().isEmpty()
              ? state
              : state.put(agent.withUnsettledCalls(agent.unsettledCalls().minus(key.get())));
      return AgentCallHistory.onResumed(next, execution, key.get());
    }
    TaskExecution owner = execution == null ? null : findOwner(state, execution);
    if (execution == null || owner == null) {
      return state;
    }
    String position = position(state, execution);
    boolean sameCall =
        key.equals(
            Optional.ofNullable(owner.unsettledCalls().get(position)).map(it -> it.call().key()));
    RunState next = state.put(owner.withUnsettledCalls(owner.unsettledCalls().minus(position)));
    // A child that a try continues gets the time of an ordinary attempt.
    boolean continuedChild =
        owner.work() instanceof TaskState.Trying
            && Optional.ofNullable(owner.unsettledCalls().get(position))
                .filter(UnsettledCall::continuable)
                .isPresent();
    if (!sameCall || continuedChild) {
      return next;
    }
    for (TaskExecution at = execution; at.id() != owner.id(); at = next.get(at.parent())) {
      next = next.put(next.get(at.id()).relocated(at.parent(), Optional.empty(), at.work()));
    }
    TaskExecution parent = next.get(owner.id());
    return parent.work() instanceof TaskState.Trying work
        ? next.put(parent.with(work.withTimes(work.since(), Optional.empty())))
        : next;
  }

  /** Applies a late outcome of a call whose task was abandoned. */
  static RunState settled(RunState state, RunEvent.CallSettled settled) {
    return updateAll(
        state,
        it ->
            !it.call().key().equals(settled.key())
                || settled.outcome() instanceof Outcome.Succeeded,
        it ->
            it.call().key().equals(settled.key())
                    && settled.outcome() instanceof Outcome.Succeeded ok
                ? new UnsettledCall(it.id(), it.task(), it.call(), Optional.of(ok.result()), false)
                : it);
  }

  /**
   * A person who retries a run is assumed to have checked, so calls that would need a resolution
   * are sent again. Nobody can have checked a call that is still in flight. Before format level 9,
   * it was sent again too.
   */
  static RunState onRunRetried(RunState state, RunEvent.RunRetried event) {
    Set<String> inFlight = event.plan().isPresent() ? AbandonedCalls.inFlight(state) : Set.of();
    Predicate<TaskState.Calling> asks =
        it -> it.onUnknownOutcome() == OnUnknownOutcome.ASK && !inFlight.contains(it.key());
    UnaryOperator<UnsettledCall> reset =
        it ->
            new UnsettledCall(
                it.id, it.task, it.call.withUnknownAttempts(0), it.result, it.continuable);
    return updateAll(state, _ -> true, it -> asks.test(it.call) ? reset.apply(it) : it);
  }

  /**
   * Forgets the child runs of a try whose body restarts, except those that hold the work of agents.
   */
  static TaskExecution onTryRestarted(TaskExecution trying) {
    return trying.withUnsettledCalls(
        filterAndMap(
            trying.unsettledCalls(),
            it -> it.call().kind() != CallKind.WORKFLOW || it.continuable(),
            UnaryOperator.identity()));
  }

  private static RunState updateAll(
      RunState state, Predicate<UnsettledCall> keep, UnaryOperator<UnsettledCall> change) {
    RunState next = state;
    for (TaskExecution execution : state.live().values()) {
      if (!execution.unsettledCalls().isEmpty()) {
        next =
            next.put(
                execution.withUnsettledCalls(
                    filterAndMap(execution.unsettledCalls(), keep, change)));
      }
    }
    return next;
  }

  private static PMap<String, UnsettledCall> filterAndMap(
      PMap<String, UnsettledCall> open,
      Predicate<UnsettledCall> keep,
      UnaryOperator<UnsettledCall> change) {
    PMap<String, UnsettledCall> next = open;
    for (Map.Entry<String, UnsettledCall> it : new ArrayList<>(open.entrySet())) {
      next =
          keep.test(it.getValue())
              ? next.plus(it.getKey(), change.apply(it.getValue()))
              : next.minus(it.getKey());
    }
    return next;
  }
}
