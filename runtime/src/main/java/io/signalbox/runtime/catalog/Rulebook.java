package io.signalbox.runtime.catalog;

import io.signalbox.protocol.access.Pattern;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.approval.StandingGrant;
import io.signalbox.protocol.guard.Guardrail;
import io.signalbox.protocol.quota.Curbs;
import io.signalbox.protocol.tool.OwnTools;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.taint.TaintPolicy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The current rules by which a tenant's runs are governed: its tools, agents, grants, budgets,
 * freezes, roles, policies and guardrails.
 */
public record Rulebook(
    long version,
    Map<String, ToolDefinition> tools,
    Map<String, AgentDefinition> agents,
    Map<String, StandingGrant> grants,
    TaintPolicy taint,
    Curbs curbs,
    Authority authority,
    Map<String, Guardrail> guardrails) {
  public Rulebook {
    tools = Map.copyOf(tools);
    agents = Map.copyOf(agents);
    grants = Map.copyOf(grants);
    guardrails = Map.copyOf(guardrails);
  }

  /** Returns a copy with different roles and policies. */
  public Rulebook with(Authority other) {
    return new Rulebook(version, tools, agents, grants, taint, curbs, other, guardrails);
  }

  /** Creates rules without guardrails. */
  public Rulebook(
      long version,
      Map<String, ToolDefinition> tools,
      Map<String, AgentDefinition> agents,
      Map<String, StandingGrant> grants,
      TaintPolicy taint,
      Curbs curbs,
      Authority authority) {
    this(version, tools, agents, grants, taint, curbs, authority, Map.of());
  }

  /**
   * Creates rules with the built-in roles and the standard taint policy, and without grants,
   * policies, guardrails or limits.
   */
  public Rulebook(
      long version, Map<String, ToolDefinition> tools, Map<String, AgentDefinition> agents) {
    this(version, tools, agents, Map.of(), TaintPolicy.STANDARD, Curbs.NONE, Authority.BUILT_IN);
  }

  /** Returns the tenant's tool with this name, or else the gateway's internal tool. */
  public Optional<ToolDefinition> tool(String name) {
    return Optional.ofNullable(tools.get(name)).or(() -> OwnTools.named(name));
  }

  /**
   * Returns the tools that an agent's definition names, in that order. A pattern matches only the
   * tenant's tools.
   */
  public List<ToolDefinition> toolsOf(AgentDefinition agent) {
    return agent.tools().stream()
        .flatMap(
            it ->
                it.contains("*")
                    ? tools.keySet().stream().filter(name -> Pattern.matches(it, name)).sorted()
                    : Stream.of(it))
        .distinct()
        .filter(it -> tools.containsKey(it) || it.startsWith(OwnTools.CREW))
        .flatMap(it -> tool(it).stream())
        .toList();
  }
}
