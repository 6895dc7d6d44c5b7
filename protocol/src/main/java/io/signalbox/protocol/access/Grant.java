package io.signalbox.protocol.access;

import java.util.HashSet;
import java.util.Set;

/**
 * A permission within namespaces. Both are patterns in which {@code *} stands for any text; a
 * permission that begins with {@code admin:} is only covered by a pattern that says so.
 *
 * @param permission such as {@code run:start} or {@code tool:jira.*:call}
 */
public record Grant(String namespace, String permission) {
  private static final String ADMIN = "admin:";

  /** What is said of all tools or agents; anything else behind the first colon names some. */
  private static final Set<String> OF_ALL = Set.of("*", "read", "write", "call", "message");

  /** All that is no administration, everywhere. */
  public static final Grant ORDINARY = new Grant("*", "*");

  /**
   * To come to {@code /mcp}, and to the doors for jobs, models and A2A, where everybody sees just
   * what they may use.
   */
  public static final Grant DOOR = new Grant("*", "mcp:*");

  /** All administration, everywhere. */
  public static final Grant ADMINISTRATION = new Grant("*", ADMIN + "*");

  /**
   * Whether it names a namespace, or some tools, agents, models or memories, and so is meant to be
   * all there is.
   */
  public boolean isParticular() {
    String[] words = permission.split(":", 3);
    return !namespace.equals("*")
        || (words.length > 1
            && Set.of("tool", "agent", "model", "memory").contains(words[0])
            && !OF_ALL.contains(words[1]));
  }

  /** Whether it covers the permission in some namespace. */
  public boolean covers(String wanted) {
    return (!wanted.startsWith(ADMIN) || isOfAdministration())
        && Pattern.matches(permission, wanted);
  }

  /** Whether it covers the permission in this namespace. */
  public boolean covers(String wanted, String within) {
    return covers(wanted) && Pattern.matches(namespace, within);
  }

  /** Whether it covers the permission in every namespace there may be. */
  public boolean everywhere(String wanted) {
    return namespace.equals("*") && covers(wanted);
  }

  /** What both cover. */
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
