package io.signalbox.runtime.run.entity;

import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.interpreter.decision.RunInput.MemoryExceeded.Bound;
import io.signalbox.protocol.RunId;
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
public final class RunMemoryAccounting {
  private final long maxTenantBytes;
  private final long maxNodeBytes;
  private final Map<String, TenantEntry> tenants = new HashMap<>();
  private long totalBytes;

  private record RunEntry(long bytes, Consumer<RunInput.MemoryExceeded> evict) {}

  private static final class TenantEntry {
    final Map<String, RunEntry> runs = new HashMap<>();
    long bytes;
  }

  /** Creates the accounting with a byte limit per tenant and one for the node. */
  public RunMemoryAccounting(long maxTenantBytes, long maxNodeBytes) {
    this.maxTenantBytes = maxTenantBytes;
    this.maxNodeBytes = maxNodeBytes;
  }

  /**
   * Sets the size of a run.
   *
   * @param evict asks the run to leave memory and must not block; the run is no longer counted
   *     afterwards
   */
  synchronized void update(RunId run, long bytes, Consumer<RunInput.MemoryExceeded> evict) {
    release(run);
    TenantEntry tenant = tenants.computeIfAbsent(run.tenant(), _ -> new TenantEntry());
    tenant.runs.put(run.id(), new RunEntry(bytes, evict));
    tenant.bytes += bytes;
    totalBytes += bytes;
    while (tenant.bytes > maxTenantBytes) {
      evict(run.tenant(), tenant, Bound.TENANT, maxTenantBytes);
    }
    while (totalBytes > maxNodeBytes) {
      var limit =
          Collections.max(tenants.entrySet(), Comparator.comparingLong(it -> it.getValue().bytes));
      evict(limit.getKey(), limit.getValue(), Bound.NODE, maxNodeBytes);
    }
  }

  /** Stops counting the run. */
  synchronized void release(RunId run) {
    TenantEntry tenant = tenants.get(run.tenant());
    RunEntry entry = tenant == null ? null : tenant.runs.remove(run.id());
    if (tenant != null && entry != null) {
      tenant.bytes -= entry.bytes();
      totalBytes -= entry.bytes();
      if (tenant.runs.isEmpty()) {
        tenants.remove(run.tenant());
      }
    }
  }

  private void evict(String name, TenantEntry tenant, Bound bound, long limit) {
    var largest =
        Collections.max(
            tenant.runs.entrySet(), Comparator.comparingLong(it -> it.getValue().bytes()));
    RunEntry entry = largest.getValue();
    release(new RunId(name, largest.getKey()));
    entry.evict().accept(new RunInput.MemoryExceeded(entry.bytes(), bound, limit));
  }
}
