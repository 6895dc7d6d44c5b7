package io.signalbox.runtime.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Comparators;
import com.google.common.collect.Lists;
import io.signalbox.engine.definition.DefinitionReader;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.engine.run.dryrun.DryRunner;
import io.signalbox.jq.ExpressionException;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.Ownership;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.catalog.DefinitionOwners;
import io.signalbox.protocol.catalog.WorkflowCatalog.DryRun;
import io.signalbox.protocol.catalog.WorkflowCatalog.DryRunResult;
import io.signalbox.protocol.catalog.WorkflowCatalog.Evaluated;
import io.signalbox.protocol.cluster.FormatLevel;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.freeze.CopyFreeze;
import io.signalbox.protocol.mcp.McpServerStatus;
import io.signalbox.protocol.outage.DatabaseOutage;
import io.signalbox.protocol.precondition.Precondition;
import io.signalbox.protocol.reference.ReferenceExtractor;
import io.signalbox.protocol.reference.ReferenceGraph;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.reference.ResourceReference;
import io.signalbox.protocol.support.concurrent.BackgroundLoops;
import io.signalbox.protocol.support.concurrent.BackgroundLoops.PacedRound;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.concurrent.ClientPolicy;
import io.signalbox.protocol.support.concurrent.ComputePool;
import io.signalbox.protocol.support.concurrent.FairConcurrencyLimiter;
import io.signalbox.protocol.support.concurrent.StageFailures;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.AuditOutbox;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.DatabaseFailureMessage;
import io.signalbox.runtime.storage.OwnerTable;
import io.signalbox.runtime.storage.PolledQuery;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.text.credential.PlainCredentials;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's catalog: the caches and the limit that all of its clients share. It handles a bounded
 * number of queries and changes at once, and checks regularly for changes made by other nodes.
 */
public final class NodeCatalog {
  private static final Logger LOG = LoggerFactory.getLogger(NodeCatalog.class);
  private static final int MAX_IN_FLIGHT = 256;
  private static final Duration MAX_UPGRADE_WAIT = Duration.ofSeconds(10);

  final Database database;
  final DefinitionReader reader;
  final BuiltInWorkflows builtIn;
  final Set<String> builtinTools;
  final Predicate<String> isConfiguredSecret;
  final TenantCatalogCache catalogs;
  final WorkflowLookup lookup;
  final CatalogPager pages;
  final McpListingCache mcp;
  final CatalogChangeWatcher<List<McpServerStatus>> mcpServers;
  final DryRunQueue dryRuns;
  final AuthorRightsMonitor authors;
  final WorkflowCredentialCache credentials;
  final ReferenceGraphLoader references;

  /** Empty until the catalog belongs to a node. */
  volatile Optional<FormatLevel> formatLevel = Optional.empty();

  private final DefinitionCache definitions;
  private final Duration refreshInterval;
  private final AtomicInteger inFlight = new AtomicInteger();

  /**
   * Opens the catalog in the given database. This blocks while outdated crews are upgraded.
   *
   * @param builtins the tools that exist without being deployed
   * @param reader validates definitions against the operator's restrictions
   * @param keys encrypts the values of secrets
   */
  public NodeCatalog(
      Database database,
      List<ToolDefinition> builtins,
      DefinitionReader reader,
      DryRunner dryRunner,
      ContentKeyStore keys,
      Predicate<String> isConfiguredSecret,
      Duration refreshInterval) {
    this.database = database;
    this.reader = reader;
    this.isConfiguredSecret = isConfiguredSecret;
    this.refreshInterval = refreshInterval;
    builtIn = BuiltInWorkflows.load(reader);
    // The first runs should use the upgraded crews, but a slow upgrade must not delay the start.
    CrewUpgrader crews = new CrewUpgrader(database, reader);
    Blocking.awaitDone(
        CompletableFuture.runAsync(crews::upgradeAll, database.threads()), MAX_UPGRADE_WAIT);
    builtinTools = builtins.stream().map(ToolDefinition::name).collect(Collectors.toSet());
    catalogs = new TenantCatalogCache(database, reader, builtins, keys, refreshInterval);
    lookup = new WorkflowLookup(database);
    pages = new CatalogPager(builtins);
    mcp = new McpListingCache(database, catalogs, pages.builtinTools());
    mcpServers =
        new CatalogChangeWatcher<>(
            database, Comparators.min(refreshInterval, Duration.ofSeconds(1)), mcp::allServers);
    dryRuns = new DryRunQueue(dryRunner);
    authors = new AuthorRightsMonitor(database, catalogs, reader);
    credentials = new WorkflowCredentialCache(database);
    references = new ReferenceGraphLoader(builtins, builtIn);
    definitions = new DefinitionCache(database, reader, builtIn, catalogs);
  }

