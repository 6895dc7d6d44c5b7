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
 * What the runs of a node keep in memory between their turns, by tenant and together. Where that is
 * too much, the largest run of the tenant that holds most has to go, whoever grew last. Safe for
 * any thread.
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

  /** So many bytes for the runs of one tenant, and so many for all. */
  public Holdings(long ofTenant, long ofAll) {
    this.ofTenant = ofTenant;
    this.ofAll = ofAll;
  }

  /**
   * The run holds so much from now on.
   *
   * @param evict tells it to go, and must not wait; it counts no more from then on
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

  /** The run holds nothing worth counting. */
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
