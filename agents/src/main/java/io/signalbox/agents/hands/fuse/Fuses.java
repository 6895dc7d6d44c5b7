package io.signalbox.agents.hands.fuse;

import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolHealth;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.pekko.actor.Scheduler;

/**
 * Holds the circuit breaker and bulkhead of each tool on this node. A tool that fails repeatedly is
 * not called for a while, and no tool can take all permits. Probes bypass both.
 */
public final class Fuses implements ToolHealth.Board {
  private record Key(String tenant, String tool) {}

  private final FuseSettings settings;
  private final Scheduler scheduler;
  private final Map<Key, Fuse> fuses = new ConcurrentHashMap<>();

  public Fuses(FuseSettings settings, Scheduler scheduler) {
    this.settings = settings;
    this.scheduler = scheduler;
  }

  /** Executes the call if the tool's circuit breaker and bulkhead allow it. */
  public Outcome around(Perform order, Supplier<Outcome> call) {
    if (order.mode() != Perform.Mode.SEND || order.tool().isEmpty()) {
      return call.get();
    }
    return fuse(order.run().tenant(), order.tool().get()).around(call);
  }

  /** Returns the tool's breaker. A tool whose settings have changed gets a new one. */
  private Fuse fuse(String tenant, ToolDefinition tool) {
    FuseSettings wanted = settings.with(tool.fuse());
    if (fuses.size() > settings.most()) {
      fuses.values().removeIf(Fuse::idle);
    }
    return fuses.compute(
        new Key(tenant, tool.name()),
        (key, known) ->
            known != null && known.settings.equals(wanted)
                ? known
                : new Fuse(key.tenant(), key.tool(), wanted, scheduler));
  }

  @Override
  public Optional<ToolHealth> of(String tenant, String tool) {
    return Optional.ofNullable(fuses.get(new Key(tenant, tool))).map(Fuse::health);
  }
}
