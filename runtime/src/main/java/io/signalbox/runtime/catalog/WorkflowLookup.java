package io.signalbox.runtime.catalog;

import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.runtime.storage.CatalogPropagation;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.StatementBatcher;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Looks up the current state of workflows. It queries only the revision of the tenant's catalog,
 * batched across concurrent callers, and reloads a workflow when the revision has increased. A
 * catalog change is acknowledged only after {@link CatalogPropagation#DELAY}, so on every node a
 * revision counts as current for that long after it was requested.
 */
final class WorkflowLookup {
  private static final StatementBatcher.Limits BOUNDS = new StatementBatcher.Limits(2, 500, 10_000);
  private static final int MAX_ENTRIES = 256;

  private final Database database;
  private final StatementBatcher<String, Long> versions;
  private final Map<Key, Result> workflows = new ConcurrentHashMap<>();
  private final Map<String, CachedRevision> revisions = new ConcurrentHashMap<>();

  private record CachedRevision(CompletionStage<Long> revision, long askedAt) {}

  private record Key(String tenant, String namespace, String name, Optional<String> version) {}

  /**
   * The result of a lookup.
   *
   * @param version the revision of the tenant's catalog at the time of the lookup
   */
  record Result(long version, Optional<CatalogResource> resource) {}

  WorkflowLookup(Database database) {
    this.database = database;
    var changes = database.serverChanges();
    changes.subscribe(
        _ -> {
          // The new server may reach the same revisions with other content.
          revisions.clear();
          workflows.clear();
          return true;
        });
    this.versions =
        new StatementBatcher<>(
            database.pool()::getConnection,
            StatementBatcher.threads("catalog", BOUNDS.lanes()),
            BOUNDS,
            (connection, tenants) -> {
              Map<String, Long> found =
                  TenantCatalogCache.versions(connection, List.copyOf(tenants));
              return tenants.stream().map(t -> found.getOrDefault(t, 0L)).toList();
            });
  }

  /** Returns the current revision of the tenant's catalog. Callers also share a pending query. */
  CompletionStage<Long> version(String tenant) {
    long now = System.nanoTime();
    CachedRevision last = revisions.get(tenant);
    if (last != null && now - last.askedAt() < CatalogPropagation.DELAY.toNanos()) {
      return last.revision();
    }
    if (revisions.size() >= MAX_ENTRIES) {
      revisions.clear();
    }
    var fresh = new CachedRevision(versions.submit(tenant), now);
    revisions.put(tenant, fresh);
    return fresh.revision();
  }

  /** Returns the given version of the workflow, or the latest if none is given. */
  CompletionStage<Result> workflow(
      String tenant, String namespace, String name, Optional<String> version) {
    Key key = new Key(tenant, namespace, name, version);
    return version(tenant)
        .thenCompose(
            revision -> {
              Result cached = workflows.get(key);
              return cached != null && cached.version() == revision
                  ? CompletableFuture.completedStage(cached)
                  : read(key, revision);
            });
  }

  /**
   * A change that commits after the revision was read is not missed, because the next lookup reads
   * it again.
   */
  private CompletionStage<Result> read(Key key, long revision) {
    return database
        .call(
            connection ->
                key.version().isPresent()
                    ? ResourceRepository.findVersion(
                        connection, key.tenant(), key.namespace(), key.name(), key.version().get())
                    : ResourceRepository.findLatest(
                        connection, key.tenant(), "workflow", key.namespace(), key.name()))
        .thenApply(
            found -> {
              if (workflows.size() >= MAX_ENTRIES) {
                workflows.clear();
              }
              Result now = new Result(revision, found);
              if (found.isPresent()) {
                workflows.put(key, now);
              }
              return now;
            });
  }
}
