package io.signalbox.runtime.catalog;

import io.signalbox.analysis.taint.AnalysisCache;
import io.signalbox.analysis.taint.TaintPolicy;
import io.signalbox.engine.definition.DefinitionReadResult;
import io.signalbox.engine.definition.DefinitionReader;
import io.signalbox.engine.policy.condition.CompiledPolicy;
import io.signalbox.engine.policy.condition.PolicySet;
import io.signalbox.engine.policy.tenant.AccessRules;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.approval.StandingGrant;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.catalog.DefinitionOwners;
import io.signalbox.protocol.connection.CredentialReservation;
import io.signalbox.protocol.connection.PriceList;
import io.signalbox.protocol.connection.ProviderDefinition;
import io.signalbox.protocol.connection.StoredSecret;
import io.signalbox.protocol.connection.TenantConnections;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.freeze.CopyFreeze;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.guardrail.Guardrail;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.llm.wire.EncodedTextCache;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.outage.DatabaseOutage;
import io.signalbox.protocol.policy.Policy;
import io.signalbox.protocol.policy.TaintRule;
import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.quota.TeamBudgets;
import io.signalbox.protocol.quota.TenantLimits;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.access.account.JdbcConnectionLoanStore;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.OwnerTable;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches each tenant's catalog on this node, and reloads it when the tenant's revision increases.
 */
final class TenantCatalogCache {
  private static final Logger log = LoggerFactory.getLogger(TenantCatalogCache.class);

  private static final int READS_OF_NEW_SERVER = 10;
  private static final Comparator<Snapshot> RECENCY =
      Comparator.comparingLong(Snapshot::server).thenComparingLong(Snapshot::version);

  /** Empty for a catalog that is not part of a cluster. */
  volatile Optional<CatalogChangeAnnouncer> announcer = Optional.empty();

  /** Says whether the database is a copy. It is empty until the catalog belongs to a node. */
  volatile Optional<CopyFreeze> copy = Optional.empty();

  private final Database database;
  private final DefinitionReader reader;
  private final ContentKeyStore keys;
  private final Map<String, ToolDefinition> builtins;
  private final CompiledPolicyCache policyCache = new CompiledPolicyCache();
  private final CatalogFreshness freshness;
  private final Map<String, Snapshot> snapshots = new ConcurrentHashMap<>();
  private final Map<String, CompletableFuture<Snapshot>> pendingReads = new ConcurrentHashMap<>();

  /**
   * A tenant's catalog at one revision. The revision is -1 before the first load.
   *
   * @param server the count of server changes when it was read; after a failover, revisions repeat
   * @param definitions the revision without the changes of accounts
   */
  record Snapshot(
      TenantRules rules, List<WorkflowDefinition> scheduled, long server, long definitions) {
    Snapshot {
      scheduled = List.copyOf(scheduled);
    }

    long version() {
      return rules.version();
    }
  }

  TenantCatalogCache(
      Database database,
      DefinitionReader reader,
      List<ToolDefinition> builtins,
      ContentKeyStore keys,
      Duration refreshInterval) {
    this.freshness = new CatalogFreshness(refreshInterval, System::nanoTime);
    this.keys = keys;
    this.database = database;
    this.reader = reader;
    Map<String, ToolDefinition> tools = new HashMap<>();
    builtins.forEach(tool -> tools.put(tool.name(), tool));
    this.builtins = Map.copyOf(tools);
  }

  /**
   * Returns the cached catalog without waiting. A tenant that is not loaded yet has only the
   * built-in tools and is loaded at the next refresh.
   */
  Snapshot current(String tenant) {
    return snapshots.computeIfAbsent(
        tenant, _ -> new Snapshot(new TenantRules(-1, builtins, Map.of()), List.of(), 0, -1));
  }

