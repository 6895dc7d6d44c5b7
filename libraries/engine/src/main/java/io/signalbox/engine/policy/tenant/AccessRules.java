package io.signalbox.engine.policy.tenant;

import io.signalbox.engine.policy.condition.PolicySet;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.catalog.DefinitionOwners;

/** A tenant's access rules: its roles, its policies and the owners of its definitions. */
public record AccessRules(TenantRoles roles, PolicySet policies, DefinitionOwners owners) {

  /** Creates rules for a tenant whose definitions have no owners. */
  public AccessRules(TenantRoles roles, PolicySet policies) {
    this(roles, policies, DefinitionOwners.NONE);
  }

  /** Contains only the built-in roles and no policies. */
  public static final AccessRules BUILT_IN = new AccessRules(TenantRoles.BUILT_IN, PolicySet.NONE);
}
