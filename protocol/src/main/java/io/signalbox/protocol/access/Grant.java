package io.signalbox.protocol.access;

import java.util.HashSet;
import java.util.Set;

/**
 * A permission within namespaces. Both are patterns in which {@code *} matches any text. A
 * permission that begins with {@code admin:} is covered only by a pattern with the same prefix.
 *
 * @param permission for example {@code run:start} or {@code tool:jira.*:call}
 */
public record Grant(String namespace, String permission) {
  private static final String ADMIN = "admin:";

  /**
   * Actions that apply to all tools or agents. Any other text after the first colon names specific
   * ones.
   */
  private static final Set<String> OF_ALL = Set.of("*", "read", "write", "call", "message");

  /** All non-administrative permissions in all namespaces. */
  public static final Grant ORDINARY = new Grant("*", "*");

  /**
   * Access to {@code /mcp} and to the endpoints for jobs, models and A2A, where callers see only
   * the resources that they may use.
   */
  public static final Grant DOOR = new Grant("*", "mcp:*");

  /** All administrative permissions in all namespaces. */
  public static final Grant ADMINISTRATION = new Grant("*", ADMIN + "*");

  /**
   * Returns whether the grant names a namespace or specific tools, agents, models or memories. Such
   * a grant is meant to be exhaustive.
   */
  public boolean isParticular() {
    String[] words = permission.split(":", 3);
    return !namespace.equals("*")
        || (words.length > 1
            && Set.of("tool", "agent", "model", "memory").contains(words[0])
            && !OF_ALL.contains(words[1]));
  }

  /** Returns whether the grant covers the permission in at least one namespace. */
  public boolean covers(String wanted) {
    return (!wanted.startsWith(ADMIN) || isOfAdministration())
        && Pattern.matches(permission, wanted);
  }

  /** Returns whether the grant covers the permission in the given namespace. */
  public boolean covers(String wanted, String within) {
    return covers(wanted) && Pattern.matches(namespace, within);
  }

  /** Returns whether the grant covers the permission in every possible namespace. */
  public boolean everywhere(String wanted) {
    return namespace.equals("*") && covers(wanted);
  }

  /** Returns the intersection of two grants. */
  Set<Grant> and(Grant other, Overlap overlap) {
    if (isOfAdministration() != other.isOfAdministration()) {
      return Set.of();
    }
    Set<Grant> both = new HashSet<>();
    Set<String> permissions = overlap.of(permission, other.permission);
    for (String where :
        permissions.isEmpty() ? permissions : overlap.of(namespace, other.namespace)) {
      permissions.forEach(what -> both.add(new Grant(where, what)));
    }
    both.removeIf(it -> it.isOfAdministration() != isOfAdministration());
    return both;
  }

  private boolean isOfAdministration() {
    return permission.startsWith(ADMIN);
  }
}
