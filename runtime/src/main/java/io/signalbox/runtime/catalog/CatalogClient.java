package io.signalbox.runtime.catalog;

import static io.signalbox.runtime.catalog.CatalogOperation.requireValid;
import static java.util.concurrent.CompletableFuture.completedStage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.crew.CrewDependency;
import io.signalbox.engine.definition.DefinitionDigests;
import io.signalbox.engine.definition.ToolDigests;
import io.signalbox.engine.policy.condition.CompiledPolicy;
import io.signalbox.engine.policy.condition.LookupRule;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.access.LeadChanges;
import io.signalbox.protocol.access.Ownership;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Team;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.approval.StandingGrant;
import io.signalbox.protocol.catalog.AgentVersion;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.catalog.Catalog.Saved;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.catalog.CredentialUse;
import io.signalbox.protocol.catalog.DefinitionOwners;
import io.signalbox.protocol.catalog.McpServerCatalog;
import io.signalbox.protocol.catalog.WorkflowCatalog;
import io.signalbox.protocol.connection.SecretValue;
import io.signalbox.protocol.guardrail.Guardrail;
import io.signalbox.protocol.mcp.McpServerDefinition;
import io.signalbox.protocol.mcp.McpServerStatus;
import io.signalbox.protocol.policy.Policy;
import io.signalbox.protocol.precondition.Precondition;
import io.signalbox.protocol.reference.ReferenceGraph;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.run.RepeatGrants;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.concurrent.ClientPolicy;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.storage.AuditOutbox;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Database.Work;
import io.signalbox.runtime.storage.OwnerTable;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Executes the requests of one client of the node's catalog. A query that memory can answer
 * completes on the client's thread, and a change runs on a virtual thread.
 */
