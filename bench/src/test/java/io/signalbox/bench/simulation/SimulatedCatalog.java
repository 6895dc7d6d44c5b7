package io.signalbox.bench.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.cache.CacheBuilder;
import io.signalbox.analysis.taint.TaintPolicy;
import io.signalbox.bench.promise.HistoryResources;
import io.signalbox.bench.promise.HistoryResources.Definition;
import io.signalbox.engine.crew.CrewCompiler;
import io.signalbox.engine.definition.DefinitionReadResult;
import io.signalbox.engine.definition.DefinitionReader;
import io.signalbox.engine.policy.condition.CompiledPolicy;
import io.signalbox.engine.policy.condition.PolicySet;
import io.signalbox.engine.policy.tenant.AccessRules;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.http.rest.access.TeamKind;
import io.signalbox.http.rest.agent.AgentKind;
import io.signalbox.http.rest.agent.McpServerKind;
import io.signalbox.http.rest.agent.ToolKind;
import io.signalbox.http.rest.connection.ReservationKind;
import io.signalbox.http.rest.governance.GuardrailKind;
import io.signalbox.http.rest.governance.PolicyKind;
import io.signalbox.http.rest.governance.TaintRuleKind;
import io.signalbox.http.rest.support.BudgetJson;
import io.signalbox.http.rest.support.BudgetScopeValidator;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.AccessSettings;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Ownership;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Team;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.access.WorkflowAuthor;
import io.signalbox.protocol.account.ConnectedAccounts;
import io.signalbox.protocol.account.ConnectionKey;
import io.signalbox.protocol.account.ConnectionTarget;
import io.signalbox.protocol.account.UserConnection;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.approval.StandingGrant;
import io.signalbox.protocol.catalog.DefinitionOwners;
import io.signalbox.protocol.connection.CredentialReservation;
import io.signalbox.protocol.connection.TenantConnections;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.freeze.CopyFreeze;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.guardrail.Guardrail;
import io.signalbox.protocol.policy.TaintRule;
import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.quota.TenantLimits;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.access.PrincipalAccess;
import io.signalbox.runtime.catalog.CatalogAccess;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Stands in for the catalog of one tenant that separates its teams. The real parsers and compilers
 * read each definition, once for all histories. A change applies on all nodes at once.
 */
final class SimulatedCatalog {
  private static final DefinitionReader READER = new DefinitionReader();
  private static final List<WorkflowDefinition> BUILT_IN = CatalogAccess.builtInWorkflows(READER);
  private static final Map<Definition, Object> PARSED =
      CacheBuilder.newBuilder().maximumSize(2000).<Definition, Object>build().asMap();

  private final Map<String, ToolDefinition> tools = new LinkedHashMap<>();
  private final Map<String, AgentDefinition> agents = new HashMap<>();
  private final List<WorkflowDefinition> workflows = new ArrayList<>(BUILT_IN);
  private final List<Budget> budgets = new ArrayList<>();
  private final Map<String, CompiledPolicy> policies = new LinkedHashMap<>();
  private final Map<String, Guardrail> guardrails = new HashMap<>();
  private final List<Teams.Version> teams = new ArrayList<>();
  private final Map<ResourceId, Ownership> owners = new LinkedHashMap<>();
  private final Map<ConnectionKey, UserConnection> connections = new HashMap<>();
  private final Map<String, CredentialReservation> reservations = new HashMap<>();
  private List<Freeze> freezes = List.of();
  private List<Freeze> copyFreeze = List.of();
  private boolean trustsKeys;
  private Optional<Instant> restoredAt = Optional.empty();
  private Map<String, StandingGrant> grants = Map.of();
  private Optional<TenantRules> rules = Optional.empty();
  private TaintPolicy taint = TaintPolicy.DEFAULTS;
  private long version;
  final boolean hasSafeDefaults;

  SimulatedCatalog(boolean hasSafeDefaults) {
    this.hasSafeDefaults = hasSafeDefaults;
  }

