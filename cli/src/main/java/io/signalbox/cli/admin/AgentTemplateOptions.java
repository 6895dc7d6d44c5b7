package io.signalbox.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliNamePattern;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.TrustDeclarations;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/**
 * The options of a template that sets up an agent. They limit its guardrail and its taint rule to
 * hosted agents, or to the callers and tools of an external one.
 */
final class AgentTemplateOptions {
  @Option(
      names = "--team",
      split = ",",
      paramLabel = "TEAM",
      description = "For customer-support, the team of an external agent.")
  private List<String> teams = new ArrayList<>();

  @Option(
      names = "--principal",
      split = ",",
      paramLabel = "PRINCIPAL",
      description = "For customer-support, the principal of an external agent's key.")
  private List<String> principals = new ArrayList<>();

  @Option(
      names = "--tools",
      split = ",",
      paramLabel = "TOOL",
      description = "For customer-support, the gateway tools of an agent in a job.")
  private List<String> tools = new ArrayList<>();

  @Option(
      names = "--local-tools",
      split = ",",
      paramLabel = "TOOL",
      description = "For customer-support, the tools that the agent executes itself.")
  private List<String> localTools = new ArrayList<>();

  @Option(
      names = "--trusted",
      split = ",",
      paramLabel = "TOOL",
      description = "For customer-support, the tools to whose results outsiders cannot write.")
  private List<String> trusted = new ArrayList<>();

  /** The resources of an installation, none of which is stored yet. */
  record Resources(ObjectNode guardrail, ObjectNode taintRule, TrustDeclarations declarations) {}

  boolean isEmpty() {
    return Stream.of(teams, principals, tools, localTools, trusted).allMatch(List::isEmpty);
  }

  List<String> trusted() {
    return List.copyOf(trusted);
  }

  /** Fills in the template for these hosted agents, or for an external agent if there are none. */
  Resources fill(JsonNode template, List<String> agents, GatewayClient client) throws CliException {
    boolean hasCaller = !teams.isEmpty() || !principals.isEmpty();
    boolean hasTools = !tools.isEmpty() || !localTools.isEmpty();
    if (agents.isEmpty() ? !hasCaller || !hasTools : hasCaller || hasTools) {
      throw CliException.local(
          "The template needs either a hosted agent or an external one.",
          "Give --agent NAME. For an external agent, give --team or --principal, and --tools or --local-tools.");
    }
    requireTools(client);
    Set<String> gatewayTools = new LinkedHashSet<>(tools);
    for (String agent : agents) {
      client
          .get("/v1/agents/" + CliPathEncoder.encode(agent))
          .path("tools")
          .forEach(it -> gatewayTools.add(it.asText()));
    }

    ObjectNode guardrail = template.path("guardrail").deepCopy();
    agents.forEach(guardrail.putArray("agents")::add);
    teams.forEach(guardrail.putArray("teams")::add);
    principals.forEach(guardrail.putArray("principals")::add);
    // A local tool needs no entry, because a client always gets back the values that it sent.
    gatewayTools.forEach(guardrail.putObject("reveal").putArray("tools")::add);

    ObjectNode rule = template.path("taintRule").deepCopy();
    rule.put("external", agents.isEmpty()).set("description", template.path("description"));
    agents.forEach(rule.putArray("agents")::add);
    tools.forEach(rule.putArray("tools")::add);
    localTools.forEach(rule.putArray("localTools")::add);
    return new Resources(guardrail, rule, declare(gatewayTools, client));
  }

  private TrustDeclarations declare(Set<String> gatewayTools, GatewayClient client)
      throws CliException {
    var declarations = new TrustDeclarations(client);
    for (String tool : trusted) {
      if (includes(gatewayTools, tool)) {
        declarations.add(tool, true);
      } else if (!includes(localTools, tool)) {
        throw CliException.local(
            "'" + tool + "' in --trusted is not one of the agent's tools.",
            "Name each tool in full, without *.");
      }
    }
    declarations.addLocal(trusted.stream().filter(it -> includes(localTools, it)).toList(), true);
    return declarations;
  }

  /** A misspelt tool would go unchecked, and would receive pseudonyms. */
  private void requireTools(GatewayClient client) throws CliException {
    for (String tool : tools) {
      if (!tool.contains("*")) {
        client.get("/v1/tools/" + CliPathEncoder.encode(tool));
      }
    }
  }

  private static boolean includes(Collection<String> patterns, String tool) {
    return patterns.stream().anyMatch(it -> CliNamePattern.matches(it, tool));
  }
}