  /** Returns the catalogs that this node has loaded, by tenant. */
  Map<String, Snapshot> loaded() {
    Map<String, Snapshot> loaded = new HashMap<>(snapshots);
    loaded.values().removeIf(it -> it.version() < 0);
    return loaded;
  }

  CompletionStage<Snapshot> load(String tenant) {
    return load(tenant, 0);
  }

  /** Returns the cached catalog, unless it is older than the given revision. */
  CompletionStage<Snapshot> load(String tenant, long minRevision) {
    Snapshot current = current(tenant);
    if (current.version() >= Math.max(0, minRevision)) {
      return isOfThisServer(current) && knowsCopy(current)
          ? CompletableFuture.completedStage(current)
          : readFromNewServer(tenant, READS_OF_NEW_SERVER);
    }
    return readCoalesced(tenant)
        .thenCompose(
            it ->
                // That read may have started before the change.
                it.version() >= minRevision
                    ? CompletableFuture.completedStage(it)
                    : readCoalesced(tenant));
  }

  /** The first reads after a restart can fail while the pool replaces its connections. */
  private CompletionStage<Snapshot> readFromNewServer(String tenant, int attempts) {
    CompletionStage<Snapshot> read = readCoalesced(tenant);
    return read.exceptionallyCompose(
        failure -> {
          if (attempts > 1) {
            return readFromNewServer(tenant, attempts - 1);
          }
          log.warn("The rules of tenant {} cannot be read again: {}", tenant, failure.toString());
          throw DatabaseOutage.unavailable();
        });
  }

  /** Shares one read among all concurrent callers. */
  private CompletionStage<Snapshot> readCoalesced(String tenant) {
    CompletableFuture<Snapshot> pending = new CompletableFuture<>();
    CompletableFuture<Snapshot> existing = pendingReads.putIfAbsent(tenant, pending);
    if (existing != null) {
      return existing;
    }
    read(tenant)
        .whenComplete(
            (fresh, failure) -> {
              pendingReads.remove(tenant);
              if (failure == null) {
                pending.complete(fresh);
              } else {
                pending.completeExceptionally(failure);
              }
            });
    return pending;
  }

  /** Reads the tenant's catalog from the database. */
  CompletionStage<Snapshot> read(String tenant) {
    long beganAt = System.nanoTime();
    return database
        .call(connection -> read(connection, tenant))
        .thenApply(
            fresh -> {
              Snapshot cached = cache(tenant, fresh);
              freshness.confirm(tenant, beganAt);
              return cached;
            });
  }

  /** Reads the catalog again, unless this node has never needed it. */
  CompletionStage<?> readIfUsed(String tenant) {
    return snapshots.containsKey(tenant) ? read(tenant) : CompletableFuture.completedStage(false);
  }

  CatalogFreshness freshness() {
    return freshness;
  }

  CompletionStage<Long> latestRevision(String tenant) {
    return database.call(it -> versions(it, List.of(tenant)).getOrDefault(tenant, 0L));
  }

  /** Reloads the catalogs that are older than these revisions, and confirms the others. */
  CompletionStage<Void> refresh(Map<String, Long> versions, long readAt) {
    return CompletableFuture.allOf(
        List.copyOf(snapshots.keySet()).stream()
            .map(it -> refresh(it, versions.getOrDefault(it, 0L), readAt))
            .toArray(CompletableFuture[]::new));
  }

  static Map<String, Long> allVersions(Connection connection) throws SQLException {
    Map<String, Long> versions = new HashMap<>();
    String sql = "select tenant, version from catalog_version";
    Sql.forEach(
        connection, sql, row -> versions.put(row.getString("tenant"), row.getLong("version")));
    return versions;
  }

  private CompletableFuture<Snapshot> refresh(String tenant, long revision, long beganAt) {
    Snapshot cached = current(tenant);
    if (!isOfThisServer(cached) || cached.version() < revision || !knowsCopy(cached)) {
      return read(tenant).toCompletableFuture();
    }
    freshness.confirm(tenant, beganAt);
    return CompletableFuture.completedFuture(cached);
  }

