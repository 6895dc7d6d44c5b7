package io.signalbox.runtime.access;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Grant;
import io.signalbox.protocol.access.Membership;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.access.TenantRoles;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Resolves a principal's roles to its current permissions in its tenant. All methods are pure. */
final class PrincipalResolver {
  /** Keys are compared by identity, so an entry lasts only while its credential is cached. */
  private static final Cache<Principal, Resolution> RESOLVED =
      CacheBuilder.newBuilder().weakKeys().maximumSize(10_000).build();

  private record Resolution(TenantRoles roles, Principal principal) {}

  /** The most that the turn of an agent or a crew can need from its caller. */
  private static final Permissions CHAT =
      new Permissions(
          List.of(
              Stream.of(
                      "agent:*:message",
                      "run:start",
                      "tool:*:call",
                      "model:*:call",
                      "memory:*",
                      Grant.PROVIDER_TOOLS.permission())
                  .map(it -> new Grant("*", it))
                  .collect(Collectors.toSet())));

  /**
   * Returns a key's holder as its browser token acts, before its roles are resolved. An
   * administrator counts as a member, so that no policy or grant for administrators applies.
   */
  static Principal limitToChat(Principal backend) {
    return new Principal(
        backend.tenant(),
        backend.id(),
        backend.roles().stream()
            .filter(it -> !it.equals(Role.OPERATOR))
            .map(it -> it.equals(Role.ADMIN) ? Role.MEMBER : it)
            .collect(Collectors.toSet()),
        false,
        Optional.of(backend.granted().map(CHAT::intersect).orElse(CHAT)),
        Optional.empty(),
        Optional.empty(),
        backend.membership());
  }

  /**
   * Returns the principal with all its roles and permissions, still limited by the scopes of its
   * key.
   */
  @SuppressWarnings("ReferenceEquality") // Every change of the rules makes a new object.
  static Principal resolve(Principal authenticated, TenantRules rules) {
    TenantRoles roles = rules.accessRules().roles();
    Resolution known = RESOLVED.getIfPresent(authenticated);
    if (known == null || known.roles() != roles) {
      known = new Resolution(roles, applyRoles(authenticated, roles));
      RESOLVED.put(authenticated, known);
    }
    return known.principal();
  }

  private static Principal applyRoles(Principal authenticated, TenantRoles tenantRoles) {
    Teams teams = tenantRoles.teams();
    Membership membership = teams.resolve(authenticated.id(), authenticated.membership());
    // Only a team decides who its members are, so a credential cannot name the team's role.
    var withoutTeams = authenticated.roles().stream().filter(it -> teams.findByRole(it).isEmpty());
    Set<String> explicit = withoutTeams.collect(Collectors.toCollection(HashSet::new));
    if (teams.limitsGroups(membership.groups())) {
      explicit.add(Role.RESTRICTED);
    }
    Set<String> roles = tenantRoles.rolesOf(authenticated.id(), explicit, membership.teams());
    Permissions permissions =
        authenticated.localAdmin()
            ? Permissions.ALL
            : tenantRoles.rightsOf(authenticated.id(), roles);
    return new Principal(
        authenticated.tenant(),
        authenticated.id(),
        roles,
        authenticated.localAdmin(),
        Optional.of(authenticated.granted().map(permissions::intersect).orElse(permissions)),
        authenticated.onBehalfOf(),
        authenticated.granted(),
        membership);
  }

  /**
   * Returns the principal acting on behalf of another. It has only the permissions that both have,
   * and is never the local administrator.
   */
  static Principal onBehalfOf(
      Principal by, String other, Set<String> credentialRoles, TenantRules rules) {
    TenantRoles tenantRoles = rules.accessRules().roles();
    Set<String> roles = tenantRoles.rolesOf(other, credentialRoles);
    var granted = Optional.of(by.rights().intersect(tenantRoles.rights(roles)));
    var behalf = Optional.of(new Caller.Behalf(other, roles));
    return new Principal(
        by.tenant(), by.id(), by.roles(), false, granted, behalf, by.scopes(), by.membership());
  }
}