record CatalogClient(
    NodeCatalog node, ClientPolicy policy, Optional<Principal> caller, boolean isUrgent, Mode mode)
    implements Catalog {
  private static final Duration SLOW_TIMEOUT = Duration.ofSeconds(30);

  /** What becomes of a change. */
  sealed interface Mode {}

  record Live() implements Mode {}

  /** An agent or a crew is checked as its author's change, and the live one stays as it is. */
  record Draft(boolean isRunnable) implements Mode {}

  /** A request has the result that it would have if the staged resources were stored. */
  record Trial(List<CatalogResource> staged) implements Mode {
    private static final Set<String> TOOL_SOURCES = Set.of("mcp-server", "openapi-service");

    Optional<CatalogResource> find(String kind, String name) {
      return staged.stream()
          .filter(it -> it.kind().equals(kind) && it.name().equals(name))
          .findAny();
    }

    Page addTo(Page page, String kind, boolean isFirstPage) {
      Stream<CatalogResource> added =
          staged.stream().filter(it -> isFirstPage && it.kind().equals(kind));
      Stream<CatalogResource> kept =
          page.items().stream().filter(it -> find(it.kind(), it.name()).isEmpty());
      return new Page(Stream.concat(added, kept).toList(), page.nextCursor());
    }

    /**
     * The tools of a staged server are not known yet, so every name with its prefix is accepted.
     */
    boolean offers(CrewDependency dependency) {
      return find(dependency.kind(), dependency.name()).isPresent()
          || (dependency.kind().equals("tool")
              && staged.stream()
                  .filter(it -> TOOL_SOURCES.contains(it.kind()))
                  .map(it -> it.body().path("prefix").asText(it.name() + "."))
                  .anyMatch(dependency.name()::startsWith));
    }
  }

  @Override
  public CatalogClient withPolicy(ClientPolicy other) {
    return new CatalogClient(node, other, caller, isUrgent, mode);
  }

  @Override
  public Catalog as(Principal other) {
    return new CatalogClient(node, policy, Optional.of(other), isUrgent, mode);
  }

  @Override
  public Catalog urgent() {
    return new CatalogClient(node, policy, caller, true, mode);
  }

  @Override
  public Catalog forTrial(List<CatalogResource> staged) {
    return new CatalogClient(node, policy, caller, isUrgent, new Trial(staged));
  }

  @Override
  public Catalog forDrafts(boolean isRunnable) {
    return mode instanceof Trial
        ? this
        : new CatalogClient(node, policy, caller, isUrgent, new Draft(isRunnable));
  }

  CatalogClient withoutCaller() {
    return new CatalogClient(node, policy, Optional.empty(), isUrgent, mode);
  }

  /**
   * Returns the client for a request that compiles, imports or executes a definition. The first one
   * on a node also waits for the validators to load.
   */
  CatalogClient slow() {
    return withPolicy(policy.withTimeout(SLOW_TIMEOUT));
  }

  /** Executes a request that does not block, under the guard of the caller. */
  <T> CompletionStage<T> submit(Function<CatalogOperation, CompletionStage<T>> request) {
    return policy.receive(node.admit(isUrgent, () -> begin().thenCompose(request)));
  }

  /** Executes a request that blocks. */
  <T> CompletionStage<T> run(Function<CatalogOperation, T> request) {
    return submit(
        it -> CompletableFuture.supplyAsync(() -> request.apply(it), node.database.threads()));
  }

  <T> CompletionStage<T> transaction(Work<T> work) {
    return submit(it -> it.database().call(work));
  }

  <T> CompletionStage<T> change(String tenant, Work<T> work) {
    return run(it -> it.change(tenant, work));
  }

  private CompletionStage<CatalogOperation> begin() {
    Database database = mode instanceof Trial ? node.database.withoutCommits() : node.database;
    AuditOutbox.ChangeEntry entry = AuditOutbox.currentEntry();
    Precondition precondition = Precondition.current();
    if (caller.isEmpty()) {
      return completedStage(
          new CatalogOperation(node, database, Optional.empty(), entry, precondition));
    }
    return node.ownersAfterAdoption(caller.get().tenant(), caller)
        .thenApply(owners -> Optional.of(new OwnerGuard(caller.get(), owners)))
        .thenApply(guard -> new CatalogOperation(node, database, guard, entry, precondition));
  }

  @Override
  public WorkflowCatalog workflows() {
    return new WorkflowCatalogClient(this, node);
  }

  @Override
  public McpServerCatalog mcpServers() {
    return new McpServers(this);
  }

  @Override
  public CompletionStage<Found> get(String tenant, String kind, String name) {
    Optional<CatalogResource> staged =
        mode instanceof Trial trial ? trial.find(kind, name) : Optional.empty();
    return submit(
        it ->
            staged.isPresent()
                ? completedStage(new Found(staged.get()))
                : find(it, tenant, kind, name));
  }

  private CompletionStage<Found> find(
      CatalogOperation operation, String tenant, String kind, String name) {
    operation.requireVisible(kind, name);
    Optional<CatalogResource> builtin =
        kind.equals("tool") ? node.pages.builtinTool(name) : Optional.empty();
    return builtin.isPresent()
        ? completedStage(new Found(builtin.get()))
        : operation
            .database()
            .call(it -> new Found(ResourceRepository.requireLatest(it, tenant, kind, name)));
  }

  @Override
  public CompletionStage<?> require(String tenant, String kind, String name) {
    return submit(
        operation -> {
          operation.requireVisible(kind, name);
          TenantRules rules = node.catalogs.current(tenant).rules();
          boolean isKnown =
              switch (kind) {
                case ResourceId.AGENT -> rules.agents().containsKey(name);
                case ResourceId.TOOL ->
                    rules.tools().containsKey(name)
                        || Set.of(InternalTools.SEARCH, InternalTools.ADD).contains(name);
                default -> false;
              };
          return isKnown
              ? completedStage(name)
              : find(operation, tenant, kind, name).thenApply(_ -> name);
        });
  }

  @Override
  public CompletionStage<Page> list(
      String tenant, String kind, int limit, Optional<String> cursor) {
    return run(
        operation -> {
          Optional<List<String>> visible = operation.visibleNames(kind);
          Page page =
              operation.transaction(
                  it -> node.pages.latestByName(it, tenant, kind, visible, limit, cursor));
          return mode instanceof Trial trial ? trial.addTo(page, kind, cursor.isEmpty()) : page;
        });
  }

  @Override
  public CompletionStage<Page> listVersions(
      String tenant, String kind, String name, int limit, Optional<String> cursor) {
    return transaction(it -> node.pages.versions(it, tenant, kind, name, limit, cursor));
  }

  @Override
  public CompletionStage<List<AgentVersion>> listAgentVersions(
      String tenant, String name, long newest, int limit) {
    return transaction(it -> AgentVersionTable.list(it, tenant, name, newest, limit));
  }

  @Override
  public CompletionStage<Saved> put(
      String tenant, String kind, String name, JsonNode body, List<String> unchanged) {
    if (kind.equals(StandingGrant.KIND)) {
      return change(tenant, it -> StandingGrantBinder.put(it, tenant, name, body));
    }
    return run(
        operation -> {
          Saved saved =
              operation.change(
                  tenant, it -> ConditionalWriter.put(it, tenant, kind, name, body, unchanged));
          if (kind.equals(Team.KIND) && operation.database().commits()) {
            Blocking.join(node.ownersAfterAdoption(tenant, Optional.empty()));
          }
          return saved;
        });
  }

  @Override
  public CompletionStage<Saved> putAgent(Principal by, AgentDefinition agent) {
    if (mode instanceof Draft) {
      return run(_ -> stageAgent(agent));
    }
    return run(
        operation -> {
          requireValid("agent", new CatalogResourceValidator().validate(agent));
          var tools = node.catalogs.current(by.tenant()).rules().tools().values();
          ResourceId id = new ResourceId(ResourceId.AGENT, agent.name());
          return operation.change(
              by.tenant(), id, it -> SafeguardCheck.putAgent(it, by, agent, tools));
        });
  }

  private static Saved stageAgent(AgentDefinition agent) {
    List<ValidationError> errors = new CatalogResourceValidator().validate(agent);
    if (!errors.isEmpty()) {
      throw new RefusalException(new Refusal.Invalid("The agent is not valid.", errors));
    }
    JsonNode body = Json.tree(agent);
    String digest = DefinitionDigests.of(body);
    return new Saved(
        new CatalogResource("agent", "", agent.name(), "draft", digest, body, "", Instant.EPOCH),
        false);
  }

  @Override
  public CompletionStage<Saved> putTool(Principal by, ToolDefinition tool) {
    return run(
        operation -> {
          requireValid("tool", new CatalogResourceValidator().validate(tool, node.builtinTools));
          TenantRules rules = Blocking.join(node.tenantRules().loadLatest(by.tenant()));
          Work<Saved> work =
              connection -> {
                OpenApiServiceRepository.requireNotImported(connection, by.tenant(), tool.name());
                return SafeguardCheck.putTool(connection, by, tool, rules);
              };
          return operation.change(by.tenant(), new ResourceId(ResourceId.TOOL, tool.name()), work);
        });
  }

  @Override
  public CompletionStage<Saved> putPolicy(String tenant, Policy policy) {
    return run(
        operation -> {
          TenantRules rules = Blocking.join(node.tenantRules().loadLatest(tenant));
          requireValid("policy", validate(policy, rules));
          List<String> warnings = SafeguardCheck.checkPolicy(policy, rules);
          Saved saved =
              operation.change(
                  tenant,
                  it ->
                      ResourceRepository.put(
                          it, tenant, "policy", policy.name(), Json.tree(policy)));
          return warnings.isEmpty() ? saved : saved.withWarnings(warnings);
        });
  }

  private static List<ValidationError> validate(Policy policy, TenantRules rules) {
    List<ValidationError> errors = new ArrayList<>(CompiledPolicy.compile(policy).errors());
    policy
        .facts()
        .forEach(
            (name, fact) ->
                rules
                    .tool(fact.tool())
                    .flatMap(LookupRule::findObstacle)
                    .ifPresent(
                        it ->
                            errors.add(
                                new ValidationError(
                                    "/facts/" + name + "/tool",
                                    "cannot supply a fact, because " + it))));
    return errors;
  }

  @Override
  public CompletionStage<Saved> putGuardrail(String tenant, Guardrail guardrail) {
    return run(
        operation -> {
          requireValid("guardrail", new CatalogResourceValidator().validate(guardrail));
          return operation.change(
              tenant,
              it ->
                  ResourceRepository.put(
                      it, tenant, "guardrail", guardrail.name(), Json.tree(guardrail)));
        });
  }

  @Override
  public CompletionStage<Saved> putSecret(
      String tenant, String name, SecretValue value, Optional<List<String>> origins) {
    return change(
        tenant,
        it -> SecretTable.put(it, node.catalogs.keys(), tenant, name, value, origins, caller));
  }

  @Override
  public CompletionStage<Saved> putOpenApiService(
      String tenant, String name, JsonNode body, JsonNode document, List<ToolDefinition> tools) {
    Work<Saved> work =
        connection -> {
          OpenApiServiceRepository.replaceTools(connection, tenant, name, tools, node.builtinTools);
          return OpenApiServiceRepository.put(connection, tenant, name, body, document);
        };
    return slow()
        .run(it -> it.change(tenant, new ResourceId(ResourceId.OPENAPI_SERVICE, name), work));
  }

  @Override
  public CompletionStage<PinnedService> getOpenApiService(String tenant, String name) {
    return transaction(it -> OpenApiServiceRepository.find(it, tenant, name));
  }

  @Override
  public CompletionStage<?> delete(String tenant, String kind, String name) {
    return run(
        operation -> {
          if (kind.equals("tool") && node.builtinTools.contains(name)) {
            throw RefusalException.conflict("The built-in tools cannot be deleted.")
                .withCode(ErrorCode.RESOURCE_IN_USE);
          }
          if (kind.equals("tool") && caller.isPresent()) {
            SafeguardCheck.requireDeletable(
                caller.get(), name, Blocking.join(node.tenantRules().loadLatest(tenant)));
          }
          return operation.change(
              tenant, it -> OpenApiServiceRepository.deleteResource(it, tenant, kind, name));
        });
  }

  @Override
  public CompletionStage<ReferenceGraph> references(String tenant) {
    return transaction(it -> node.references.read(it, tenant));
  }

  @Override
  public CompletionStage<List<CredentialUse>> credentialUses(String tenant) {
    return run(
        operation -> {
          TenantRules rules = Blocking.join(node.tenantRules().loadLatest(tenant));
          return operation.transaction(
              it -> new CredentialUseTable(operation, rules).read(it, tenant));
        });
  }

  @Override
  public CompletionStage<List<StoppedDefinition>> previewSafeDefaults(String tenant) {
    return slow().run(it -> SafeDefaultsPreviewer.find(it, tenant));
  }

  @Override
  public CompletionStage<?> reload(String tenant) {
    return change(tenant, _ -> tenant);
  }

  @Override
  public CompletionStage<TenantRoles> roles(String tenant) {
    return transaction(it -> RoleHistoryReader.read(it, tenant));
  }

  @Override
  public CompletionStage<List<ResourceId>> listOwned(String tenant, String principal) {
    return run(
        operation -> {
          DefinitionOwners owners = Blocking.join(node.owners(tenant));
          return operation.transaction(it -> new OwnerTable(it, tenant).listLive()).stream()
              .filter(it -> owners.ownerOf(it).principal().equals(principal))
              .sorted(Comparator.comparing(ResourceId::kind).thenComparing(ResourceId::name))
              .toList();
        });
  }

  @Override
  public CompletionStage<DefinitionOwners> owners() {
    return submit(it -> completedStage(it.guard().orElseThrow().owners()));
  }

  @Override
  public CompletionStage<?> claim(ResourceId id) {
    return run(
        operation -> {
          // A change with If-Match creates nothing, and must not take the name if it is refused.
          if (operation.precondition().ifMatch().isPresent()) {
            operation.requireChangeable(id);
            return id;
          }
          return operation.withoutEntry().change(caller.orElseThrow().tenant(), id, _ -> id);
        });
  }

  @Override
  public CompletionStage<?> setOwner(ResourceId id, Ownership ownership) {
    return run(
        it ->
            it.change(
                caller.orElseThrow().tenant(),
                it.guard().orElseThrow().transferring(id, ownership)));
  }

  private record McpServers(CatalogClient client) implements McpServerCatalog {
    @Override
    public CompletionStage<McpServerStatus> put(String tenant, McpServerDefinition server) {
      return client.run(
          operation -> {
            requireValid("server", new CatalogResourceValidator().validate(server));
            return operation.change(
                tenant, it -> McpServerRepository.put(it, tenant, server, client.caller));
          });
    }

    @Override
    public CompletionStage<?> recordOffer(
        McpServerStatus checked, Optional<JsonNode> offer, Optional<String> trouble) {
      return client.change(
          checked.tenant(), it -> McpServerRepository.recordOffer(it, checked, offer, trouble));
    }

    @Override
    public CompletionStage<?> recordAccountOffer(
        String tenant, String server, String principal, Map<String, JsonNode> items) {
      return client.transaction(
          it -> McpServerRepository.recordAccountOffer(it, tenant, server, principal, items));
    }

    @Override
    public CompletionStage<?> acceptChanges(String tenant, String server, List<String> items) {
      return client.change(tenant, it -> McpServerRepository.accept(it, tenant, server, items));
    }

    @Override
    public CompletionStage<?> delete(String tenant, String server) {
      return client.change(tenant, it -> McpServerRepository.delete(it, tenant, server));
    }

    @Override
    public CompletionStage<List<McpServerStatus>> list(String tenant, Optional<String> server) {
      return client.transaction(
          it -> McpServerRepository.statuses(it, Optional.of(tenant), server));
    }

    @Override
    public CompletionStage<List<McpServerStatus>> listAll() {
      return CompletableFuture.supplyAsync(
          () -> client.node.mcpServers.awaitCurrent().value(), Thread::startVirtualThread);
    }

    @Override
    public CompletionStage<Listing> listing(String tenant) {
      return client.submit(_ -> client.node.mcp.listing(tenant));
    }
  }

  /**
   * Stores a resource of which the caller may change only a part. The rest is compared under the
   * resource's lock, so that the write cannot undo a concurrent change or deletion.
   */
  private static final class ConditionalWriter {
    static Saved put(
        Connection connection,
        String tenant,
        String kind,
        String name,
        JsonNode body,
        List<String> unchanged)
        throws SQLException {
      if (unchanged.isEmpty() && !kind.equals(Team.KIND)) {
        return ResourceRepository.put(connection, tenant, kind, name, body);
      }
      ResourceRepository.lockAndCheck(connection, tenant, kind, "", name);
      Optional<CatalogResource> stored =
          ResourceRepository.findLatest(connection, tenant, kind, "", name);
      if (unchanged.stream()
          .anyMatch(
              it -> stored.isEmpty() || !stored.get().body().path(it).equals(body.path(it)))) {
        throw RefusalException.conflict(
            "The %s '%s' was changed during this request. Read it again and repeat the change."
                .formatted(kind, name));
      }
      // Each version of a team records what its leads have changed. Only a lead's write has fixed
      // fields.
      String byLeads =
          stored
              .filter(_ -> kind.equals(Team.KIND))
              .map(
                  it -> LeadChanges.parse(it.source()).after(it.body(), body, !unchanged.isEmpty()))
              .map(LeadChanges::text)
              .orElse("");
      return ResourceRepository.put(connection, tenant, kind, name, body, byLeads);
    }
  }

  /** Stores a standing grant with the digest of its tool's current definition. */
  private static final class StandingGrantBinder {
    private static final String DIGEST = "toolDigest";

    /** Refuses a grant that names another digest, because its author has not seen the change. */
    static Saved put(Connection connection, String tenant, String name, JsonNode body)
        throws SQLException {
      ObjectNode grant = body.deepCopy();
      String tool = grant.path("tool").asText();
      Optional<String> current =
          ResourceRepository.findLatest(connection, tenant, "tool", "", tool)
              .map(it -> ToolDigests.of(Json.MAPPER.convertValue(it.body(), ToolDefinition.class)));
      if (grant.has(DIGEST) && !current.equals(Optional.of(grant.get(DIGEST).asText()))) {
        throw RefusalException.conflict(
            "The tool %s no longer has the digest %s. Check the tool, and send the grant without toolDigest."
                .formatted(tool, grant.get(DIGEST).asText()));
      }
      if (RepeatGrants.isRepeat(tool)) {
        deleteExpiredRepeats(connection, tenant);
      }
      current.ifPresent(it -> grant.put(DIGEST, it));
      return ResourceRepository.put(connection, tenant, StandingGrant.KIND, name, grant);
    }

    /** No administrator has created these grants, so none is expected to delete them. */
    private static void deleteExpiredRepeats(Connection connection, String tenant)
        throws SQLException {
      String sql =
          """
        update resource set deleted_at = now() where tenant = ? and kind = ? and namespace = '' and name like ?
          and deleted_at is null and (body::jsonb ->> 'until')::timestamptz < now()
        """;
      String pattern = RepeatGrants.NAME_PREFIX + "_".repeat(RepeatGrants.DIGEST_LENGTH);
      Sql.update(connection, sql, tenant, StandingGrant.KIND, pattern);
    }
  }
}
