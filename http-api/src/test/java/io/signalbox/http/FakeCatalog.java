package io.signalbox.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.Ownership;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.catalog.AgentVersion;
import io.signalbox.protocol.catalog.Catalog;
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
import io.signalbox.protocol.reference.ReferenceGraph;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.support.concurrent.ClientPolicy;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.view.Views.SchedulePause;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A stand-in for the catalog, which keeps resources in memory and knows no owners, trials or
 * drafts.
 */
final class FakeCatalog implements Catalog {
  private static final List<ValidationError> FAULTS =
      List.of(
          new ValidationError("/do/0/x", "is wrong"), new ValidationError("/do/1", "is missing"));

  private final FakeBackendState world;
  private final ClientPolicy policy;

  FakeCatalog(FakeBackendState world, ClientPolicy policy) {
    this.world = world;
    this.policy = policy;
  }

  @Override
  public Catalog withPolicy(ClientPolicy policy) {
    return new FakeCatalog(world, policy);
  }

  @Override
  public Catalog as(Principal caller) {
    return this;
  }

  @Override
  public Catalog urgent() {
    return this;
  }

  @Override
  public Catalog forTrial(List<CatalogResource> staged) {
    throw ProblemException.conflict("This catalog cannot roll back.");
  }

  @Override
  public Catalog forDrafts(boolean isRunnable) {
    throw ProblemException.conflict("This catalog cannot roll back.");
  }

  @Override
  public WorkflowCatalog workflows() {
    return new Workflows();
  }

  @Override
  public McpServerCatalog mcpServers() {
    return new McpServers();
  }

  @Override
  public CompletionStage<Found> get(String tenant, String kind, String name) {
    return find(key(tenant, kind, name));
  }

  @Override
  public CompletionStage<?> require(String tenant, String kind, String name) {
    return get(tenant, kind, name);
  }

  @Override
  public CompletionStage<Page> list(
      String tenant, String kind, int limit, Optional<String> cursor) {
    return page(tenant + "|" + kind + "|", limit);
  }

  @Override
  public CompletionStage<Page> listVersions(
      String tenant, String kind, String name, int limit, Optional<String> cursor) {
    return page(key(tenant, kind, name), limit);
  }

  @Override
  public CompletionStage<List<AgentVersion>> listAgentVersions(
      String tenant, String name, long newest, int limit) {
    return answer(List::of);
  }

  @Override
  public CompletionStage<Saved> put(
      String tenant, String kind, String name, JsonNode body, List<String> unchanged) {
    return store(key(tenant, kind, name), FakeBackendState.resource(kind, "", name, "1", body, ""));
  }

  @Override
  public CompletionStage<Saved> putAgent(Principal by, AgentDefinition agent) {
    return put(by.tenant(), "agent", agent.name(), Json.tree(agent));
  }

  @Override
  public CompletionStage<Saved> putTool(Principal by, ToolDefinition tool) {
    return put(by.tenant(), "tool", tool.name(), Json.tree(tool));
  }

  @Override
  public CompletionStage<Saved> putPolicy(String tenant, Policy policy) {
    return put(tenant, "policy", policy.name(), Json.tree(policy));
  }

  @Override
  public CompletionStage<Saved> putGuardrail(String tenant, Guardrail guardrail) {
    return put(tenant, "guardrail", guardrail.name(), Json.tree(guardrail));
  }

  @Override
  public CompletionStage<Saved> putSecret(
      String tenant, String name, SecretValue value, Optional<List<String>> origins) {
    return unsupported();
  }

  @Override
  public CompletionStage<Saved> putOpenApiService(
      String tenant, String name, JsonNode body, JsonNode document, List<ToolDefinition> tools) {
    return unsupported();
  }

  @Override
  public CompletionStage<PinnedService> getOpenApiService(String tenant, String name) {
    return unsupported();
  }

