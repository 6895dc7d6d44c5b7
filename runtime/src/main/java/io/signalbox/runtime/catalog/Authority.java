package io.signalbox.runtime.catalog;

import io.signalbox.protocol.access.RoleBook;
import io.signalbox.runtime.policy.Policies;

/** A tenant's access rules: its roles and policies. */
public record Authority(RoleBook roles, Policies policies) {
  /** Contains only the built-in roles and no policies. */
  public static final Authority BUILT_IN = new Authority(RoleBook.BUILT_IN, Policies.NONE);
}
