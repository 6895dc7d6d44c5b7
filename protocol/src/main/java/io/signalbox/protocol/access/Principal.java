package io.signalbox.protocol.access;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * An authenticated caller within a tenant.
 *
 * @param id for example {@code user:carol}, {@code service:ci} or {@code hook:github}
 * @param localAdmin whether this is the key that local mode created for its single user
 * @param granted its permissions; absent if only the built-in roles are known
 * @param onBehalfOf the principal for which it acts; it then has only the permissions that both
 *     have
 * @param scopes the limit that its credential sets, which {@code granted} already includes
 * @param membership its teams, and the team and end user of its request
 */
public record Principal(
    String tenant,
    String id,
    Set<String> roles,
    boolean localAdmin,
    Optional<Permissions> granted,
    Optional<Caller.Behalf> onBehalfOf,
    Optional<Permissions> scopes,
    Membership membership) {
  public Principal {
    roles = Set.copyOf(roles);
    // Nodes of earlier versions send no membership.
    membership = Objects.requireNonNullElse(membership, Membership.NONE);
  }

  /** Creates a principal whose permissions have not been resolved to roles and scopes. */
  public Principal(
      String tenant,
      String id,
      Set<String> roles,
      boolean localAdmin,
      Optional<Permissions> granted,
      Optional<Caller.Behalf> onBehalfOf) {
    this(tenant, id, roles, localAdmin, granted, onBehalfOf, Optional.empty(), Membership.NONE);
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
    List<CausingPerson> issuer =
        membership
            .keyIssuer()
            .map(it -> new CausingPerson(it, CausingPerson.Via.KEY, Optional.empty()))
            .stream()
            .toList();
    var held = Optional.of(roles);
    var client = membership.client();
    boolean isBrowser = membership.browser().isPresent();
    return new Caller(
            id, held, onBehalfOf, scopes, Optional.empty(), Optional.empty(), client, isBrowser)
        .withOwner(owner().withCausedBy(issuer));
  }

  /** Returns the owner of everything that the principal's request creates. */
  public Owner owner() {
    return new Owner(id, membership.payingTeam().or(() -> TeamNames.of(id)), membership.endUser());
  }

  /** Returns a copy with another membership. */
  public Principal with(Membership other) {
    return new Principal(tenant, id, roles, localAdmin, granted, onBehalfOf, scopes, other);
  }

  /** Returns a copy with another spelling of its ID. */
  public Principal withId(String other) {
    return new Principal(tenant, other, roles, localAdmin, granted, onBehalfOf, scopes, membership);
  }

  /** Returns a copy with other roles. Use it before the roles are resolved to permissions. */
  public Principal withRoles(Set<String> others) {
    return new Principal(tenant, id, others, localAdmin, granted, onBehalfOf, scopes, membership);
  }

  /** Returns whether the principal may change roles, and could therefore grant itself anything. */
  public boolean administers() {
    return rights().allowsInAllNamespaces("admin:role:write");
  }

  /** Returns whether the principal may read the audit log. */
  public boolean audits() {
    return rights().allowsInAllNamespaces("admin:audit:read");
  }

  /** Whether an approver entry ({@code role:NAME} or {@code user:ID}) names this principal. */
  public boolean matches(String approver) {
    return approverNames().anyMatch(Owner.normalize(approver)::equals);
  }

  /** Returns the entries by which an approval can name this principal. */
  public Stream<String> approverNames() {
    Stream<String> all =
        Stream.concat(roles.stream(), membership.led().stream().map(Teams::leadRoleOf));
    return Stream.concat(
        Stream.of(id, Owner.normalize(id)).distinct(), all.map(it -> "role:" + it));
  }
}
