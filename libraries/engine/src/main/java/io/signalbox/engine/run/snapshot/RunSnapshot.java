package io.signalbox.engine.run.snapshot;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.run.state.AbandonedCalls;
import io.signalbox.engine.run.state.ExecutionIndex;
import io.signalbox.engine.run.state.RunPhase;
import io.signalbox.engine.run.state.RunStartInfo;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.SagaState;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.pcollections.HashTreePMap;

/**
 * A run's state in the form that snapshots store.
 *
 * @param abandoned the executions of abandoned calls, which release 0.4 could not read in {@code
 *     live}
 * @param head the digest of the last row that the state includes
 * @param claimed whether the state may hold blob references
 * @param revision the edition of the state; absent up to release 0.6
 */
public record RunSnapshot(
    RunPhase phase,
    Optional<RunStartInfo> begun,
    JsonNode context,
    List<TaskExecution> live,
    long nextSeq,
    Usage usage,
    Map<String, ToolDefinition> tools,
    String head,
    boolean claimed,
    SagaState saga,
    Optional<Usage> failedUsage,
    Optional<List<TaskExecution>> abandoned,
    Optional<Integer> revision) {

  /** Raise it when the state gains a fact that earlier snapshots lack. */
  private static final Optional<Integer> REVISION = Optional.of(3);

  /** Returns whether the run must ignore this snapshot and replay its journal. */
  public boolean lacksFacts() {
    return !revision.equals(REVISION);
  }

  public static RunSnapshot of(RunState state, String head, boolean claimed) {
    return new RunSnapshot(
        state.phase(),
        state.begun(),
        state.context(),
        List.copyOf(new TreeMap<>(state.live().minusAll(state.index().abandoned())).values()),
        state.nextSeq(),
        state.usage(),
        state.tools(),
        head,
        claimed,
        state.saga(),
        Optional.of(state.failedUsage()).filter(it -> !it.equals(Usage.NONE)),
        Optional.of(AbandonedCalls.all(state).toList()).filter(it -> !it.isEmpty()),
        REVISION);
  }

  public RunState toState() {
    TreeMap<Long, TaskExecution> byId = new TreeMap<>();
    live.forEach(it -> byId.put(it.id(), it));
    abandoned.orElse(List.of()).forEach(it -> byId.put(it.id(), it));
    var executions = HashTreePMap.from(byId);
    return new RunState(
        phase,
        begun,
        context,
        executions,
        nextSeq,
        usage,
        failedUsage.orElse(Usage.NONE),
        HashTreePMap.from(tools),
        saga,
        ExecutionIndex.of(executions));
  }
}
