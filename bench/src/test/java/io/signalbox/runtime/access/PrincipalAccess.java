package io.signalbox.runtime.access;

import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.protocol.access.Principal;

/** Gives the simulator {@link PrincipalResolver}, which is private to this package. */
public final class PrincipalAccess {
  private PrincipalAccess() {}

  public static Principal resolve(Principal authenticated, TenantRules rules) {
    return PrincipalResolver.resolve(authenticated, rules);
  }
}
