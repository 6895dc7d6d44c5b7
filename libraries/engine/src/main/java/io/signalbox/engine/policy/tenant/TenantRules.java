package io.signalbox.engine.policy.tenant;

import io.signalbox.analysis.taint.TaintPolicy;
import io.signalbox.engine.policy.delegation.CallDelegationCheck;
import io.signalbox.engine.policy.delegation.DefinitionReach;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.CredentialRules;
import io.signalbox.protocol.access.GlobPattern;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.account.ConnectedAccounts;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.CrewAgent;
import io.signalbox.protocol.approval.StandingGrant;
import io.signalbox.protocol.connection.TenantConnections;
import io.signalbox.protocol.guardrail.Guardrail;
import io.signalbox.protocol.mcp.McpToolMetadata;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.policy.Policy;
import io.signalbox.protocol.policy.TaintRule;
import io.signalbox.protocol.quota.ModelCallRules;
import io.signalbox.protocol.quota.TenantLimits;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The current rules by which a tenant's runs are governed: its tools, agents, grants, budgets,
 * freezes, roles, policies, guardrails, model routes, secrets and providers.
 *
 * @param accounts the connections and loans; absent where no call is sent, as in a dry run
 */
public record TenantRules(
    long version,
    Map<String, ToolDefinition> tools,
    Map<String, AgentDefinition> agents,
    Map<String, StandingGrant> grants,
    TaintPolicy taint,
    TenantLimits limits,
    AccessRules accessRules,
    Map<String, Guardrail> guardrails,
    Map<String, ModelRoute> modelRoutes,
    TenantConnections connections,
    Optional<ConnectedAccounts> accounts) {
  public TenantRules {
    tools = Map.copyOf(tools);
    agents = Map.copyOf(agents);
    grants = Map.copyOf(grants);
    guardrails = Map.copyOf(guardrails);
    modelRoutes = Map.copyOf(modelRoutes);
  }

  /** Returns a copy with different roles and policies. */
  public TenantRules with(AccessRules other) {
    return copy(version, tools, taint, other, accounts);
  }

  /** Returns a copy with different taint rules. */
  public TenantRules with(TaintPolicy other) {
    return copy(version, tools, other, accessRules, accounts);
  }

  /** Returns when the database was found to be a copy, while that copy is frozen or resumed. */
  public Optional<Instant> restoredAt() {
    return limits.restoredAt();
  }

  /** Returns the rules of a database that was found to be a copy at this time, if there is one. */
  public TenantRules withRestoredAt(Optional<Instant> foundAt) {
    return with(new TenantLimits(limits.budgets(), limits.freezes(), foundAt, limits.trustsKeys()));
  }

  /** Returns the rules that apply once a copy of the database has been released. */
  public TenantRules afterRelease() {
    return afterResume().withRestoredAt(Optional.empty());
  }

  /** Returns the rules that apply once a copy of the database has been resumed. */
  public TenantRules afterResume() {
    var freezes = limits.freezes().stream().filter(it -> !it.isOfCopy()).toList();
    return with(new TenantLimits(limits.budgets(), freezes, restoredAt(), limits.trustsKeys()));
  }

  private TenantRules with(TenantLimits others) {
    return new TenantRules(
        version,
        tools,
        agents,
        grants,
        taint,
        others,
        accessRules,
        guardrails,
        modelRoutes,
        connections,
        accounts);
  }

  /** Returns a copy that also has this tool. */
  public TenantRules withTool(ToolDefinition tool) {
    Map<String, ToolDefinition> all = new HashMap<>(tools);
    all.put(tool.name(), tool);
    return copy(version, all, taint, accessRules, accounts);
  }

  /** Returns a copy under which no call needs an account. */
  public TenantRules withoutAccounts() {
    return withAccounts(version, Optional.empty());
  }

  public TenantRules withAccounts(long newVersion, Optional<ConnectedAccounts> others) {
    return copy(newVersion, tools, taint, accessRules, others);
  }

  private TenantRules copy(
      long version,
      Map<String, ToolDefinition> tools,
      TaintPolicy taint,
      AccessRules accessRules,
      Optional<ConnectedAccounts> accounts) {
    return new TenantRules(
        version,
        tools,
        agents,
        grants,
        taint,
        limits,
        accessRules,
        guardrails,
        modelRoutes,
        connections,
        accounts);
  }

  /** Returns the check of a workflow's calls against the permissions of its author. */
  public CallDelegationCheck delegationCheck(Permissions rights, WorkflowRef workflow) {
    return new CallDelegationCheck(rights, workflow, tools, agents.keySet(), modelRoutes.keySet());
  }

  /** Returns the team that owns a tool. */
  public Optional<String> teamOfTool(String tool) {
    return accessRules.owners().ownerOf(new ResourceId(ResourceId.TOOL, tool)).team();
  }

  /** Returns whether a policy may read from a tool. A team's policy reads only the team's tools. */
  public boolean mayRead(Policy policy, String tool) {
    return policy.team().isEmpty() || policy.team().equals(teamOfTool(tool));
  }

  /** Returns the rules that apply to model calls. */
  public ModelCallRules forModelCalls(boolean metadataOnly) {
    boolean hasLocalRules =
        accessRules.policies().rules(true).anyMatch(it -> !it.localTools().isEmpty())
            || taint.rules().stream().anyMatch(TaintRule::external);
    return new ModelCallRules(
            limits,
            modelRoutes,
            metadataOnly,
            guardrails,
            hasLocalRules,
            accessRules.roles().teams())
        .withOwnLists(taint::hasOwnLists);
  }

  /**
   * Creates rules with the built-in roles and the standard taint policy, and without grants,
   * policies, guardrails or limits.
   */
  public TenantRules(
      long version, Map<String, ToolDefinition> tools, Map<String, AgentDefinition> agents) {
    this(
        version,
        tools,
        agents,
        Map.of(),
        TaintPolicy.DEFAULTS,
        TenantLimits.NONE,
        AccessRules.BUILT_IN,
        Map.of(),
        Map.of(),
        TenantConnections.NONE,
        Optional.empty());
  }

  /** Returns the rules for the use of credentials. */
  public CredentialRules credentials() {
    return new CredentialRules(connections.reservations());
  }

  /** Returns the check of the definitions that runs may use. */
  public DefinitionReach reach() {
    return new DefinitionReach(accessRules.owners(), accessRules.roles());
  }

  /** Returns the tenant's agent with this name, or else the one that stands for a crew. */
  public Optional<AgentDefinition> agent(String name) {
    return Optional.ofNullable(agents.get(name)).or(() -> CrewAgent.find(name));
  }

  /** Returns the tenant's tool with this name, or else the gateway's internal tool. */
  public Optional<ToolDefinition> tool(String name) {
    return Optional.ofNullable(tools.get(name)).or(() -> InternalTools.find(name));
  }

  /**
   * Returns the tools that an agent's definition names, in that order. A pattern matches only the
   * tenant's tools that are meant for models.
   */
  public List<ToolDefinition> toolsOf(AgentDefinition agent) {
    return agent.tools().stream()
        .flatMap(it -> it.contains("*") ? toolsMatching(it) : Stream.of(it))
        .distinct()
        .filter(it -> tools.containsKey(it) || it.startsWith(InternalTools.CREW))
        .filter(it -> reach().offers(agent, it))
        .flatMap(it -> tool(it).stream())
        .toList();
  }

  private Stream<String> toolsMatching(String pattern) {
    return tools.values().stream()
        .filter(tool -> !tool.config().has(McpToolMetadata.APP_ONLY))
        .map(ToolDefinition::name)
        .filter(name -> GlobPattern.matches(pattern, name))
        .sorted();
  }

  /** Returns the agents that a name or a pattern in an agent's definition reaches. */
  public Stream<String> agentsOf(String agent, String entry) {
    return (entry.contains("*") ? agents.keySet().stream() : Stream.of(entry))
        .filter(it -> GlobPattern.matches(entry, it) && agents.containsKey(it))
        .filter(it -> reach().ofAgent(agent, entry, new ResourceId(ResourceId.AGENT, it)));
  }

  /** Returns whether the tenant has turned on the safe defaults. */
  public boolean hasSafeDefaults() {
    return accessRules.roles().hasSafeDefaults();
  }

  /** Returns whether owners limit what people see and which sessions and memories a run uses. */
  public boolean separatesTeams() {
    return accessRules().roles().teams().separated();
  }
}