  private Snapshot cache(String tenant, Snapshot fresh) {
    return snapshots.merge(tenant, fresh, (old, it) -> RECENCY.compare(old, it) > 0 ? old : it);
  }

  private boolean isOfThisServer(Snapshot snapshot) {
    return snapshot.server() == database.serverChanges().count();
  }

  /** Resuming or releasing a copy changes the rules of every tenant, but not their revisions. */
  private boolean knowsCopy(Snapshot snapshot) {
    TenantLimits limits = snapshot.rules().limits();
    return limits.restoredAt().equals(copy.flatMap(CopyFreeze::restoredAt))
        && limits.trustsKeys()
            == copy.flatMap(CopyFreeze::copy).filter(CopyFreeze.Copy::trustsKeys).isPresent()
        && limits.findCopyFreeze().isPresent() == copy.filter(CopyFreeze::isFrozen).isPresent();
  }

  ContentKeyStore keys() {
    return keys;
  }

  static Map<String, Long> versions(Connection connection, List<String> tenants)
      throws SQLException {
    Map<String, Long> versions = new HashMap<>();
    // The subquery hides the number of tenants, for which PostgreSQL would plan each call afresh.
    String sql =
        "select tenant, version from catalog_version where tenant = any (array(select unnest(?)))";
    Sql.forEach(
        connection,
        sql,
        row -> versions.put(row.getString("tenant"), row.getLong("version")),
        tenants);
    return versions;
  }

  private Snapshot read(Connection connection, String tenant) throws SQLException {
    // Read the revision first, so that a change that commits in between is read again instead of
    // missed.
    record Revision(long all, long definitions) {}
    Revision revision =
        Sql.single(
            connection,
            "select max(version) as version, max(version - account_changes) as definitions from catalog_version where tenant = ?",
            row -> new Revision(row.getLong("version"), row.getLong("definitions")),
            tenant);
    long server = database.serverChanges().count();
    Snapshot last = current(tenant);
    if (last.definitions() != revision.definitions()) {
      AnalysisCache.invalidate(tenant); // An erasure reaches the nodes as a new revision.
      EncodedTextCache.SHARED.invalidate();
    }
    if (last.server() != server
        || last.definitions() != revision.definitions()
        || last.version() == revision.all()
        || !knowsCopy(last)) {
      return readAll(connection, tenant, revision.all(), server, revision.definitions());
    }
    var accounts = Optional.of(JdbcConnectionLoanStore.readAccounts(connection, tenant));
    var rules = last.rules().withAccounts(revision.all(), accounts);
    return new Snapshot(rules, last.scheduled(), server, last.definitions());
  }

