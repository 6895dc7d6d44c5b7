package io.signalbox.runtime.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.approval.ApprovalTerms;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.ApprovalRenewal;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.KeptCall;
import io.signalbox.protocol.run.RetryPlan;
import io.signalbox.protocol.run.RunEvent;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * What retries and migrations have left for the tasks that follow them. The root execution holds
 * it, and a run that was never repaired has none. All methods are pure.
 *
 * @param calls the kept calls that no task has taken over yet, by scope and then by path
 * @param permitted the task executions that a person has allowed to write again
 * @param retriedAt the history number of the latest retry that an operator has caused, or 0
 */
public record RepairState(
    Map<String, Map<String, List<KeptCall>>> calls,
    List<Long> permitted,
    List<ApprovalRenewal> renewals,
    long retriedAt) {
  /** The rule of each approval that a repair requests begins with this. */
  public static final String RULE_PREFIX = "repair:";

  /** The rule of the approval that lets a retried task write again. */
  public static final String REPEAT_RULE = RULE_PREFIX + "repeated-write";

  private static final RepairState EMPTY = new RepairState(Map.of(), List.of(), List.of(), 0);

  public static RepairState of(RunState state) {
    TaskExecution root = state.live().get(RunState.ROOT);
    return root == null ? EMPTY : root.repair().orElse(EMPTY);
  }

  /** Returns the rule of an approval that a repair has requested. */
  public static Optional<String> ruleOf(Optional<ApprovalTerms> terms) {
    return terms.stream()
        .flatMap(it -> it.rules().stream())
        .filter(it -> it.startsWith(RULE_PREFIX))
        .findFirst();
  }

  /** Returns the kept calls that the task at this path has made, oldest first. */
  public Stream<KeptCall> at(String path) {
    return scopesAround(path).flatMap(it -> it.getOrDefault(path, List.of()).stream());
  }

  /** Returns the kept calls of all restarted work that encloses this path. */
  public Stream<KeptCall> around(String path) {
    return scopesAround(path).flatMap(it -> it.values().stream()).flatMap(List::stream);
  }

  public Stream<KeptCall> all() {
    return calls.values().stream().flatMap(it -> it.values().stream()).flatMap(List::stream);
  }

  /** Returns the kept call with this key, which is usually at this path. */
  public Optional<KeptCall> find(String path, String key) {
    return at(path)
        .filter(it -> it.key().equals(key))
        .findFirst()
        .or(() -> around(path).filter(it -> it.key().equals(key)).findFirst());
  }

  private Stream<Map<String, List<KeptCall>>> scopesAround(String path) {
    return calls.entrySet().stream()
        .filter(it -> path.startsWith(it.getKey()))
        .map(Map.Entry::getValue);
  }

  /** Returns the data on which an approval or a listen task depends, in place of arguments. */
  public static JsonNode dataOf(RunState state, TaskExecution execution, String target) {
    ObjectNode data = Json.object().set("input", execution.input());
    ArrayNode items = data.putArray("items");
    for (TaskExecution at : AgentCallHistory.lineage(state, execution).toList()) {
      if (at.work() instanceof TaskState.Loop loop) {
        items.add(itemOf(loop.items(), loop.index()));
      } else if (at.work() instanceof TaskState.Item item
          && state.get(at.parent()).work() instanceof TaskState.Mapping map) {
        items.add(itemOf(map.items(), item.index()));
      }
    }
    return target.equals(KeptCall.APPROVAL)
        ? data.set("context", state.context())
        : data.set(ReceivedEvents.KEPT_FIELD, ReceivedEvents.of(state).takenBy(execution.id()));
  }

  /** The items of a list that is stored as a blob equal no other, so their tasks ask again. */
  private static JsonNode itemOf(JsonNode items, int index) {
    return items.has(index) ? items.get(index) : TextNode.valueOf("(not loaded)");
  }

  // Applying events

  static RunState onRetried(RunState before, RetryPlan plan, String by) {
    RunState state = plan.rewind().map(it -> rewind(before, it)).orElse(before);
    long retriedAt = by.startsWith("run:") ? of(state).retriedAt : state.nextSeq();
    return keep(plan.context().map(state::with).orElse(state), plan.calls(), retriedAt);
  }

  private static RunState rewind(RunState state, RetryPlan.Rewind to) {
    TaskExecution list = state.get(to.id());
    StepCursor cursor = StepCursor.start(to.steps(), to.input()).at(to.task());
    return state.withTaskState(
        to.id(),
        list.work() instanceof TaskState.Trying it && to.steps().equals(list.task() + "/try")
            ? it.attempting(cursor, Optional.empty())
            : list.work().withCursor(cursor));
  }

  /** Replaces the kept calls. */
  static RunState keep(RunState state, List<KeptCall> kept, long retriedAt) {
    Map<String, Map<String, List<KeptCall>>> calls =
        kept.stream()
            .collect(Collectors.groupingBy(KeptCall::scope, Collectors.groupingBy(KeptCall::path)));
    return new RepairState(calls, List.of(), of(state).renewals, retriedAt).storeIn(state);
  }

  static RunState onSettled(RunState state, RunEvent.CallSettled event) {
    return event.settledBy().equals(KeptCall.SETTLED_BY)
        ? onTakenOver(state, event.id(), event.key())
        : state;
  }

  /** A child is continued under its key, or replaced by a call that names it. */
  static RunState onDispatched(RunState state, RunEvent.CallDispatched event) {
    if (event.kind() != CallKind.WORKFLOW) {
      return state;
    }
    RunState continued = onTakenOver(state, event.id(), event.key());
    return ChildRunCall.takenOverCall(event.arguments())
        .map(it -> onTakenOver(continued, event.id(), it))
        .orElse(continued);
  }

  /** Forgets a kept call that this task execution has taken over. Each call serves one task. */
  private static RunState onTakenOver(RunState state, long id, String key) {
    RepairState repair = of(state);
    if (repair.calls.isEmpty()) {
      return state;
    }
    String path = AgentCallHistory.path(state, state.get(id));
    return repair.find(path, key).map(it -> repair.without(it).storeIn(state)).orElse(state);
  }

  private RepairState without(KeptCall call) {
    PMap<String, List<KeptCall>> paths = persistent(calls.getOrDefault(call.scope(), Map.of()));
    List<KeptCall> rest =
        paths.getOrDefault(call.path(), List.of()).stream()
            .filter(it -> !it.key().equals(call.key()))
            .toList();
    paths = rest.isEmpty() ? paths.minus(call.path()) : paths.plus(call.path(), rest);
    var updated =
        paths.isEmpty()
            ? persistent(calls).minus(call.scope())
            : persistent(calls).plus(call.scope(), paths);
    return new RepairState(updated, permitted, renewals, retriedAt);
  }

  /** Forgets the calls within a task that completes, because a jump back to it means new work. */
  static RunState onCompleted(RunState state, long id) {
    RepairState repair = of(state);
    if (repair.calls.isEmpty()) {
      return state;
    }
    String path = AgentCallHistory.path(state, state.get(id));
    var paths = repair.calls.keySet().stream().filter(it -> it.startsWith(path)).toList();
    var remaining = persistent(repair.calls).minusAll(paths);
    var stillPermitted = repair.permitted.stream().filter(it -> it != id).toList();
    return new RepairState(remaining, stillPermitted, repair.renewals, repair.retriedAt)
        .storeIn(state);
  }

  static RunState onMigrated(RunState state, List<ApprovalRenewal> renewals) {
    return new RepairState(of(state).calls, of(state).permitted, renewals, of(state).retriedAt)
        .storeIn(state);
  }

  /** Lets a task begin again once a person has approved what a repair asked. */
  static RunState onDecided(RunState state, long id) {
    TaskExecution execution = state.get(id);
    Optional<String> rule =
        execution.work() instanceof TaskState.Approving(ApprovalView it)
                && it.status().equals("approved")
            ? ruleOf(it.terms())
            : Optional.empty();
    if (rule.isEmpty()) {
      return state;
    }
    RepairState repair = of(state);
    RunState fresh = state.withTaskState(id, new TaskState.Fresh());
    if (rule.get().equals(REPEAT_RULE)) {
      List<Long> permitted = Stream.concat(repair.permitted.stream(), Stream.of(id)).toList();
      return new RepairState(repair.calls, permitted, repair.renewals, repair.retriedAt)
          .storeIn(UnsettledCall.remove(fresh, id, Optional.empty()));
    }
    return onMigrated(
        fresh,
        repair.renewals.stream()
            .map(it -> it.rule().equals(rule.get()) ? it.without(execution.task()) : it)
            .filter(it -> !it.tasks().isEmpty())
            .toList());
  }

  private RunState storeIn(RunState state) {
    TaskExecution root = state.live().get(RunState.ROOT);
    return root == null
        ? state
        : state.put(root.withRepair(Optional.of(this).filter(it -> !it.equals(EMPTY))));
  }

  private static <V> PMap<String, V> persistent(Map<String, V> map) {
    return map instanceof PMap<String, V> it ? it : HashTreePMap.from(map);
  }
}
