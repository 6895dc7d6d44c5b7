package io.signalbox.runtime.run.entity;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.cluster.FormatLevel;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.run.state.AbandonedCalls;
import io.signalbox.runtime.run.state.CallEventApplier;
import io.signalbox.runtime.run.state.ExecutionIndex;
import io.signalbox.runtime.run.state.RunPhase;
import io.signalbox.runtime.run.state.RunStartInfo;
import io.signalbox.runtime.run.state.RunState;
import io.signalbox.runtime.run.state.SagaState;
import io.signalbox.runtime.run.state.TaskExecution;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.pcollections.HashTreePMap;

/**
 * A run's state in the form that snapshots store.
 *
 * @param replayLive takes the place of {@code live} in a replay, so that an earlier version, which
 *     would continue the run for real, cannot read the snapshot
 * @param abandoned the executions of abandoned calls, which release 0.4 could not read in {@code
 *     live}
 * @param head the digest of the last row that the state includes
 * @param claimed whether the state may hold blob references, as in {@link RunEntity.PersistedRun}
 */
public record RunSnapshot(
    RunPhase phase,
    Optional<RunStartInfo> begun,
    JsonNode context,
    Optional<List<TaskExecution>> live,
    Optional<List<TaskExecution>> replayLive,
    long nextSeq,
    Usage usage,
    Optional<Map<String, ToolDefinition>> tools,
    String head,
    boolean claimed,
    Optional<SagaState> saga,
    Optional<Usage> failedUsage,
    Optional<List<TaskExecution>> abandoned) {
  public RunSnapshot {
    if (live.isPresent() == replayLive.isPresent()) {
      throw new IllegalArgumentException("A snapshot must have one list of task executions.");
    }
    live = live.map(List::copyOf);
    replayLive = replayLive.map(List::copyOf);
    // Old snapshots do not have this field.
    tools = tools.map(Map::copyOf);
  }

  public static RunSnapshot of(RunEntity.PersistedRun persisted) {
    RunState state = persisted.state();
    Optional<List<TaskExecution>> live =
        Optional.of(
            List.copyOf(new TreeMap<>(state.live().minusAll(state.index().abandoned())).values()));
    return new RunSnapshot(
        state.phase(),
        state.begun(),
        state.context(),
        live.filter(_ -> state.replay().isEmpty()),
        live.filter(_ -> state.replay().isPresent()),
        state.nextSeq(),
        state.usage(),
        Optional.of(state.tools()),
        persisted.head(),
        persisted.claimed(),
        Optional.of(state.saga()),
        Optional.of(state.failedUsage()).filter(it -> !it.equals(Usage.NONE)),
        Optional.of(AbandonedCalls.all(state).toList()).filter(it -> !it.isEmpty()));
  }

  /** Returns the format level that a snapshot needs. Release 0.6 would overlook earlier calls. */
  public static int formatOf(RunState state) {
    TaskExecution root = state.live().get(RunState.ROOT);
    return root != null && (root.history().isPresent() || root.repair().isPresent())
        ? 11
        : FormatLevel.PREVIOUS;
  }

  public RunEntity.PersistedRun toPersistedRun() {
    TreeMap<Long, TaskExecution> byId = new TreeMap<>();
    for (TaskExecution execution : live.or(() -> replayLive).orElseThrow()) {
      byId.put(execution.id(), execution.with(CallEventApplier.upgradeSnapshot(execution.work())));
    }
    abandoned.orElse(List.of()).forEach(it -> byId.put(it.id(), it));
    var executions = HashTreePMap.from(byId);
    return new RunEntity.PersistedRun(
        new RunState(
            phase,
            begun,
            context,
            executions,
            nextSeq,
            usage,
            failedUsage.orElse(Usage.NONE),
            HashTreePMap.from(tools.orElse(Map.of())),
            saga.orElse(SagaState.EMPTY),
            ExecutionIndex.of(executions)),
        head,
        claimed);
  }
}
