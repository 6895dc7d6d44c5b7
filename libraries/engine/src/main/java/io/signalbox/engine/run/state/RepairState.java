package io.signalbox.engine.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.ApprovalRenewal;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.CallSummary;
import io.signalbox.protocol.run.HoldReason;
import io.signalbox.protocol.run.RetryPlan;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What retries and migrations have left for the tasks that follow them. The root execution holds
 * it, and a run that was never repaired has none. All methods are pure.
 *
 * @param permitted the task executions that a person has allowed to write again
 * @param retriedAt the history number of the latest retry that an operator has caused; -1 if only
 *     the inherited calls of agents precede it, and 0 if there was none
 * @param standIns by the key of an earlier write, the executions that have gone on with it in place
 *     of a rejected repeat, and those that enclose them
 */
public record RepairState(
    List<Long> permitted,
    List<ApprovalRenewal> renewals,
    long retriedAt,
    Map<String, List<Long>> standIns) {
  /** The rule of the approval that lets a retried task write again. */
  public static final String REPEAT_RULE = HoldReason.REPAIR_RULE_PREFIX + "repeated-write";

  private static final RepairState EMPTY = new RepairState(List.of(), List.of(), 0, Map.of());

  public RepairState {
    // A snapshot of release 0.6 is read before it is ignored.
    standIns = Map.copyOf(Objects.requireNonNullElse(standIns, Map.of()));
  }

  public static RepairState of(RunState state) {
    TaskExecution root = state.live().get(RunState.ROOT);
    return root == null ? EMPTY : root.repair().orElse(EMPTY);
  }

  /** Returns whether an operator has retried the work since this call was made. */
  public boolean follows(CallRecord call) {
    return retriedAt != 0 && call.order() <= retriedAt;
  }

  /** Returns the keys of the earlier writes with which this execution has gone on. */
  public Stream<String> standInsOf(long id) {
    return standIns.entrySet().stream()
        .filter(it -> it.getValue().contains(id))
        .map(Map.Entry::getKey)
        .sorted();
  }

  /** Returns the data on which an approval or a listen task depends, in place of arguments. */
  public static JsonNode dataOf(RunState state, TaskExecution execution, String target) {
    ObjectNode data = Json.object().set("input", execution.input());
    ArrayNode items = data.putArray("items");
    for (TaskExecution at : state.lineage(execution).toList()) {
      if (at.work() instanceof TaskState.Loop loop) {
        items.add(itemOf(loop.items(), loop.index()));
      } else if (at.work() instanceof TaskState.Item item
          && state.get(at.parent()).work() instanceof TaskState.Mapping map) {
        items.add(itemOf(map.items(), item.index()));
      }
    }
    return target.equals(CallSummary.APPROVAL)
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
    return retriedAt(plan.context().map(state::with).orElse(state), retriedAt);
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

  static RunState retriedAt(RunState state, long seq) {
    return new RepairState(List.of(), of(state).renewals, seq, of(state).standIns).storeIn(state);
  }

  static RunState onMigrated(RunState state, List<ApprovalRenewal> renewals) {
    return new RepairState(of(state).permitted, renewals, of(state).retriedAt, of(state).standIns)
        .storeIn(state);
  }

  /** Lets a task begin again once a person has approved what a repair asked. */
  static RunState onDecided(RunState state, long id) {
    TaskExecution execution = state.get(id);
    if (!(execution.work() instanceof TaskState.Approving(ApprovalView approval))
        || !approval.status().equals("approved")
        || HoldReason.of(approval) != HoldReason.Review.REPAIR) {
      return state;
    }
    String rule = approval.termsOrDefault().rules().getFirst();
    RepairState repair = of(state);
    RunState fresh = state.withTaskState(id, new TaskState.Fresh());
    if (rule.equals(REPEAT_RULE)) {
      List<Long> permitted =
          Stream.concat(repair.permitted.stream().filter(state.live()::containsKey), Stream.of(id))
              .toList();
      return new RepairState(permitted, repair.renewals, repair.retriedAt, repair.standIns)
          .storeIn(AttemptHistory.giveUp(fresh, id));
    }
    return onMigrated(
        fresh,
        repair.renewals.stream()
            .map(it -> it.rule().equals(rule) ? it.without(execution.task()) : it)
            .filter(it -> !it.tasks().isEmpty())
            .toList());
  }

  /** Links a task to the write that stands in for its own, for as long as it can be compensated. */
  static RunState onStandIn(RunState state, TaskExecution execution, String key) {
    RepairState repair = of(state);
    Set<Long> compensable = new HashSet<>(state.live().keySet());
    state.saga().kept().forEach(it -> compensable.add(it.id()));
    Map<String, List<Long>> links = new HashMap<>(repair.standIns);
    links.merge(
        key,
        state.lineage(execution).map(TaskExecution::id).filter(it -> it != RunState.ROOT).toList(),
        (old, added) -> Stream.concat(old.stream(), added.stream()).distinct().toList());
    links.replaceAll((_, ids) -> ids.stream().filter(compensable::contains).toList());
    links.values().removeIf(List::isEmpty);
    return new RepairState(repair.permitted, repair.renewals, repair.retriedAt, links)
        .storeIn(state);
  }

  private RunState storeIn(RunState state) {
    TaskExecution root = state.live().get(RunState.ROOT);
    return root == null
        ? state
        : state.put(root.withRepair(Optional.of(this).filter(it -> !it.equals(EMPTY))));
  }
}
