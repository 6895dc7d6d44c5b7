package io.signalbox.runtime.catalog;

import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.protocol.connection.TenantConnectionSource;
import io.signalbox.protocol.outage.OutageSettings;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** This node's copy of every tenant's rules, which is at most about a second old. */
public final class TenantRulesCache {
  private final TenantCatalogCache catalogs;

  TenantRulesCache(TenantCatalogCache catalogs) {
    this.catalogs = catalogs;
  }

  /**
   * Returns the cached rules without waiting. A tenant that was never loaded has only the built-in
   * tools, so call {@link #load} first.
   */
  public TenantRules current(String tenant) {
    return catalogs.current(tenant).rules();
  }

  /**
   * Loads the tenant's rules if this node has not yet done so, and keeps them up to date from then
   * on.
   */
  public CompletionStage<TenantRules> load(String tenant) {
    return load(tenant, 0);
  }

  /** Returns the loaded tenants that have model calls which go on without the database. */
  public Set<String> continuingTenants(OutageSettings settings) {
    return catalogs.loaded().keySet().stream()
        .filter(it -> settings.anyChoosesContinue(it, current(it).modelRoutes().values()))
        .collect(Collectors.toSet());
  }

  /** Returns the stored secrets and providers, which change together with the rules. */
  public TenantConnectionSource connections() {
    return new TenantConnectionSource(
        tenant -> current(tenant).connections(),
        tenant -> catalogs.load(tenant).thenApply(it -> it.rules().connections()));
  }

  /** Loads rules that are at least as recent as the given catalog revision. */
  public CompletionStage<TenantRules> load(String tenant, long minRevision) {
    return catalogs.load(tenant, minRevision).thenApply(TenantCatalogCache.Snapshot::rules);
  }

  /** Returns whether the database has confirmed the cached rules recently. */
  public boolean isRecent(String tenant) {
    return catalogs.freshness().isRecent(tenant);
  }

  /** Loads rules of at least the given revision, after waiting until they are recent. */
  public CompletionStage<TenantRules> loadRecent(String tenant, long minRevision) {
    return catalogs.freshness().awaitRecent(tenant).thenCompose(_ -> load(tenant, minRevision));
  }

  /** Loads rules that include every change that has been committed. */
  public CompletionStage<TenantRules> loadLatest(String tenant) {
    return catalogs.latestRevision(tenant).thenCompose(it -> load(tenant, it));
  }
}
