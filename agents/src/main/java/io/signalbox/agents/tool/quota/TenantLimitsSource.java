package io.signalbox.agents.tool.quota;

import io.signalbox.protocol.quota.TenantLimits;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Provides a tenant's limits from this node's copy, which is at most about one second old. */
@FunctionalInterface
public interface TenantLimitsSource {
  /** Returns the tenant's limits. The result fails if they cannot be read. */
  CompletionStage<TenantLimits> of(String tenant);

  /** Returns a source that imposes no limits. */
  static TenantLimitsSource none() {
    return _ -> CompletableFuture.completedFuture(TenantLimits.NONE);
  }
}
