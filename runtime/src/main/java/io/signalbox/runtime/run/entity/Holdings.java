package io.signalbox.runtime.run.entity;

import io.signalbox.protocol.RunId;
import io.signalbox.runtime.run.Stimulus;
import io.signalbox.runtime.run.Stimulus.Overgrown.Bound;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Tracks the memory that a node's runs hold between event batches, per tenant and in total. Above a
 * limit it evicts the largest run of the largest tenant, regardless of which run grew last.
 * Thread-safe.
 */
public final class Holdings {
  private final long ofTenant;
  private final long ofAll;
  private final Map<String, Tenant> tenants = new HashMap<>();
  private long all;

  private record Held(long bytes, Consumer<Stimulus.Overgrown> evict) {}

  private static final class Tenant {
    final Map<String, Held> runs = new HashMap<>();
    long bytes;
  }

  /** Creates the accounting with a byte limit per tenant and one for the node. */
  public Holdings(long ofTenant, long ofAll) {
    this.ofTenant = ofTenant;
    this.ofAll = ofAll;
  }

  /**
   * Sets the size of a run.
   *
   * @param evict asks the run to leave memory and must not block; the run is no longer counted
   *     afterwards
   */
  synchronized void hold(RunId run, long bytes, Consumer<Stimulus.Overgrown> evict) {
    release(run);
    Tenant tenant = tenants.computeIfAbsent(run.tenant(), _ -> new Tenant());
    tenant.runs.put(run.id(), new Held(bytes, evict));
    tenant.bytes += bytes;
    all += bytes;
    while (tenant.bytes > ofTenant) {
      evict(run.tenant(), tenant, Bound.TENANT, ofTenant);
    }
    while (all > ofAll) {
      var most =
          Collections.max(tenants.entrySet(), Comparator.comparingLong(it -> it.getValue().bytes));
      evict(most.getKey(), most.getValue(), Bound.NODE, ofAll);
    }
  }

  /** Stops counting the run. */
  synchronized void release(RunId run) {
    Tenant tenant = tenants.get(run.tenant());
    Held held = tenant == null ? null : tenant.runs.remove(run.id());
    if (tenant != null && held != null) {
      tenant.bytes -= held.bytes();
      all -= held.bytes();
      if (tenant.runs.isEmpty()) {
        tenants.remove(run.tenant());
      }
    }
  }

  private void evict(String name, Tenant tenant, Bound bound, long most) {
    var largest =
        Collections.max(
            tenant.runs.entrySet(), Comparator.comparingLong(it -> it.getValue().bytes()));
    Held held = largest.getValue();
    release(new RunId(name, largest.getKey()));
    held.evict().accept(new Stimulus.Overgrown(held.bytes(), bound, most));
  }
}