  private Snapshot readAll(
      Connection connection, String tenant, long version, long server, long definitions)
      throws SQLException {
    Map<String, ToolDefinition> tools = new HashMap<>();
    Map<String, AgentDefinition> agents = new HashMap<>();
    List<Budget> budgets = new ArrayList<>();
    // The copy can be released at any moment, so its freeze and its time come from one reading.
    Optional<CopyFreeze.Copy> found = copy.flatMap(CopyFreeze::copy);
    List<Freeze> freezes =
        new ArrayList<>(found.flatMap(CopyFreeze.Copy::freeze).stream().toList());
    Map<String, Guardrail> guardrails = new HashMap<>();
    Map<String, StandingGrant> grants = new HashMap<>();
    List<WorkflowDefinition> scheduled = new ArrayList<>();

    List<CompiledPolicy> policies = new ArrayList<>();
    List<TaintRule> taint = new ArrayList<>();
    Map<String, ModelRoute> routes = new HashMap<>();
    Map<String, CatalogResource> secretVersions = new HashMap<>();
    Map<String, ProviderDefinition> providers = new HashMap<>();
    List<String> signingSecrets = new ArrayList<>();
    List<PriceList> priceLists = new ArrayList<>();
    List<CredentialReservation> reservations = new ArrayList<>();
    String sql =
        "select distinct on (r.kind, r.namespace, r.name)"
            + ResourceRows.COLUMNS
            + "from resource r where r.tenant = ? and r.deleted_at is null"
            + " and (r.kind <> 'workflow' or r.scheduled)"
            // A newer version without a schedule ends the schedule.
            + CatalogPager.ONLY_LATEST
            + " order by r.kind, r.namespace, r.name, r.ordinal desc";
    List<ResourceRows.Row> rows = ResourceRows.query(connection, sql, tenant);
    for (ResourceRows.Row row : rows) {
      CatalogResource it = row.resource();
      Runnable add =
          () -> {
            switch (it.kind()) {
              case "tool" ->
                  put(
                      tools,
                      CredentialUseTable.withoutUncheckedAccess(
                          parse(it, ToolDefinition.class), row.hasAuthor()),
                      ToolDefinition::name);
              case "agent" -> put(agents, parse(it, AgentDefinition.class), AgentDefinition::name);
              case "budget" -> budgets.add(parse(it, Budget.class));
              case "freeze" -> freezes.add(parse(it, Freeze.class));

              case "policy" -> policies.add(compilePolicy(it));
              case "taint-rule" -> taint.add(parse(it, TaintRule.class));
              case "guardrail" -> put(guardrails, parse(it, Guardrail.class), Guardrail::name);
              case "grant" -> put(grants, parse(it, StandingGrant.class), StandingGrant::id);
              case ModelRoute.KIND -> put(routes, parse(it, ModelRoute.class), ModelRoute::name);
              case StoredSecret.KIND -> secretVersions.put(it.name(), it);
              case ProviderDefinition.KIND ->
                  put(providers, parse(it, ProviderDefinition.class), ProviderDefinition::name);
              case CredentialReservation.KIND ->
                  reservations.add(parse(it, CredentialReservation.class));
              case "hook" -> signingSecrets.add(it.body().path("secret").asText());
              case PriceList.KIND -> priceLists.add(parse(it, PriceList.class));
              case "workflow" -> parseDefinition(it).ifPresent(scheduled::add);
              default -> {} // Other kinds, such as channels, are read when they are needed.
            }
          };
      boolean isAdded =
          UnreadableRows.read(
                  "resource",
                  String.join("|", tenant, it.kind(), it.name()),
                  () -> {
                    add.run();
                    return true;
                  })
              .isPresent();
      if (!isAdded && UnreadableRules.isRestriction(it)) {
        freezes.add(UnreadableRules.freezeFor(it));
      }
    }
    tools.putAll(builtins);
    TenantRoles roles = RoleHistoryReader.read(connection, tenant);
    grants.values().removeIf(it -> roles.isOffboarded(it.grantedBy()));
    DefinitionOwners owners = new OwnerTable(connection, tenant).read(tools, agents, roles.teams());
    AccessRules accessRules =
        new AccessRules(roles.with(owners::grantsOf), new PolicySet(policies), owners);
    roles.teams().defined().values().forEach(it -> budgets.addAll(TeamBudgets.of(it)));
    budgets.addAll(budgets.stream().flatMap(it -> it.tokenWindow().stream()).toList());
    var secrets = SecretTable.load(connection, keys, tenant, secretVersions, signingSecrets);
    var rules =
        new TenantRules(
            version,
            tools,
            agents,
            grants,
            new TaintPolicy(taint),
            new TenantLimits(
                budgets,
                freezes,
                found.map(CopyFreeze.Copy::foundAt),
                found.filter(CopyFreeze.Copy::trustsKeys).isPresent()),
            accessRules,
            guardrails,
            routes,
            new TenantConnections(secrets, providers, priceLists, reservations),
            Optional.of(JdbcConnectionLoanStore.readAccounts(connection, tenant)));
    return new Snapshot(
        rules, WorkflowAuthorTable.withAuthors(connection, tenant, scheduled), server, definitions);
  }

