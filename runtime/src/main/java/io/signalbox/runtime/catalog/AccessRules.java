package io.signalbox.runtime.catalog;

import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.runtime.policy.condition.PolicySet;

/** A tenant's access rules: its roles and policies. */
public record AccessRules(TenantRoles roles, PolicySet policies) {
  /** Contains only the built-in roles and no policies. */
  public static final AccessRules BUILT_IN = new AccessRules(TenantRoles.BUILT_IN, PolicySet.NONE);
}