  public Catalog client() {
    return new CatalogClient(
        this, ClientPolicy.STANDARD, Optional.empty(), false, new CatalogClient.Live());
  }

  public DefinitionCache definitions() {
    return definitions;
  }

  public TenantRulesCache tenantRules() {
    return new TenantRulesCache(catalogs);
  }

  /** Keeps the caches up to date until the system stops. */
  public void startRefreshing(ActorSystem<?> system) {
    catalogs.copy = Optional.of(CopyFreeze.of(system));
    formatLevel = Optional.of(FormatLevel.of(system));
    BackgroundLoops loops = new BackgroundLoops(system);
    // The schema is loaded shortly after startup, so that the first deployment does not wait for
    // it.
    loops.repeat(
        refreshInterval,
        BackgroundLoops.NEVER,
        "Could not load the schema of workflows",
        () -> {
          DefinitionReader.warmUp();
          return BackgroundLoops.NEVER;
        });
    var revisions =
        new CatalogChangeWatcher<>(database, refreshInterval, TenantCatalogCache::allVersions);
    // Each round begins by waiting for the next poll, so it needs no pause.
    PacedRound refresh =
        () -> {
          try {
            var current = revisions.awaitCurrent();
            Blocking.join(catalogs.refresh(current.value(), current.at()));
          } finally {
            // One tenant that cannot be read must not keep the others from being reviewed.
            authors.reviewChangedTenants();
          }
          return Duration.ZERO;
        };
    loops.repeat(Duration.ZERO, Duration.ZERO, "The catalog may be out of date", refresh);
  }

  /** Starts a request unless too many are in progress. Every failure becomes a refusal. */
  <T> CompletionStage<T> admit(boolean isUrgent, Supplier<CompletionStage<T>> request) {
    if (inFlight.incrementAndGet() > (isUrgent ? 2 : 1) * MAX_IN_FLIGHT) {
      inFlight.decrementAndGet();
      return CompletableFuture.failedStage(
          RefusalException.busy("The catalog has too many requests in progress. Retry later."));
    }
    return CompletableFuture.completedStage(request)
        .thenCompose(Supplier::get)
        .whenComplete((_, _) -> inFlight.decrementAndGet())
        .exceptionally(
            failure -> {
              if (StageFailures.unwrap(failure) instanceof RefusalException refused
                  && !DatabaseOutage.isUnavailable(refused)) {
                throw refused;
              }
              LOG.warn("The catalog could not answer a request.", failure);
              throw RefusalException.busy(DatabaseFailureMessage.of(failure));
            });
  }

  /** Returns the current owners of the tenant's definitions. */
  CompletionStage<DefinitionOwners> owners(String tenant) {
    var catalog = lookup.version(tenant).thenCompose(revision -> catalogs.load(tenant, revision));
    return catalog.thenApply(it -> it.rules().accessRules().owners());
  }

  /**
   * Returns the current owners, after giving each person's team the person's earlier definitions.
   */
  CompletionStage<DefinitionOwners> ownersAfterAdoption(String tenant, Optional<Principal> caller) {
    return owners(tenant)
        .thenCompose(
            owners -> {
              Map<ResourceId, Ownership> adopted = DefinitionAdoption.find(owners, caller);
              return adopted.isEmpty()
                  ? CompletableFuture.completedStage(owners)
                  : CompletableFuture.runAsync(() -> adopt(tenant, adopted), database.threads())
                      .thenCompose(_ -> owners(tenant));
            });
  }