  @Override
  public CompletionStage<?> delete(String tenant, String kind, String name) {
    return remove(key(tenant, kind, name));
  }

  @Override
  public CompletionStage<ReferenceGraph> references(String tenant) {
    return answer(() -> ReferenceGraph.EMPTY);
  }

  @Override
  public CompletionStage<List<CredentialUse>> credentialUses(String tenant) {
    return answer(List::of);
  }

  @Override
  public CompletionStage<List<StoppedDefinition>> previewSafeDefaults(String tenant) {
    return answer(List::of);
  }

  @Override
  public CompletionStage<?> reload(String tenant) {
    return answer(() -> tenant);
  }

  @Override
  public CompletionStage<TenantRoles> roles(String tenant) {
    return answer(() -> TenantRoles.BUILT_IN);
  }

  @Override
  public CompletionStage<List<ResourceId>> listOwned(String tenant, String principal) {
    return answer(List::of);
  }

  @Override
  public CompletionStage<DefinitionOwners> owners() {
    return answer(() -> DefinitionOwners.NONE);
  }

  @Override
  public CompletionStage<?> claim(ResourceId id) {
    return answer(() -> id);
  }

  @Override
  public CompletionStage<?> setOwner(ResourceId id, Ownership ownership) {
    return answer(() -> id);
  }

  private final class Workflows implements WorkflowCatalog {
    @Override
    public CompletionStage<Boolean> hasOnlyReviewedWrites(String tenant, String digest) {
      return CompletableFuture.completedStage(false);
    }

    @Override
    public CompletionStage<Boolean> mayWrite(String tenant, String digest) {
      return CompletableFuture.completedStage(true);
    }

    @Override
    public CompletionStage<List<ValidationError>> lint(String tenant, JsonNode definition) {
      return CompletableFuture.completedStage(List.of());
    }

    @Override
    public CompletionStage<Saved> deploy(Principal by, String text) {
      return text.contains("bad")
          ? refuse(new Refusal.Invalid("2 faults", FAULTS))
          : store(
              by.tenant() + "|workflow|acme|sent|1.0.0",
              FakeBackendState.resource("workflow", "acme", "sent", "1.0.0", Json.object(), text));
    }

    @Override
    public CompletionStage<Saved> putCrew(Principal by, String name, ObjectNode definition) {
      return unsupported();
    }

    @Override
    public CompletionStage<Found> get(
        String tenant, String namespace, String name, Optional<String> version) {
      return find(String.join("|", tenant, "workflow", namespace, name, version.orElse("")));
    }

    @Override
    public CompletionStage<Page> list(
        String tenant,
        Optional<String> namespace,
        Optional<String> name,
        int limit,
        Optional<String> cursor) {
      return page(
          tenant
              + "|workflow|"
              + namespace.map(it -> it + "|").orElse("")
              + name.map(it -> it + "|").orElse(""),
          limit);
    }

    @Override
    public CompletionStage<?> delete(String tenant, String namespace, String name, String version) {
      return remove(String.join("|", tenant, "workflow", namespace, name, version));
    }

    @Override
    public CompletionStage<List<String>> findCredentials(String tenant, WorkflowRef workflow) {
      return answer(List::of);
    }

    @Override
    public CompletionStage<Boolean> adopt(Principal by, String namespace, String name) {
      return answer(() -> false);
    }

    @Override
    public CompletionStage<SchedulePause> pauseSchedule(Principal by, String schedule) {
      return answer(() -> new SchedulePause(FakeBackendState.T, by.id()));
    }

    @Override
    public CompletionStage<Optional<Instant>> resumeSchedule(String tenant, String schedule) {
      return answer(Optional::empty);
    }

    @Override
    public CompletionStage<Map<String, List<ValidationError>>> findWarnings(
        String tenant, List<String> digests) {
      return answer(Map::of);
    }

