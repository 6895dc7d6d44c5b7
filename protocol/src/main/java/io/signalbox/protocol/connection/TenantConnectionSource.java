package io.signalbox.protocol.connection;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Provides a tenant's stored secrets and providers from this node's copy, which is at most about
 * one second old.
 */
public record TenantConnectionSource(
    Function<String, TenantConnections> cache,
    Function<String, CompletionStage<TenantConnections>> loader) {
  /** A source for a process without a catalog, such as a connector. */
  public static final TenantConnectionSource NONE = of(_ -> TenantConnections.NONE);

  /** Returns the copy without waiting. It is empty if this node has not loaded the tenant yet. */
  public TenantConnections current(String tenant) {
    return cache.apply(tenant);
  }

  /** Returns the copy, and loads it first if necessary. */
  public CompletionStage<TenantConnections> load(String tenant) {
    return loader.apply(tenant);
  }

  /** Returns a source that never has to load anything. */
  public static TenantConnectionSource of(Function<String, TenantConnections> byTenant) {
    return new TenantConnectionSource(
        byTenant, byTenant.andThen(CompletableFuture::completedStage));
  }

  /** Returns a source for modules that start before the catalog does. */
  public static TenantConnectionSource deferred(CompletableFuture<TenantConnectionSource> later) {
    return new TenantConnectionSource(
        tenant -> later.getNow(NONE).current(tenant),
        tenant -> later.thenCompose(it -> it.load(tenant)));
  }
}
