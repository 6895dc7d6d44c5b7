package io.signalbox.engine.run.state;

import io.signalbox.engine.run.state.TaskState.Stage;
import io.signalbox.protocol.definition.CallKind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.TreePSet;

/**
 * An index over a run's live task executions. It is updated incrementally so that no decision has
 * to scan them all, and a fork of n branches costs O(n log n) instead of O(n^2). It is never
 * stored, and {@link #of} always returns an equal index for the same executions.
 *
 * @param dueTimes the times at which executions must be woken, earliest first
 * @param runnable the executions that can continue without external input, oldest first
 * @param blockedToolCalls for each agent call, the number of its tool calls that wait for a person
 * @param busy the number of active executions, excluding agent calls
 * @param agents the number of agent calls in progress
 * @param externalWaits the number of executions that wait for something other than time or an
 *     answer
 * @param children the number of child runs that are awaited or still have to be cancelled
 * @param abandoned the executions of abandoned calls
 */
public record ExecutionIndex(
    TreePSet<Due> dueTimes,
    TreePSet<Long> runnable,
    PMap<Long, Integer> blockedToolCalls,
    int busy,
    int agents,
    int externalWaits,
    int children,
    TreePSet<Long> abandoned) {
  static final ExecutionIndex EMPTY =
      new ExecutionIndex(
          TreePSet.<Due>empty(Comparator.naturalOrder()),
          TreePSet.<Long>empty(Comparator.naturalOrder()),
          HashTreePMap.empty(),
          0,
          0,
          0,
          0,
          TreePSet.<Long>empty(Comparator.naturalOrder()));

  /** A time that one task execution waits for. */
  record Due(Instant at, long id) implements Comparable<Due> {
    @Override
    public int compareTo(Due other) {
      int time = at.compareTo(other.at);
      return time == 0 ? Long.compare(id, other.id) : time;
    }
  }

  public static ExecutionIndex of(Map<Long, TaskExecution> live) {
    ExecutionIndex index = EMPTY;
    for (TaskExecution execution : live.values()) {
      index = index.updated(null, execution);
    }
    return index;
  }

  boolean hasActiveWork() {
    return busy > 0 || agents > blockedToolCalls.size();
  }

  /**
   * Returns whether at most one answer and no events are awaited, so that no other input is on its
   * way.
   */
  public boolean awaitsAtMostOneAnswer() {
    return externalWaits == 0 && busy + agents + children <= 1;
  }

  public Optional<Instant> nextDueTime() {
    return dueTimes.isEmpty() ? Optional.empty() : Optional.of(dueTimes.first().at());
  }

  /** Returns the executions that are due, oldest first. */
  public List<Long> dueExecutions(Instant now) {
    List<Long> ids = new ArrayList<>();
    for (Due due : dueTimes) {
      if (due.at().isAfter(now)) {
        break;
      }
      ids.add(due.id());
    }
    return ids.stream().distinct().sorted().toList();
  }

  /**
   * Returns the index after one execution was changed, added ({@code before} is null) or removed
   * ({@code after} is null).
   */
  ExecutionIndex updated(@Nullable TaskExecution before, @Nullable TaskExecution after) {
    ExecutionIndex without = before == null ? this : this.plus(before, -1);
    return after == null ? without : without.plus(after, 1);
  }

  private ExecutionIndex plus(TaskExecution execution, int sign) {
    long id = execution.id();
    TreePSet<Due> nextDueTimes = dueTimes;
    for (Optional<Instant> at : List.of(execution.deadline(), DueTimes.dueTime(execution.work()))) {
      nextDueTimes = at.isEmpty() ? nextDueTimes : plus(nextDueTimes, new Due(at.get(), id), sign);
    }
    PMap<Long, Integer> nextBlocked = blockedToolCalls;
    if (execution.asked().isPresent() && isBlocked(execution.work())) {
      int held = blockedToolCalls.getOrDefault(execution.parent(), 0) + sign;
      nextBlocked =
          held == 0
              ? blockedToolCalls.minus(execution.parent())
              : blockedToolCalls.plus(execution.parent(), held);
    }
    return new ExecutionIndex(
        nextDueTimes,
        isRunnable(execution) ? plus(runnable, id, sign) : runnable,
        nextBlocked,
        busy + (busy(execution) ? sign : 0),
        agents + (isAgentCall(execution.work()) ? sign : 0),
        externalWaits + (waitsExternally(execution.work()) ? sign : 0),
        children + (ChildRunEventApplier.involvesChildRun(execution.work()) ? sign : 0),
        execution.work() instanceof TaskState.Abandoned ? plus(abandoned, id, sign) : abandoned);
  }

  private static <T> TreePSet<T> plus(TreePSet<T> set, T item, int sign) {
    return sign > 0 ? set.plus(item) : set.minus(item);
  }

  /** Returns whether the interpreter can advance the execution without external input. */
  private static boolean isRunnable(TaskExecution execution) {
    return switch (execution.work()) {
      case TaskState.Sequence _, TaskState.Loop _, TaskState.Extending _ ->
          execution.children().isEmpty();
      case TaskState.Trying work -> execution.children().isEmpty() && work.backoff().isEmpty();
      case TaskState.Forking _, TaskState.Mapping _ -> true;
      case TaskState.Item _, TaskState.Undoing _, TaskState.Undo _ ->
          execution.children().isEmpty();
      case TaskState.Fresh _, TaskState.Returned _ -> execution.asked().isEmpty();
      case TaskState.Held _ -> true;
      case TaskState.Approving work -> !work.approval().status().equals("open");
      case TaskState.Consuming work ->
          execution.children().isEmpty() && !ListenEventApplier.isIdle(work);
      case TaskState.Waiting _, TaskState.Listening _, TaskState.Emitting _, TaskState.Calling _ ->
          false;
      case TaskState.Leaving _ -> false;
    };
  }

  private static boolean busy(TaskExecution execution) {
    return switch (execution.work()) {
      case TaskState.Fresh _, TaskState.Emitting _ -> true;
      case TaskState.Calling work when work.kind() == CallKind.WORKFLOW ->
          ChildRunEventApplier.awaitedChild(work).isEmpty();
      case TaskState.Calling work -> !work.kind().durable() && work.stage() != Stage.ASKING;
      case TaskState.Sequence _, TaskState.Loop _, TaskState.Extending _, TaskState.Forking _ ->
          execution.children().isEmpty();
      case TaskState.Trying work -> execution.children().isEmpty() && work.backoff().isEmpty();
      case TaskState.Mapping _, TaskState.Item _, TaskState.Undoing _, TaskState.Undo _ ->
          execution.children().isEmpty();
      case TaskState.Returned _ -> execution.asked().isEmpty();
      // The run keeps checking for the end of a freeze for as long as it lasts.
      case TaskState.Held work -> work.until().isEmpty();
      case TaskState.Consuming work ->
          execution.children().isEmpty() && !ListenEventApplier.isIdle(work);
      // A full batch can end between a decision and its consequence.
      case TaskState.Approving _ -> isRunnable(execution);
      case TaskState.Waiting _, TaskState.Listening _, TaskState.Leaving _ -> false;
    };
  }

  /** An agent that waits for a held tool call is not busy. The tool call is counted separately. */
  private static boolean isAgentCall(TaskState work) {
    return work instanceof TaskState.Calling calling && calling.kind() == CallKind.AGENT;
  }

  private static boolean isBlocked(TaskState work) {
    return work instanceof TaskState.Approving
        || (work instanceof TaskState.Held held && held.until().isPresent())
        || (work instanceof TaskState.Calling calling && calling.stage() == Stage.ASKING);
  }

  private static boolean waitsExternally(TaskState work) {
    return work instanceof TaskState.Listening
        || work instanceof TaskState.Held
        || (work instanceof TaskState.Consuming consuming && ListenEventApplier.isIdle(consuming))
        || isBlocked(work);
  }
}