    @Override
    public CompletionStage<Validated> validate(
        String tenant, String text, Permissions rights, Visibility visibility) {
      return answer(
          () -> new Validated(FAULTS.subList(0, text.contains("bad") ? 1 : 0), List.of()));
    }

    @Override
    public CompletionStage<Evaluated> evaluate(
        String tenant,
        String expression,
        JsonNode input,
        Map<String, JsonNode> variables,
        Instant now) {
      return answer(
          () ->
              expression.equals(".")
                  ? new Evaluated(Optional.of(input), Optional.empty())
                  : new Evaluated(Optional.empty(), Optional.of("is wrong")));
    }

    @Override
    public CompletionStage<DryRunResult> dryRun(DryRun request) {
      return answer(
          () ->
              new DryRunResult(
                  RunStatus.COMPLETED,
                  Optional.of(request.input()),
                  Optional.empty(),
                  List.of(),
                  List.of(),
                  List.of(),
                  List.of(),
                  false));
    }
  }

  private final class McpServers implements McpServerCatalog {
    @Override
    public CompletionStage<McpServerStatus> put(String tenant, McpServerDefinition server) {
      return unsupported();
    }

    @Override
    public CompletionStage<?> recordOffer(
        McpServerStatus checked, Optional<JsonNode> offer, Optional<String> trouble) {
      return unsupported();
    }

    @Override
    public CompletionStage<?> recordAccountOffer(
        String tenant, String server, String principal, Map<String, JsonNode> items) {
      return unsupported();
    }

    @Override
    public CompletionStage<?> acceptChanges(String tenant, String server, List<String> items) {
      return unsupported();
    }

    @Override
    public CompletionStage<?> delete(String tenant, String server) {
      return unsupported();
    }

    @Override
    public CompletionStage<List<McpServerStatus>> list(String tenant, Optional<String> server) {
      return answer(List::of);
    }

    @Override
    public CompletionStage<List<McpServerStatus>> listAll() {
      return answer(List::of);
    }

    @Override
    public CompletionStage<Listing> listing(String tenant) {
      return answer(() -> new Listing(0, List.of(), Map.of(), DefinitionOwners.NONE));
    }
  }

  private <T> CompletionStage<T> answer(Supplier<T> result) {
    return policy.receive(
        world.awake
            ? CompletableFuture.supplyAsync(result, Runnable::run)
            : new CompletableFuture<>());
  }

  private <T> CompletionStage<T> refuse(Refusal refusal) {
    return policy.receive(CompletableFuture.failedStage(new RefusalException(refusal)));
  }

  private <T> CompletionStage<T> unsupported() {
    return refuse(new Refusal.Conflict("The fake catalog does not support this request."));
  }

  private static String key(String tenant, String kind, String name) {
    return tenant + "|" + kind + "||" + name + "|1";
  }

  private CompletionStage<Saved> store(String key, CatalogResource resource) {
    return answer(() -> new Saved(resource, world.catalog.put(key, resource) == null));
  }

  private List<CatalogResource> startingWith(String prefix) {
    return world.catalog.entrySet().stream()
        .filter(it -> it.getKey().startsWith(prefix))
        .map(Map.Entry::getValue)
        .toList();
  }

  private CompletionStage<Found> find(String prefix) {
    List<CatalogResource> all = startingWith(prefix);
    return all.isEmpty()
        ? refuse(new Refusal.NotFound("no " + prefix))
        : answer(() -> new Found(all.getFirst()));
  }

  private CompletionStage<Page> page(String prefix, int limit) {
    List<CatalogResource> all = startingWith(prefix);
    Optional<String> next = Optional.of("more").filter(_ -> all.size() > limit);
    return answer(() -> new Page(all.stream().limit(limit).toList(), next));
  }

  private CompletionStage<String> remove(String key) {
    return world.catalog.remove(key) == null
        ? refuse(new Refusal.NotFound("no " + key))
        : answer(() -> key);
  }
}
