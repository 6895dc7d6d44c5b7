package io.signalbox.engine.policy;

import io.signalbox.engine.policy.condition.PolicySet;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.GlobPattern;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.catalog.DefinitionOwners;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.local.ToolLocation;
import io.signalbox.protocol.mcp.McpToolNames;
import io.signalbox.protocol.policy.Policy;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A call that the client executes itself, as the policy checks see it.
 *
 * @param isGatewayTool whether the call is made in a job and has the name of a gateway tool, so
 *     that it is expected at the job's MCP endpoint
 * @param folders the folders that count as part of the workspace beside the working directory
 */
public record LocalTarget(LocalToolCall call, boolean isGatewayTool, List<String> folders) {

  /** Matches the prefix that clients derive from the name of the gateway's MCP server. */
  private static final Pattern SERVER_PREFIX =
      Pattern.compile("^(?i:mcp_{1,2})?(?i:signalbox|gateway)(?:__|[_.-])");

  private static final Pattern NOT_PORTABLE = Pattern.compile("[^A-Za-z0-9_-]");

  /** Describes a call in the workspace that its client states. */
  public LocalTarget(LocalToolCall call, boolean isGatewayTool) {
    this(call, isGatewayTool, List.of());
  }

  /** Describes a call by its name alone. Outside a job, every call is local. */
  public static LocalTarget of(LocalToolCall call, TenantRules rules, boolean inJob) {
    return new LocalTarget(call, inJob && namesGatewayTool(call.qualifiedName(), rules));
  }

  /** Describes a call in this caller's job. */
  public static LocalTarget inJob(LocalToolCall call, TenantRules rules, Caller caller) {
    return new LocalTarget(
        call, locate(call.qualifiedName(), rules, caller) == ToolLocation.GATEWAY);
  }

  /**
   * Returns where a job executes the tool of this name. Nothing that another team defines or shares
   * makes a local tool pass for the gateway's.
   */
  public static ToolLocation locate(String name, TenantRules rules, Caller caller) {
    if (namesWorkflow(name)) {
      return ToolLocation.GATEWAY;
    }
    boolean isPrefixed = SERVER_PREFIX.matcher(name).find();
    return findNamed(name, rules)
        .filter(it -> mayUse(it, rules, caller))
        .map(
            it ->
                isPrefixed || isChosen(it, rules, caller)
                    ? ToolLocation.GATEWAY
                    : ToolLocation.EITHER)
        .max(Comparator.naturalOrder())
        .orElse(ToolLocation.CLIENT);
  }

  /** Returns whether the caller may call this tool or agent. */
  public static boolean mayUse(ResourceId id, TenantRules rules, Caller caller) {
    return rules.reach().ofCaller(caller, id)
        && caller
            .rights(rules.accessRules().roles())
            .map(it -> allows(it, id.kind(), id.name()))
            .orElse(true);
  }

  private static boolean allows(Permissions rights, String kind, String name) {
    return rights.allowsInAnyNamespace(
        kind + ":" + name + (kind.equals(ResourceId.AGENT) ? ":message" : ":call"));
  }

  /** Returns whether an administrator, the caller or its team has defined or named the tool. */
  private static boolean isChosen(ResourceId id, TenantRules rules, Caller caller) {
    DefinitionOwners owners = rules.accessRules().owners();
    Owner owner = owners.ownerOf(id);
    return owner.equals(Owner.ADMINISTRATORS)
        || owner.principal().equals(caller.id())
        || owner.team().filter(caller.teams(owners.teams())::contains).isPresent()
        || owners.isGranted(Visibility.ofTeam(caller.owner()), id)
        || caller.scopes().filter(it -> !allows(it, id.kind(), "*")).isPresent();
  }

  /** Returns whether a client may offer one of the gateway's tools or agents under this name. */
  public static boolean namesGatewayTool(String name, TenantRules rules) {
    return namesWorkflow(name) || findNamed(name, rules).findAny().isPresent();
  }

  private static boolean namesWorkflow(String name) {
    String bare = SERVER_PREFIX.matcher(name).replaceFirst("");
    return bare.length() < name.length()
        && (bare.startsWith("workflow_") || bare.startsWith("workflow."));
  }

  private static Stream<ResourceId> findNamed(String name, TenantRules rules) {
    String bare = SERVER_PREFIX.matcher(name).replaceFirst("");
    Predicate<String> isMeant =
        it -> isOfferedAs(it, name) || (!bare.equals(name) && isOfferedAs(it, bare));
    return Stream.concat(
        rules.tools().keySet().stream()
            .filter(isMeant)
            .map(it -> new ResourceId(ResourceId.TOOL, it)),
        rules.agents().keySet().stream()
            .filter(it -> isMeant.test("agent." + it))
            .map(it -> new ResourceId(ResourceId.AGENT, it)));
  }

  /** Returns whether a client may offer this gateway tool under the name. */
  public static boolean isNameOf(String tool, String name) {
    return isOfferedAs(tool, name)
        || isOfferedAs(tool, SERVER_PREFIX.matcher(name).replaceFirst(""));
  }

  /** The MCP endpoint replaces the characters that models reject, and may append a digest. */
  private static boolean isOfferedAs(String tool, String name) {
    if (name.isEmpty() || name.charAt(0) != tool.charAt(0)) {
      return false;
    }
    String portable = NOT_PORTABLE.matcher(tool).replaceAll("_");
    int suffix = name.lastIndexOf('_');
    return name.equals(tool)
        || name.equals(portable)
        || (suffix > 0
            && portable.startsWith(name.substring(0, suffix))
            && name.substring(suffix + 1).equals(McpToolNames.shortDigest(tool)));
  }

  /**
   * Returns whether the rule's {@code localTools} match. Case is ignored, because some clients
   * correct it. The pattern {@code *} means every local tool, so it leaves out gateway tools.
   */
  public boolean isNamedBy(Policy.Rule rule) {
    if (rule.localTools().isEmpty()) {
      return false;
    }
    List<String> names = call.names().map(it -> it.strip().toLowerCase(Locale.ROOT)).toList();
    return rule.localTools().stream()
        .filter(pattern -> !(isGatewayTool && pattern.equals("*")))
        .map(pattern -> pattern.toLowerCase(Locale.ROOT))
        .anyMatch(pattern -> names.stream().anyMatch(it -> GlobPattern.matches(pattern, it)));
  }

  /** Returns whether the call is left to the job's MCP endpoint, because no rule names it. */
  public boolean isDecidedElsewhere(PolicySet policies) {
    return isGatewayTool
        && Stream.concat(policies.rules(true), policies.rules(false)).noneMatch(this::isNamedBy);
  }

  /** Returns a definition that stands in for the tool, whose effects the gateway does not know. */
  public ToolDefinition definition() {
    return definition(call.name());
  }

  /** Returns that definition for a tool of this name. */
  public static ToolDefinition definition(String name) {
    return new ToolDefinition(
        name,
        LocalToolCall.KIND,
        "A tool that the client executes itself.",
        Json.object().put("type", "object"),
        Optional.empty(),
        ToolRisk.WRITE,
        OnUnknownOutcome.ASK,
        Duration.ZERO,
        List.of(),
        Json.object());
  }
}