  private void adopt(String tenant, Map<ResourceId, Ownership> adopted) {
    new CatalogOperation(
            this, database, Optional.empty(), AuditOutbox.ChangeEntry.NONE, Precondition.NONE)
        .change(tenant, it -> DefinitionAdoption.store(it, tenant, adopted));
  }

  /** Gives the definitions that a person made without a team to the team that the person joins. */
  private static final class DefinitionAdoption {
    /**
     * Returns the new ownerships.
     *
     * @param caller a person whose teams may follow from groups, which only its request reveals
     */
    static Map<ResourceId, Ownership> find(DefinitionOwners owners, Optional<Principal> caller) {
      Map<ResourceId, Ownership> adopted = new HashMap<>();
      for (var entry : owners.all().entrySet()) {
        var ownership = entry.getValue();
        if (ownership.lacksTeam()) {
          String person = ownership.owner().principal();
          var own = caller.filter(it -> it.id().equals(person)).map(it -> it.membership().teams());
          var team = own.orElseGet(() -> owners.teams().of(person, Set.of())).stream().findFirst();
          team.ifPresent(_ -> adopted.put(entry.getKey(), ownership.transferredTo(team)));
        }
      }
      return adopted;
    }

    /**
     * Gives definitions that have no team to a team. One that has got a team meanwhile keeps it.
     */
    static Done store(Connection connection, String tenant, Map<ResourceId, Ownership> adopted)
        throws SQLException {
      OwnerTable table = new OwnerTable(connection, tenant);

      // The names are locked in one order, and before the tenant's revision.
      for (ResourceId id :
          adopted.keySet().stream().sorted(Comparator.comparing(ResourceId::describe)).toList()) {
        if (table.lockAndFind(id).map(Ownership::lacksTeam).orElse(true)) {
          table.put(id, Objects.requireNonNull(adopted.get(id)));
        }
      }
      ResourceRepository.incrementRevision(connection, tenant);
      return Done.getInstance();
    }
  }

  /**
   * Finds the plain credentials of a workflow, once for each revision of the catalog. Other
   * versions and deleted ones count too, because a run keeps their values after a migration or a
   * deletion.
   */
  static final class WorkflowCredentialCache {
    private static final int MAX_ENTRIES = 10_000;
    private static final int MAX_VERSIONS = 50;

    private final Database database;
    private final Map<Key, List<String>> found = new ConcurrentHashMap<>();

    private record Key(String tenant, WorkflowRef workflow, long revision) {}

    WorkflowCredentialCache(Database database) {
      this.database = database;
    }

    CompletionStage<List<String>> find(String tenant, WorkflowRef workflow, long revision) {
      Key key = new Key(tenant, workflow, revision);
      List<String> cached = found.get(key);
      if (cached != null) {
        return CompletableFuture.completedStage(cached);
      }
      return database
          .call(
              connection ->
                  ResourceRows.query(
                      connection,
                      ResourceRows.SELECT_WHERE
                          + "tenant = ? and kind = 'workflow' and namespace = ?"
                          + " and name = ? order by version = ? desc, ordinal desc limit ?",
                      tenant,
                      workflow.namespace(),
                      workflow.name(),
                      workflow.version(),
                      MAX_VERSIONS))
          .thenApplyAsync(versions -> cache(key, versions), database.threads());
    }

    private List<String> cache(Key key, List<ResourceRows.Row> versions) {
      List<String> values =
          versions.stream()
              .flatMap(it -> PlainCredentials.findIn(it.resource().body()).stream())
              .distinct()
              .toList();
      if (found.size() >= MAX_ENTRIES) {
        found.clear();
      }
      found.put(key, values);
      return values;
    }
  }

  /**
   * Evaluates expressions and executes dry runs for workflow authors, exactly as a run would. They
   * execute one at a time on a dedicated thread, and tenants are served round-robin.
   */
  static final class DryRunQueue {
    private static final int MAX_QUEUED_PER_TENANT = 16;

    private final FairConcurrencyLimiter limiter =
        new FairConcurrencyLimiter(1, MAX_QUEUED_PER_TENANT);

    private final DryRunner runner;

    DryRunQueue(DryRunner runner) {
      this.runner = runner;
    }

