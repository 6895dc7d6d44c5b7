package io.signalbox.engine.policy.delegation;

import java.util.Optional;

/**
 * A permission that a workflow needs and its author lacks.
 *
 * @param namespace the namespace in which it is needed; absent if no single namespace decides
 */
public record MissingPermission(String permission, Optional<String> namespace) {
  /** Returns the rule that a refusal names. */
  public String rule() {
    return "permission:" + permission;
  }

  /** Returns the permission and its namespace as a phrase. */
  public String describe() {
    return "the permission "
        + permission
        + namespace.map(it -> " in the namespace " + it).orElse("");
  }

  /** Returns whether a name in it contains an expression, so that only a run can check it. */
  boolean isComputed() {
    return permission.contains("${") || namespace.filter(it -> it.contains("${")).isPresent();
  }
}
