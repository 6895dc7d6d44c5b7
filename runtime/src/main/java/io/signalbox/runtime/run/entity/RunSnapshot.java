package io.signalbox.runtime.run.entity;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.run.Activation;
import io.signalbox.runtime.run.Begun;
import io.signalbox.runtime.run.CallFacts;
import io.signalbox.runtime.run.Phase;
import io.signalbox.runtime.run.RunState;
import io.signalbox.runtime.run.Saga;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.pcollections.HashTreePMap;

/**
 * A run's state in the form that snapshots store.
 *
 * @param head the digest of the last row that the state includes
 * @param claimed whether the state may hold blob references, as in {@link RunEntity.Kept}
 */
public record RunSnapshot(
    Phase phase,
    Optional<Begun> begun,
    JsonNode context,
    List<Activation> live,
    long nextSeq,
    Usage usage,
    Optional<Map<String, ToolDefinition>> tools,
    String head,
    boolean claimed,
    Optional<Saga> saga) {
  public RunSnapshot {
    live = List.copyOf(live);
    // Old snapshots do not have this field.
    tools = tools.map(Map::copyOf);
  }

  public static RunSnapshot of(RunEntity.Kept kept) {
    RunState s = kept.state();
    return new RunSnapshot(
        s.phase(),
        s.begun(),
        s.context(),
        List.copyOf(new TreeMap<>(s.live()).values()),
        s.nextSeq(),
        s.usage(),
        Optional.of(s.tools()),
        kept.head(),
        kept.claimed(),
        Optional.of(s.saga()));
  }

  public RunEntity.Kept kept() {
    TreeMap<Long, Activation> byId = new TreeMap<>();
    live.forEach(a -> byId.put(a.id(), a.with(CallFacts.remembered(a.work()))));
    return new RunEntity.Kept(
        new RunState(
            phase,
            begun,
            context,
            HashTreePMap.from(byId),
            nextSeq,
            usage,
            HashTreePMap.from(tools.orElse(Map.of())),
            saga.orElse(Saga.NOTHING)),
        head,
        claimed);
  }
}