  void put(Definition definition) {
    if (definition.kind().equals("provider")) {
      return; // Models are called without a transport.
    }
    switch (PARSED.computeIfAbsent(definition, SimulatedCatalog::parse)) {
      case ToolDefinition it -> {
        // Each tool has a credential of its own name, which a history can reserve.
        tools.put(
            it.name(),
            it.withConfig(it.config().<ObjectNode>deepCopy().put("credential", it.name())));
        owners.put(new ResourceId(ResourceId.TOOL, it.name()), Ownership.ADMINISTRATORS);
      }
      case AgentDefinition it -> {
        agents.put(it.name(), it);
        owners.put(new ResourceId(ResourceId.AGENT, it.name()), Ownership.ADMINISTRATORS);
      }
      case WorkflowDefinition it -> {
        var author =
            new WorkflowAuthor(
                Caller.named(SimulatedGateway.ADMINISTRATOR), Optional.empty(), false, true);
        boolean isSafe = hasSafeDefaults && !definition.kind().equals("crew");
        workflows.add(isSafe ? it.deployedBy(Optional.of(author)) : it);
        owners.put(
            ResourceId.workflow(it.ref().namespace(), it.ref().name()), Ownership.ADMINISTRATORS);
      }
      case CredentialReservation it -> reservations.put(definition.name(), it);
      case TaintRule it -> taint = new TaintPolicy(List.of(it));
      case Budget it -> budgets.add(it);
      case CompiledPolicy it -> policies.put(definition.name(), it);
      case Guardrail it -> guardrails.put(it.name(), it);
      case Team it -> {
        ObjectNode team = (ObjectNode) Json.tree(it);
        team.putArray("notify").add(RequestRule.TEAM_CHANNEL);
        teams.add(new Teams.Version(Json.fromTree(team, Team.class), false));
      }
      case Object other -> throw new IllegalStateException("This is not a resource: " + other);
    }
    rules = Optional.empty();
  }

  /** Removes the policy, the guardrail, the reservation and the budget of this name. */
  void remove(String name) {
    policies.remove(name);
    guardrails.remove(name);
    reservations.remove(name);
    budgets.removeIf(it -> it.name().equals(name));
    rules = Optional.empty();
  }

  /** Stores a workflow as this person's, so that it belongs to their team. */
  void deploy(Definition definition, Principal author) {
    var workflow = (WorkflowDefinition) PARSED.computeIfAbsent(definition, SimulatedCatalog::parse);
    workflows.add(workflow.deployedBy(Optional.of(WorkflowAuthor.of(author, hasSafeDefaults))));
    owners.put(
        ResourceId.workflow(workflow.ref().namespace(), workflow.ref().name()),
        Ownership.ofNew(author));
    rules = Optional.empty();
  }

  @SuppressWarnings("NullAway") // Parsing uses none of the services that storing needs.
  private static Object parse(Definition definition) {
    String name = definition.name();
    JsonFieldReader fields = JsonFieldReader.of(definition.spec());
    return switch (definition.kind()) {
      case "tool" -> new ToolKind(null, null, null).parse(name, fields);
      case "mcp-server" ->
          CatalogAccess.toolsOf(new McpServerKind(null).parse(name, fields), offer()).getFirst();
      case "guardrail" ->
          new GuardrailKind(SimulatedGuardrails.DETECTORS, null).parse(name, fields);
      case "reservation" -> new ReservationKind().parse(fields.requiredText("credential"), fields);
      case "agent" -> new AgentKind().parse(name, fields);
      case "taint-rule" -> new TaintRuleKind().parse(name, fields);
      case "team" -> new TeamKind().parse(name, fields);
      case "budget" -> BudgetJson.parse(name, fields, new BudgetScopeValidator(Set.of()));
      case "policy" ->
          CompiledPolicy.compile(new PolicyKind().parse(name, fields)).policy().orElseThrow();
      case "workflow" -> read(definition.spec());
      case "crew" -> {
        var crew = new CrewCompiler(name, definition.spec().<ObjectNode>deepCopy().without("name"));
        yield read(crew.compile("1.0.0"));
      }
      default -> throw new IllegalArgumentException(definition.kind() + " is not simulated.");
    };
  }

  private static JsonNode offer() {
    ObjectNode offer = Json.object();
    ObjectNode tool = offer.putArray("tools").addObject().put("name", "pay");
    tool.put("description", "Pays a booking.").set("inputSchema", HistoryResources.parameters());
    return offer;
  }

  private static WorkflowDefinition read(JsonNode source) {
    return switch (READER.readStored(source)) {
      case DefinitionReadResult.Valid it -> it.definition();
      case DefinitionReadResult.Invalid it ->
          throw new IllegalArgumentException(it.errors().toString());
    };
  }

