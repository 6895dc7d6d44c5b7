package io.signalbox.engine.run.interpreter.decision;

import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.run.ReplayMode;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Applies a replay's own tools, agents and model to its tenant's rules. It is pure. */
public final class ReplayRules {
  private ReplayRules() {}

  /** Returns the rules by which a run is decided. Outside a replay they are the tenant's. */
  public static TenantRules of(TenantRules rules, Optional<ReplayMode> replay) {
    if (replay.isEmpty()) {
      return rules;
    }
    ReplayMode mode = replay.get();
    Map<String, ToolDefinition> tools = rules.tools();
    if (mode.tools().stream().anyMatch(it -> rules.tool(it.name()).isEmpty())) {
      tools = new HashMap<>(tools);
      for (ToolDefinition tool : mode.tools()) {
        if (rules.tool(tool.name()).isEmpty()) {
          tools.put(tool.name(), tool);
        }
      }
    }
    Map<String, AgentDefinition> agents = new HashMap<>(rules.agents());
    mode.agents().stream()
        .map(it -> Json.fromTree(it, AgentDefinition.class))
        .forEach(it -> agents.put(it.name(), it));
    // A remote agent is called as a tool, so it has no model to replace.
    var model = mode.modelTarget().otherModel();
    if (model.isPresent()) {
      agents.replaceAll(
          (_, it) -> it.model().startsWith("a2a/") ? it : it.with(model.get(), it.outputSchema()));
    }
    return new TenantRules(
        rules.version(),
        tools,
        agents,
        rules.grants(),
        rules.taint(),
        rules.limits(),
        rules.accessRules(),
        rules.guardrails(),
        rules.modelRoutes(),
        rules.connections(),
        Optional.empty());
  }
}