    CompletionStage<Evaluated> evaluate(
        String tenant,
        String expression,
        JsonNode input,
        Map<String, JsonNode> variables,
        Instant now) {
      Map<String, JsonNode> copy = new HashMap<>(variables);
      return enqueue(tenant, () -> evaluate(expression, input, copy, now));
    }

    CompletionStage<DryRunResult> dryRun(
        DryRun it, WorkflowDefinition definition, TenantRules rules) {
      return enqueue(it.by().tenant(), () -> runner.execute(it, definition, rules));
    }

    private <T> CompletionStage<T> enqueue(String tenant, Supplier<T> work) {
      CompletableFuture<T> reply = new CompletableFuture<>();
      Runnable start = () -> Thread.startVirtualThread(() -> run(tenant, work, reply));
      switch (limiter.acquire(tenant, start)) {
        case GRANTED -> start.run();
        case QUEUED -> {} // The previous task starts this one.
        case REJECTED ->
            reply.completeExceptionally(
                RefusalException.busy("Too many dry runs are queued. Retry later.")
                    .withCode(ErrorCode.OVERLOADED));
      }
      return reply;
    }

    private <T> void run(String tenant, Supplier<T> work, CompletableFuture<T> reply) {
      try {
        reply.complete(ComputePool.SHARED.callOrRefuse(tenant, ComputePool.TIMEOUT, work::get));
      } catch (RuntimeException | Error e) {
        reply.completeExceptionally(e);
      } finally {
        limiter.release().ifPresent(Runnable::run);
      }
    }

    private static Evaluated evaluate(
        String expression, JsonNode input, Map<String, JsonNode> variables, Instant now) {
      variables.putIfAbsent("input", input);
      variables.putIfAbsent("runtime", Json.object().put("name", "signalbox"));
      Optional<String> error = Expressions.validate(expression, variables.keySet());
      if (error.isPresent()) {
        return new Evaluated(Optional.empty(), error);
      }
      try {
        JsonNode value =
            Expressions.withNow(
                now, () -> Expressions.evaluateExpression(expression, input, variables));
        return new Evaluated(Optional.of(value), Optional.empty());
      } catch (ExpressionException e) {
        return new Evaluated(Optional.empty(), Optional.of(e.reason()));
      }
    }
  }

  /**
   * Loads a tenant's reference graph. Every load lists the stored resources, so the graph is
   * current on any node, but it reads only the definitions that this node has not seen before.
   */
  static final class ReferenceGraphLoader {
    private static final int MAX_CACHED_REFERENCES = 200_000;
    private static final int BATCH_SIZE = 100;

    private final Map<ResourceId, List<ResourceReference>> builtIn = new HashMap<>();
    private final Cache<Content, List<ResourceReference>> cache =
        CacheBuilder.newBuilder()
            .maximumWeight(MAX_CACHED_REFERENCES)
            .<Content, List<ResourceReference>>weigher((_, found) -> 1 + found.size())
            .build();

    /** Identifies a definition by what it says, which a failover of the database cannot change. */
    private record Content(String kind, String digest) {}

    private record Entry(long ordinal, ResourceId id, String version, Content content) {}

    ReferenceGraphLoader(List<ToolDefinition> tools, BuiltInWorkflows workflows) {

      tools.forEach(it -> builtIn.put(new ResourceId(ResourceId.TOOL, it.name()), List.of()));
      workflows.entries().forEach(it -> builtIn.put(idOf(it.resource()), List.of()));
    }

