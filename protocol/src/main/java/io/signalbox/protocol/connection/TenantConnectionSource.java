package io.signalbox.protocol.connection;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Provides a tenant's stored secrets and providers from this node's copy, which is at most about
 * one second old.
 */
public interface TenantConnectionSource {
  /** A source for a process without a catalog, such as a connector. */
  TenantConnectionSource NONE = of(_ -> TenantConnections.NONE);

  /** Returns the copy without waiting. It is empty if this node has not loaded the tenant yet. */
  TenantConnections current(String tenant);

  /** Returns the copy, and loads it first if necessary. */
  CompletionStage<TenantConnections> load(String tenant);

  /** Returns a source that never has to load anything. */
  static TenantConnectionSource of(Function<String, TenantConnections> byTenant) {
    return new TenantConnectionSource() {
      @Override
      public TenantConnections current(String tenant) {
        return byTenant.apply(tenant);
      }

      @Override
      public CompletionStage<TenantConnections> load(String tenant) {
        return CompletableFuture.completedStage(current(tenant));
      }
    };
  }

  /** Returns a source for modules that start before the catalog does. */
  static TenantConnectionSource deferred(CompletableFuture<TenantConnectionSource> later) {
    return new TenantConnectionSource() {
      @Override
      public TenantConnections current(String tenant) {
        return later.getNow(NONE).current(tenant);
      }

      @Override
      public CompletionStage<TenantConnections> load(String tenant) {
        return later.thenCompose(it -> it.load(tenant));
      }
    };
  }
}
