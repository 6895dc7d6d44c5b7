package io.signalbox.protocol.access;

import java.util.HashSet;
import java.util.Set;

/**
 * A permission within namespaces. Both are patterns in which {@code *} matches any text. A
 * permission that begins with {@code admin:} is covered only by a pattern with the same prefix. The
 * same holds for {@code provider-tool:}.
 *
 * @param permission for example {@code run:start} or {@code tool:jira.*:call}
 */
public record Grant(String namespace, String permission) {
  private static final String ADMIN = "admin:";

  /** The prefix of the permissions for tools that run at a model's provider. */
  static final String PROVIDER_TOOL = "provider-tool:";

  /**
   * Actions that apply to all tools or agents. Any other text after the first colon names specific
   * ones.
   */
  private static final Set<String> GENERIC_ACTIONS =
      Set.of("*", "read", "write", "call", "message");

  /** All tools that run at a model's provider. */
  public static final Grant PROVIDER_TOOLS = new Grant("*", PROVIDER_TOOL + "*");

  /** All permissions in all namespaces, except administration and the tools of providers. */
  public static final Grant ORDINARY = new Grant("*", "*");

  /**
   * Access to {@code /mcp} and to the endpoints for jobs, models and A2A, where callers see only
   * the resources that they may use.
   */
  public static final Grant ENDPOINT_ACCESS = new Grant("*", "mcp:*");

  /** All administrative permissions in all namespaces. */
  public static final Grant ADMINISTRATION = new Grant("*", ADMIN + "*");

  /**
   * Returns whether the grant names a namespace or specific tools, agents, models or memories. Such
   * a grant is meant to be exhaustive.
   */
  public boolean isParticular() {
    String[] parts = permission.split(":", 3);
    return !namespace.equals("*")
        || (parts.length > 1
            && Set.of("tool", "agent", "model", "memory").contains(parts[0])
            && !GENERIC_ACTIONS.contains(parts[1]));
  }

  /** Returns whether the grant covers the permission in at least one namespace. */
  public boolean covers(String required) {
    return (!required.startsWith(ADMIN) || isAdministrative())
        && (!required.startsWith(PROVIDER_TOOL) || canCoverProviderTools())
        && GlobPattern.matches(permission, required);
  }

  /** Returns whether the grant covers the permission in the given namespace. */
  public boolean covers(String required, String targetNamespace) {
    return covers(required) && GlobPattern.matches(namespace, targetNamespace);
  }

  /** Returns whether the grant covers the permission in every possible namespace. */
  public boolean coversAllNamespaces(String required) {
    return namespace.equals("*") && covers(required);
  }

  /** Returns the intersection of two grants. */
  Set<Grant> intersect(Grant other, GlobIntersection overlap) {
    if (isAdministrative() != other.isAdministrative()) {
      return Set.of();
    }
    Set<Grant> intersection = new HashSet<>();
    Set<String> permissions = overlap.of(permission, other.permission);
    for (String commonNamespace :
        permissions.isEmpty() ? permissions : overlap.of(namespace, other.namespace)) {
      permissions.forEach(
          commonPermission -> intersection.add(new Grant(commonNamespace, commonPermission)));
    }
    intersection.removeIf(it -> it.isAdministrative() != isAdministrative());
    if (!canCoverProviderTools() || !other.canCoverProviderTools()) {
      intersection.removeIf(it -> it.permission.startsWith(PROVIDER_TOOL));
    }
    return intersection;
  }

  private boolean isAdministrative() {
    return permission.startsWith(ADMIN);
  }

  private boolean canCoverProviderTools() {
    return permission.startsWith(PROVIDER_TOOL);
  }
}