    ReferenceGraph read(Connection connection, String tenant) throws SQLException {
      Map<ResourceId, Entry> latest = new HashMap<>();
      Map<ResourceId, Set<String>> versions = new HashMap<>();
      for (Entry entry : list(connection, tenant)) {
        latest.put(entry.id(), entry);
        if (entry.id().namespace().isPresent()) {
          versions.computeIfAbsent(entry.id(), _ -> new HashSet<>()).add(entry.version());
        }
      }
      Map<ResourceId, List<ResourceReference>> resources = new HashMap<>(builtIn);
      List<Long> unseen = new ArrayList<>();
      for (Entry entry : latest.values()) {
        Optional.ofNullable(cache.getIfPresent(entry.content()))
            .ifPresentOrElse(
                it -> resources.put(entry.id(), it), () -> unseen.add(entry.ordinal()));
      }
      for (List<Long> batch : Lists.partition(unseen, BATCH_SIZE)) {
        for (ResourceRows.Row row : fetch(connection, batch)) {
          CatalogResource it = row.resource();
          List<ResourceReference> found = ReferenceExtractor.extract(it.kind(), it.body());
          resources.put(idOf(it), found);
          if (it.body().isObject()) {
            cache.put(new Content(it.kind(), it.digest()), found);
          }
        }
      }
      String servers = "select body from mcp_server where tenant = ?";
      Sql.RowMapper<JsonNode> body = row -> Sql.json(row, "body", JsonNode.class);
      for (JsonNode server : Sql.query(connection, servers, body, tenant)) {
        var id = new ResourceId(ResourceId.MCP_SERVER, server.path("name").asText());
        resources.put(id, ReferenceExtractor.extract(id.kind(), server));
      }
      return new ReferenceGraph(resources, versions);
    }

    /** Lists all versions of the workflows and the latest one of other resources, oldest first. */
    private static List<Entry> list(Connection connection, String tenant) throws SQLException {
      return Sql.query(
          connection,
          """
          select * from (
            select distinct on (kind, namespace, name, case kind when 'workflow' then version end)
              ordinal, kind, namespace, name, version, digest
            from resource where tenant = ? and deleted_at is null
            order by kind, namespace, name, case kind when 'workflow' then version end, ordinal desc
          ) live order by ordinal
          """,
          row ->
              new Entry(
                  row.getLong("ordinal"),
                  ResourceId.of(
                      row.getString("kind"), row.getString("namespace"), row.getString("name")),
                  row.getString("version"),
                  new Content(row.getString("kind"), row.getString("digest"))),
          tenant);
    }

    private static List<ResourceRows.Row> fetch(Connection connection, List<Long> ordinals)
        throws SQLException {
      return ResourceRows.query(
          connection, ResourceRows.SELECT_WHERE + "ordinal = any (?)", Sql.longs(ordinals));
    }

    private static ResourceId idOf(CatalogResource it) {
      return ResourceId.of(it.kind(), it.namespace(), it.name());
    }
  }

  /**
   * Keeps the result of a query for as long as the cluster's poller finds every catalog unchanged.
   * Thread-safe.
   */
  static final class CatalogChangeWatcher<T> {
    private final Database database;
    private final Duration maxWait;
    private final Database.Work<T> query;
    private final PolledQuery changes;
    private volatile Optional<Confirmed<T>> last = Optional.empty();

    /**
     * A result that includes every change before a {@link System#nanoTime}.
     *
     * @param state identifies the database server and its number of changes, if a poll reported it
     */
    record Confirmed<T>(T value, long at, Optional<String> state) {}

    CatalogChangeWatcher(Database database, Duration maxWait, Database.Work<T> query) {
      this.database = database;
      this.maxWait = maxWait;
      this.query = query;
      // Revisions only grow, so every change raises their sum. A failover can repeat a sum.
      String sql =
          "select concat(sum(version), '/', extract(epoch from pg_postmaster_start_time())) from catalog_version";
      this.changes = database.poller().register("catalog", maxWait, sql);
    }

    /** Blocks until the next poll. If that is late or shows a change, it executes the query. */
    Confirmed<T> awaitCurrent() {
      Optional<PolledQuery.Result> polled = changes.awaitNext(maxWait);
      long at = polled.map(PolledQuery.Result::askedAt).orElseGet(System::nanoTime);
      var polledValue = polled.flatMap(PolledQuery.Result::value);
      Optional<String> state = polledValue.map(it -> database.serverChanges().count() + "/" + it);
      var unchanged = last.filter(it -> state.isPresent() && it.state().equals(state));
      T value =
          unchanged.map(Confirmed::value).orElseGet(() -> Blocking.join(database.read(query)));
      Confirmed<T> current = new Confirmed<>(value, at, state);
      last = Optional.of(current);
      return current;
    }
  }
}
