package io.signalbox.runtime.policy;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.GlobPattern;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.mcp.McpToolNames;
import io.signalbox.protocol.policy.Policy;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import io.signalbox.runtime.catalog.TenantRules;
import io.signalbox.runtime.policy.condition.PolicySet;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A call that the client executes itself, as the policy checks see it.
 *
 * @param isGatewayTool whether the call is made in a job and has the name of a gateway tool, so
 *     that it is expected at the job's MCP endpoint
 */
public record LocalTarget(LocalToolCall call, boolean isGatewayTool) {

  /** Matches the prefix that clients derive from the name of the gateway's MCP server. */
  private static final Pattern SERVER_PREFIX =
      Pattern.compile("^(?i:mcp_{1,2})?(?i:signalbox|gateway)(?:__|[_.-])");

  private static final Pattern NOT_PORTABLE = Pattern.compile("[^A-Za-z0-9_-]");

  /** Describes a call in a job, or outside one, where every call is local. */
  public static LocalTarget of(LocalToolCall call, TenantRules rules, boolean inJob) {
    return new LocalTarget(call, inJob && namesGatewayTool(call.qualifiedName(), rules));
  }

  /** Returns whether a client may offer one of the gateway's tools or agents under this name. */
  public static boolean namesGatewayTool(String name, TenantRules rules) {
    String bare = SERVER_PREFIX.matcher(name).replaceFirst("");
    boolean isPrefixed = bare.length() < name.length();
    return (isPrefixed && (bare.startsWith("workflow_") || bare.startsWith("workflow.")))
        || Stream.concat(
                rules.tools().keySet().stream(),
                rules.agents().keySet().stream().map("agent."::concat))
            .anyMatch(tool -> isOfferedAs(tool, name) || (isPrefixed && isOfferedAs(tool, bare)));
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
