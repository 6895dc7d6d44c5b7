package io.signalbox.runtime.catalog;

import java.util.concurrent.CompletionStage;

/** This node's copy of every tenant's rules, which is at most about a second old. */
public final class Rulebooks {
  private final TenantCatalogs catalogs;

  Rulebooks(TenantCatalogs catalogs) {
    this.catalogs = catalogs;
  }

  /**
   * Returns the cached rules without waiting. A tenant that was never loaded has only the built-in
   * tools, so call {@link #load} first.
   */
  public Rulebook current(String tenant) {
    return catalogs.current(tenant).rulebook();
  }

  /**
   * Loads the tenant's rules if this node has not yet done so, and keeps them up to date from then
   * on.
   */
  public CompletionStage<Rulebook> load(String tenant) {
    return load(tenant, 0);
  }

  /** Loads rules that are at least as recent as the given catalog revision. */
  public CompletionStage<Rulebook> load(String tenant, long number) {
    return catalogs.load(tenant, number).thenApply(TenantCatalogs.Known::rulebook);
  }
}
