package io.signalbox.runtime.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.RunEvent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * Keeps the calls of agent tasks for as long as those tasks can be retried. The root execution
 * holds them by the path of their task, which is the same in every attempt and differs between the
 * iterations of a loop. All methods are pure.
 */
public final class AgentCallHistory {
  /** Beyond this number of tasks, the calls of further completed tasks are not kept. */
  private static final int MAX_TASKS = 500;

  /**
   * The limit for all attempts of one task. The oldest calls without an effect are dropped first.
   */
  private static final int MAX_CALLS = 2_000;

  private AgentCallHistory() {}

  /** Returns the calls of earlier attempts of the task that this execution belongs to. */
  public static List<RetainedAgentCall> of(RunState state, TaskExecution execution) {
    return isEmpty(state)
        ? List.of()
        : all(state).getOrDefault(path(state, execution), List.of()).stream()
            .filter(RetainedAgentCall::retried)
            .toList();
  }

  public static boolean isEmpty(RunState state) {
    return all(state).isEmpty();
  }

  /** Returns the call with this key if it can still continue. */
  static Optional<UnsettledCall> findOpen(RunState state, String key) {
    for (List<RetainedAgentCall> calls : all(state).values()) {
      for (RetainedAgentCall it : calls) {
        if (it.hasOpenKey(key)) {
          return Optional.of(
              new UnsettledCall(
                  it.id(), it.task(), it.open().orElseThrow(), Optional.empty(), false));
        }
      }
    }
    return Optional.empty();
  }

  /** Keeps the agents' calls among these removed executions. A job keeps its own history. */
  static RunState retain(RunState before, List<TaskExecution> removed, RunState rest) {
    RunState next = rest;
    for (TaskExecution execution : removed) {
      if (execution.asked().isPresent() && !isInJob(before, execution)) {
        next = add(next, path(before, execution), RetainedAgentCall.of(before, execution));
      }
    }
    return next;
  }

  static RunState add(RunState state, String path, RetainedAgentCall call) {
    List<RetainedAgentCall> calls = new ArrayList<>(all(state).getOrDefault(path, List.of()));
    calls.add(call);
    return putLimited(state, path, calls);
  }

  /** Returns the calls of this execution's task, including those of the current attempt. */
  static List<RetainedAgentCall> ofAllAttempts(RunState state, TaskExecution execution) {
    return all(state).getOrDefault(path(state, execution), List.of());
  }

  /** Replaces the calls of this execution's task. */
  static RunState replace(RunState state, TaskExecution execution, List<RetainedAgentCall> calls) {
    return putLimited(state, path(state, execution), new ArrayList<>(calls));
  }

  private static RunState putLimited(RunState state, String path, List<RetainedAgentCall> calls) {
    calls.sort(Comparator.comparingLong(RetainedAgentCall::id));
    if (calls.size() > MAX_CALLS) {
      var harmless = calls.stream().filter(it -> !it.mayHaveTakenEffect()).findFirst();
      calls.remove(harmless.orElse(calls.getFirst()));
    }
    return put(state, path, calls);
  }

  /**
   * Forgets the calls of a task that has ended for good. Calls with an effect stay while an
   * enclosing try or a parent run may still retry it.
   */
  static RunState onTaskEnded(RunState state, long id) {
    if (isEmpty(state)) {
      return state;
    }
    TaskExecution execution = state.get(id);
    boolean keep =
        all(state).size() <= MAX_TASKS
            && (state.startInfo().parent().isPresent()
                || lineage(state, execution)
                    .skip(1)
                    .anyMatch(it -> it.work() instanceof TaskState.Trying));
    return update(
        state,
        path(state, execution),
        it -> Optional.of(it).filter(_ -> keep && it.mayHaveTakenEffect()));
  }

  /** Makes the calls within this execution available to the attempt that follows. */
  static RunState onRetried(RunState state, long id) {
    return isEmpty(state)
        ? state
        : update(state, path(state, state.get(id)), it -> Optional.of(it.asRetried()));
  }

  /**
   * A fork with another input starts a new task. Every other fork continues like a retry, but
   * replaces no child run, because its source may still wait for that child.
   */
  static RunState onForked(RunState state, RunEvent.RunForked event) {
    return event.value().isPresent()
        ? update(state, "", _ -> Optional.empty())
        : onRetried(
            update(state, "", it -> Optional.of(it).filter(_ -> !ReplacedChildRuns.isChild(it))),
            RunState.ROOT);
  }