  Optional<WorkflowDefinition> findWorkflow(String namespace, String name) {
    return workflows.stream()
        .filter(it -> it.ref().namespace().equals(namespace) && it.ref().name().equals(name))
        .findFirst();
  }

  Optional<WorkflowDefinition> findWorkflow(WorkflowRef ref) {
    return workflows.stream().filter(it -> it.ref().equals(ref)).findFirst();
  }

  ToolDefinition tool(String name) {
    return Objects.requireNonNull(tools.get(name));
  }

  WorkflowDefinition byDigest(String digest) {
    return workflows.stream().filter(it -> it.digest().equals(digest)).findFirst().orElseThrow();
  }

  /** Adds a taint rule under which no call is analysed. */
  void ignoreTaint() {
    put(new Definition("taint-rule", "ignore", Json.object().put("onSteered", "ignore")));
  }

  void setGrants(Map<String, StandingGrant> current) {
    grants = current;
    rules = Optional.empty();
  }

  void setFreezes(List<Freeze> current) {
    freezes = current;
    rules = Optional.empty();
  }

  /** Makes the database a frozen copy. */
  void freezeCopy(Instant now) {
    restoredAt = Optional.of(now);
    copyFreeze =
        List.of(
            new Freeze(
                CopyFreeze.FREEZE_ID,
                Freeze.EVERYTHING,
                "",
                "It is a copy",
                "system:database",
                now));
    rules = Optional.empty();
  }

  /** Lets the copy replace its original, without releasing its earlier work. */
  void resumeCopy(boolean trusts) {
    trustsKeys = trusts;
    copyFreeze = List.of();
    rules = Optional.empty();
  }

  /** Lets the copy send all of its work. */
  void releaseCopy() {
    restoredAt = Optional.empty();
    resumeCopy(false);
  }

  /** Connects the principal to every tool that needs an account, or removes the connections. */
  void setConnected(String principal, boolean isConnected, Instant now) {
    for (ToolDefinition tool : tools.values()) {
      for (ConnectionTarget target : ConnectionTarget.of(tool).stream().toList()) {
        var key = new ConnectionKey(SimulatedCluster.TENANT, principal, target.name());
        if (isConnected) {
          String id = connections.containsKey(key) ? connections.get(key).id() : "at " + now;
          connections.put(
              key,
              new UserConnection(
                  key,
                  id,
                  principal,
                  target.binding(),
                  UserConnection.State.ACTIVE,
                  new UserConnection.Scopes(List.of(), List.of()),
                  now,
                  Optional.empty(),
                  Optional.empty()));
        } else {
          connections.remove(key);
        }
      }
    }
    rules = Optional.empty();
  }

  /** Returns a person as a request authenticates them now. */
  Principal authenticate(String id, Set<String> roles) {
    return PrincipalAccess.resolve(
        new Principal(SimulatedCluster.TENANT, id, roles, false), rules());
  }

  TenantRules rules() {
    if (rules.isEmpty()) {
      TenantRules plain = new TenantRules(++version, tools, agents);
      Teams current = new Teams(teams, true);
      var definitionOwners = new DefinitionOwners(owners, current);
      var roles = new TenantRoles(Map.of(), Set.of(), Set.of(), true, current);
      if (hasSafeDefaults) {
        var safe = new AccessSettings(true, true, Optional.of(AccessSettings.SAFE_DEFAULTS));
        roles = roles.under(safe, definitionOwners::grantsOf);
      }
      rules =
          Optional.of(
              new TenantRules(
                  plain.version(),
                  plain.tools(),
                  plain.agents(),
                  grants,
                  taint,
                  new TenantLimits(
                      budgets,
                      Stream.concat(copyFreeze.stream(), freezes.stream()).toList(),
                      restoredAt,
                      trustsKeys),
                  new AccessRules(
                      roles.with(definitionOwners::grantsOf),
                      new PolicySet(List.copyOf(policies.values())),
                      definitionOwners),
                  Map.copyOf(guardrails),
                  plain.modelRoutes(),
                  new TenantConnections(
                      Map.of(), Map.of(), List.of(), List.copyOf(reservations.values())),
                  Optional.of(new ConnectedAccounts(connections, List.of()))));
    }
    return rules.get();
  }
}
