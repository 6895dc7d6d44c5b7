package io.signalbox.runtime.run.entity;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.run.state.CallEventApplier;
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
 * @param head the digest of the last row that the state includes
 * @param claimed whether the state may hold blob references, as in {@link RunEntity.PersistedRun}
 */
public record RunSnapshot(
    RunPhase phase,
    Optional<RunStartInfo> begun,
    JsonNode context,
    List<TaskExecution> live,
    long nextSeq,
    Usage usage,
    Optional<Map<String, ToolDefinition>> tools,
    String head,
    boolean claimed,
    Optional<SagaState> saga) {
  public RunSnapshot {
    live = List.copyOf(live);
    // Old snapshots do not have this field.
    tools = tools.map(Map::copyOf);
  }

  public static RunSnapshot of(RunEntity.PersistedRun persisted) {
    RunState state = persisted.state();
    return new RunSnapshot(
        state.phase(),
        state.begun(),
        state.context(),
        List.copyOf(new TreeMap<>(state.live()).values()),
        state.nextSeq(),
        state.usage(),
        Optional.of(state.tools()),
        persisted.head(),
        persisted.claimed(),
        Optional.of(state.saga()));
  }

  public RunEntity.PersistedRun toPersistedRun() {
    TreeMap<Long, TaskExecution> byId = new TreeMap<>();
    live.forEach(
        execution ->
            byId.put(
                execution.id(),
                execution.with(CallEventApplier.upgradeSnapshot(execution.work()))));
    return new RunEntity.PersistedRun(
        new RunState(
            phase,
            begun,
            context,
            HashTreePMap.from(byId),
            nextSeq,
            usage,
            HashTreePMap.from(tools.orElse(Map.of())),
            saga.orElse(SagaState.EMPTY)),
        head,
        claimed);
  }
}