  private static <T> void put(Map<String, T> byName, T value, Function<T, String> name) {
    byName.put(Objects.requireNonNull(name.apply(value), "The resource has no name."), value);
  }

  private CompiledPolicy compilePolicy(CatalogResource resource) {
    return policyCache
        .compile(resource.digest(), parse(resource, Policy.class))
        .orElseThrow(() -> new IllegalStateException("The policy does not compile."));
  }

  private static <T> T parse(CatalogResource resource, Class<T> type) {
    return Objects.requireNonNull(
        Json.MAPPER.convertValue(resource.body(), type), "The resource has no body.");
  }

  private Optional<WorkflowDefinition> parseDefinition(CatalogResource resource) {
    return switch (reader.readStored(resource.body())) {
      case DefinitionReadResult.Valid(WorkflowDefinition definition) -> Optional.of(definition);
      case DefinitionReadResult.Invalid faulty -> {
        log.error(
            "Workflow {}/{} is not scheduled: {}",
            resource.namespace(),
            resource.name(),
            faulty.errors());
        yield Optional.empty();
      }
    };
  }

  /**
   * Caches compiled policies by the digest of their text, so that each version is compiled once.
   */
  private static final class CompiledPolicyCache {
    private static final int MAX_ENTRIES = 1000;

    private final Map<String, CompiledPolicy> compiled = new ConcurrentHashMap<>();

    /** Returns the compiled policy, or nothing if its conditions no longer compile. */
    Optional<CompiledPolicy> compile(String digest, Policy policy) {
      CompiledPolicy cached = compiled.get(digest);
      if (cached != null) {
        return Optional.of(cached);
      }
      Optional<CompiledPolicy> fresh = CompiledPolicy.compile(policy).policy();
      if (compiled.size() >= MAX_ENTRIES) {
        compiled.clear();
      }
      fresh.ifPresent(it -> compiled.put(digest, it));
      return fresh;
    }
  }

  /**
   * Knows when the database last confirmed each cached catalog. A node can write its journal while
   * its reads fail, and must not miss a freeze for as long as that lasts. It is thread-safe.
   */
  static final class CatalogFreshness {
    /** How late a refresh may be. */
    private static final Duration MAX_DELAY = Duration.ofSeconds(9);

    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private final Duration maxAge;
    private final LongSupplier nanos;
    private final Map<String, Long> confirmedAt = new HashMap<>();
    private final Map<String, CompletableFuture<Boolean>> awaited = new HashMap<>();

    CatalogFreshness(Duration refreshInterval, LongSupplier nanos) {
      this.maxAge = refreshInterval.plus(MAX_DELAY);
      this.nanos = nanos;
    }

    /** Records a successful read, which shows the catalog as it was when the read began. */
    synchronized void confirm(String tenant, long beganAt) {
      confirmedAt.merge(tenant, beganAt, (old, it) -> old - it > 0 ? old : it);
      if (isRecent(tenant)) {
        Optional.ofNullable(awaited.remove(tenant)).ifPresent(it -> it.complete(true));
      }
    }

    /** A catalog that was never read counts as recent, because loading it reads it. */
    synchronized boolean isRecent(String tenant) {
      long now = nanos.getAsLong();
      return now - confirmedAt.getOrDefault(tenant, now) < maxAge.toNanos();
    }

    /** Completes once the catalog is recent, and fails if that takes too long. */
    synchronized CompletionStage<Boolean> awaitRecent(String tenant) {
      return isRecent(tenant)
          ? CompletableFuture.completedStage(true)
          : awaited
              .computeIfAbsent(tenant, _ -> new CompletableFuture<>())
              .copy()
              .orTimeout(MAX_WAIT.toSeconds(), TimeUnit.SECONDS);
    }
  }
}
