package io.signalbox.agents.tool.resilience;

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
public final class ToolCircuitBreakers implements ToolHealth.Source {
  private record Key(String tenant, String tool) {}

  private final ToolResilienceSettings settings;
  private final Scheduler scheduler;
  private final Map<Key, ToolCircuitBreaker> breakers = new ConcurrentHashMap<>();

  public ToolCircuitBreakers(ToolResilienceSettings settings, Scheduler scheduler) {
    this.settings = settings;
    this.scheduler = scheduler;
  }

  /** Executes the call if the tool's circuit breaker and bulkhead allow it. */
  public Outcome execute(Perform request, Supplier<Outcome> call) {
    if (request.mode() != Perform.Mode.SEND || request.tool().isEmpty()) {
      return call.get();
    }
    return breakerFor(request.run().tenant(), request.tool().get()).execute(call);
  }

  /** Returns the tool's breaker. A tool whose settings have changed gets a new one. */
  private ToolCircuitBreaker breakerFor(String tenant, ToolDefinition tool) {
    ToolResilienceSettings effective = settings.withOverrides(tool.fuse());
    if (breakers.size() > settings.maxTrackedTools()) {
      breakers.values().removeIf(ToolCircuitBreaker::isIdle);
    }
    return breakers.compute(
        new Key(tenant, tool.name()),
        (key, existing) ->
            existing != null && existing.settings.equals(effective)
                ? existing
                : new ToolCircuitBreaker(key.tenant(), key.tool(), effective, scheduler));
  }

  @Override
  public Optional<ToolHealth> of(String tenant, String tool) {
    return Optional.ofNullable(breakers.get(new Key(tenant, tool))).map(ToolCircuitBreaker::health);
  }
}
