package io.signalbox.runtime.catalog;

import io.signalbox.protocol.catalog.Resource;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Gather;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Looks up the current state of workflows. It queries only the revision of the tenant's catalog,
 * batched across concurrent callers, and reloads a workflow when the revision has increased. A
 * catalog change is acknowledged only after {@link #FRESH}, so on every node a revision counts as
 * current for that long after it was requested.
 */
final class Lookup {
  private static final Gather.Bounds BOUNDS = new Gather.Bounds(2, 500, 10_000);
  private static final int KEPT = 256;

  /** The delay between a change and its acknowledgement. */
  static final Duration FRESH = Duration.ofMillis(20);

  private final Database database;
  private final Gather<String, Long> versions;
  private final Map<Key, Known> known = new ConcurrentHashMap<>();
  private final Map<String, Seen> seen = new ConcurrentHashMap<>();

  private record Seen(long number, long askedAt) {}

  private record Key(String tenant, String namespace, String name, Optional<String> version) {}

  /**
   * The result of a lookup.
   *
   * @param version the revision of the tenant's catalog at the time of the lookup
   */
  record Known(long version, Optional<Resource> resource) {}

  Lookup(Database database) {
    this.database = database;
    this.versions =
        new Gather<>(
            database.pool()::getConnection,
            Gather.threads("catalog", BOUNDS.lanes()),
            BOUNDS,
            (c, tenants) -> {
              Map<String, Long> found = TenantCatalogs.versions(c, List.copyOf(tenants));
              return tenants.stream().map(t -> found.getOrDefault(t, 0L)).toList();
            });
  }

  /** Returns the current revision of the tenant's catalog. */
  CompletionStage<Long> version(String tenant) {
    long now = System.nanoTime();
    Seen last = seen.get(tenant);
    return last != null && now - last.askedAt() < FRESH.toNanos()
        ? CompletableFuture.completedStage(last.number())
        : versions.ask(tenant).thenApply(number -> keep(tenant, new Seen(number, now)));
  }

  private long keep(String tenant, Seen fresh) {
    if (seen.size() >= KEPT) {
      seen.clear();
    }
    seen.merge(tenant, fresh, (old, it) -> old.askedAt() - it.askedAt() > 0 ? old : it);
    return fresh.number();
  }

  /** Returns the given version of the workflow, or the latest if none is given. */
  CompletionStage<Known> workflow(
      String tenant, String namespace, String name, Optional<String> version) {
    Key key = new Key(tenant, namespace, name, version);
    return version(tenant)
        .thenCompose(
            number -> {
              Known there = known.get(key);
              return there != null && there.version() == number
                  ? CompletableFuture.completedStage(there)
                  : read(key, number);
            });
  }

  /**
   * A change that commits after the revision was read is not missed, because the next lookup reads
   * it again.
   */
  private CompletionStage<Known> read(Key key, long number) {
    return database
        .call(
            c ->
                key.version().isPresent()
                    ? Shelf.version(
                        c, key.tenant(), key.namespace(), key.name(), key.version().get())
                    : Shelf.newest(c, key.tenant(), "workflow", key.namespace(), key.name()))
        .thenApply(
            found -> {
              if (known.size() >= KEPT) {
                known.clear();
              }
              Known now = new Known(number, found);
              if (found.isPresent()) {
                known.put(key, now);
              }
              return now;
            });
  }
}
