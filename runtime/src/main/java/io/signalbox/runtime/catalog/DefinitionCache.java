package io.signalbox.runtime.catalog;

import io.signalbox.engine.definition.DefinitionReadResult;
import io.signalbox.engine.definition.DefinitionReader;
import io.signalbox.engine.policy.tenant.AccessRules;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.WorkflowAuthor;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.runtime.storage.Database;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;

/** Provides workflow definitions by digest. Each is compiled once and cached on this node. */
public final class DefinitionCache {
  private static final int MAX_ENTRIES = 1000;

  private final Database database;
  private final DefinitionReader reader;
  private final BuiltInWorkflows builtIn;
  private final TenantCatalogCache catalogs;
  private final Map<Key, WorkflowDefinition> compiled = new ConcurrentHashMap<>();

  private record Key(String tenant, String digest) {}

  private record Stored(Optional<CatalogResource> resource, Optional<WorkflowAuthor> author) {}

  DefinitionCache(
      Database database,
      DefinitionReader reader,
      BuiltInWorkflows builtIn,
      TenantCatalogCache catalogs) {
    this.database = database;
    this.reader = reader;
    this.builtIn = builtIn;
    this.catalogs = catalogs;
  }

  /**
   * Returns the definition to which a run is pinned, even if it was deleted. Fails with {@link
   * NoSuchElementException} if the tenant never had it.
   */
  public CompletionStage<WorkflowDefinition> byDigest(String tenant, String digest) {
    Optional<WorkflowDefinition> cached =
        builtIn
            .byDigest(digest)
            .or(() -> Optional.ofNullable(compiled.get(new Key(tenant, digest))));
    if (cached.isPresent()) {
      return CompletableFuture.completedStage(cached.get());
    }
    Database.Work<Stored> read =
        connection ->
            new Stored(
                find(connection, tenant, digest),
                WorkflowAuthorTable.findLast(connection, tenant, digest)
                    .flatMap(WorkflowAuthorTable.Entry::author));
    return database
        .call(read)
        .thenApplyAsync(it -> compile(tenant, digest, it), database.threads());
  }

  /** One version of a workflow and the digest of its definition. */
  public record ResolvedVersion(WorkflowRef ref, String digest) {}

  /**
   * Resolves a workflow name to a deployed version.
   *
   * @param version {@code latest} for the newest version
   */
  public CompletionStage<Optional<ResolvedVersion>> resolve(
      String tenant, String namespace, String name, String version) {
    boolean latest = version.equals("latest");
    if (namespace.equals(BuiltInWorkflows.NAMESPACE)) {
      var entry = builtIn.find(name, Optional.of(version).filter(_ -> !latest));
      return CompletableFuture.completedStage(entry.map(DefinitionCache::resolve));
    }
    return database
        .call(
            connection ->
                latest
                    ? ResourceRepository.findLatest(connection, tenant, "workflow", namespace, name)
                    : ResourceRepository.findVersion(connection, tenant, namespace, name, version))
        .thenApply(found -> found.map(DefinitionCache::resolve));
  }

  private static ResolvedVersion resolve(CatalogResource it) {
    return new ResolvedVersion(
        new WorkflowRef(it.namespace(), it.name(), it.version()), it.digest());
  }

  /**
   * Reads the latest version of each workflow that an event triggers, with the rules of the same
   * revision.
   */
  public <T> CompletionStage<T> scheduledOnEvents(
      String tenant, BiFunction<List<WorkflowDefinition>, AccessRules, T> reader) {
    return catalogs
        .load(tenant)
        .thenApply(it -> reader.apply(it.scheduled(), it.rules().accessRules()));
  }

  static Optional<CatalogResource> find(
      java.sql.Connection connection, String tenant, String digest) throws java.sql.SQLException {
    String sql =
        "select"
            + ResourceRows.COLUMNS
            + "from resource r"
            + " where tenant = ? and kind = 'workflow' and digest = ? limit 1";
    return ResourceRows.queryFirst(connection, sql, tenant, digest);
  }

  private WorkflowDefinition compile(String tenant, String digest, Stored found) {
    String missing = "There is no definition with digest " + digest + ".";
    CatalogResource resource =
        found.resource().orElseThrow(() -> new NoSuchElementException(missing));
    return switch (reader.readStored(resource.body())) {
      case DefinitionReadResult.Valid(WorkflowDefinition definition) -> {
        var delegated = found.author().flatMap(WorkflowAuthor::delegated);
        WorkflowDefinition limited = definition.withDelegated(delegated).deployedBy(found.author());
        cache(new Key(tenant, digest), limited);
        yield limited;
      }
      case DefinitionReadResult.Invalid faulty ->
          throw new IllegalStateException(
              "The definition %s can no longer be read: %s".formatted(digest, faulty.errors()));
    };
  }

  private void cache(Key key, WorkflowDefinition definition) {
    if (compiled.size() >= MAX_ENTRIES) {
      // Clearing is cheaper than tracking recency, and the definitions in use are soon cached
      // again.
      compiled.clear();
    }
    compiled.put(key, definition);
  }
}