  /** Forgets an open call that a new execution has taken over under its key. */
  static RunState onResumed(RunState state, TaskExecution execution, String key) {
    return takeOver(state, execution, it -> it.hasOpenKey(key));
  }

  /**
   * Applies the late outcome of an open call, or forgets a call whose outcome a new execution has
   * taken over. The event's key then ends with the id of the earlier execution.
   */
  static RunState onSettled(RunState state, RunEvent.CallSettled event) {
    if (isEmpty(state)) {
      return state;
    }
    TaskExecution execution = state.live().get(event.id());
    if (execution == null) {
      return update(
          state,
          "",
          it -> Optional.of(it.hasOpenKey(event.key()) ? it.settledWith(event.outcome()) : it));
    }
    return execution.asked().isPresent() && execution.work() instanceof TaskState.Fresh
        ? takeOver(state, execution, it -> event.key().endsWith("-" + it.id()))
        : state;
  }

  /** The new execution stands for the earlier call from now on, including an approver's edit. */
  private static RunState takeOver(
      RunState state, TaskExecution execution, Predicate<RetainedAgentCall> matches) {
    for (RetainedAgentCall earlier : of(state, execution)) {
      if (matches.test(earlier)) {
        JsonNode arguments = earlier.asked().edited().orElse(earlier.asked().arguments());
        RunState edited = state.put(state.get(execution.id()).withEditedArguments(arguments));
        String path = path(state, execution);
        return update(edited, path, it -> Optional.of(it).filter(_ -> it.id() != earlier.id()));
      }
    }
    return state;
  }

  private static RunState update(
      RunState state,
      String prefix,
      Function<RetainedAgentCall, Optional<RetainedAgentCall>> change) {
    RunState next = state;
    for (var entry : all(state).entrySet()) {
      if (entry.getKey().startsWith(prefix)) {
        var changed = entry.getValue().stream().flatMap(it -> change.apply(it).stream()).toList();
        next = put(next, entry.getKey(), changed);
      }
    }
    return next;
  }

  static Map<String, List<RetainedAgentCall>> all(RunState state) {
    TaskExecution root = state.live().get(RunState.ROOT);
    return root == null ? Map.of() : root.agentCalls().orElse(Map.of());
  }

  private static RunState put(RunState state, String path, List<RetainedAgentCall> calls) {
    TaskExecution root = state.live().get(RunState.ROOT);
    PMap<String, List<RetainedAgentCall>> tasks =
        all(state) instanceof PMap<String, List<RetainedAgentCall>> it
            ? it
            : HashTreePMap.from(all(state));
    return root == null
        ? state
        : state.put(
            root.withAgentCalls(
                calls.isEmpty() ? tasks.minus(path) : tasks.plus(path, List.copyOf(calls))));
  }

  private static boolean isInJob(RunState state, TaskExecution execution) {
    return lineage(state, execution)
        .anyMatch(
            it ->
                JobEventApplier.delivery(it).isPresent()
                    || (it.work() instanceof TaskState.Calling call
                        && call.kind() == CallKind.JOB));
  }

  /** Returns the execution and its ancestors, innermost first. */
  public static Stream<TaskExecution> lineage(RunState state, TaskExecution execution) {
    return Stream.iterate(execution, Objects::nonNull, it -> state.live().get(it.parent()));
  }

  /** Returns the path of the workflow's task. It begins with the path of each enclosing task. */
  public static String path(RunState state, TaskExecution execution) {
    StringBuilder path = new StringBuilder();
    String iteration = "";
    for (TaskExecution at :
        lineage(state, execution).filter(it -> it.asked().isEmpty()).toList().reversed()) {
      path.append(iteration).append(at.task());
      path.append(at.work() instanceof TaskState.Item item ? "#" + item.index() + "|" : "|");
      if (at.work() instanceof TaskState.Loop loop) {
        iteration = "#" + loop.index();
      } else {
        iteration = at.work() instanceof TaskState.Consuming it ? "#" + it.index() : "";
      }
    }
    return path.toString();
  }
}
