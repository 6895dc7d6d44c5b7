package io.signalbox.protocol.access;

import java.util.Optional;
import java.util.Set;

/**
 * An authenticated caller within a tenant.
 *
 * @param id for example {@code user:carol}, {@code service:ci} or {@code hook:github}
 * @param localAdmin whether this is the key that local mode created for its single user
 * @param granted its permissions; absent if only the built-in roles are known
 * @param onBehalfOf the principal for which it acts; it then has only the permissions that both
 *     have
 * @param scopes the limit that its credential sets, which {@code granted} already includes
 */
public record Principal(
    String tenant,
    String id,
    Set<String> roles,
    boolean localAdmin,
    Optional<Permissions> granted,
    Optional<Caller.Behalf> onBehalfOf,
    Optional<Permissions> scopes) {
  public Principal {
    roles = Set.copyOf(roles);
  }

  /** Creates a principal whose permissions have not been resolved to roles and scopes. */
  public Principal(
      String tenant,
      String id,
      Set<String> roles,
      boolean localAdmin,
      Optional<Permissions> granted,
      Optional<Caller.Behalf> onBehalfOf) {
    this(tenant, id, roles, localAdmin, granted, onBehalfOf, Optional.empty());
  }

  /** Creates a principal whose roles have their built-in permissions. */
  public Principal(String tenant, String id, Set<String> roles, boolean localAdmin) {
    this(tenant, id, roles, localAdmin, Optional.empty(), Optional.empty());
  }

  /** Returns the principal's permissions. */
  public Permissions rights() {
    if (localAdmin && onBehalfOf.isEmpty()) {
      return Permissions.ALL;
    }
    return granted.orElseGet(() -> TenantRoles.BUILT_IN.rights(roles));
  }

  /** Returns whether the principal operates the gateway and may see data that spans all tenants. */
  public boolean operator() {
    return tenant.equals("default")
        && onBehalfOf.isEmpty()
        && (localAdmin || roles.contains(Role.OPERATOR));
  }

  /** Returns the identity that is recorded in runs that the principal starts. */
  public Caller caller() {
    return new Caller(id, Optional.of(roles), onBehalfOf, scopes);
  }

  /** Whether an approver entry ({@code role:NAME} or {@code user:ID}) names this principal. */
  public boolean matches(String approver) {
    return approver.equals(id)
        || (approver.startsWith("role:") && roles.contains(approver.substring("role:".length())));
  }
}
