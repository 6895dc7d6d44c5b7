package io.signalbox.protocol.access;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The roles of a tenant and the permissions that follow from them. All methods are pure. */
public record TenantRoles(Map<String, Role> roles) {
  /** Contains only the built-in roles. */
  public static final TenantRoles BUILT_IN = new TenantRoles(Map.of());

  public TenantRoles {
    roles = Map.copyOf(roles);
  }

  /**
   * Returns the roles of a principal's credential together with the roles that list it as a member.
   */
  public Set<String> rolesOf(String principal, Set<String> explicit) {
    Set<String> all = new HashSet<>(explicit);
    roles.values().stream()
        .filter(role -> role.members().contains(principal))
        .forEach(role -> all.add(role.name()));
    return all;
  }

  /** Returns the explicit and implied permissions of the given roles. */
  public Permissions rights(Set<String> names) {
    if (names.contains(Role.ADMIN)) {
      return Permissions.ALL;
    }
    Set<Grant> grants = new HashSet<>(impliedGrants(names));
    for (String name : names) {
      Role role = roles.get(name);
      if (role != null) {
        grants.addAll(role.grants());
      }
    }
    return new Permissions(List.of(grants));
  }

  /**
   * Returns the grants that these roles imply. If the tenant defines {@code member}, every
   * principal gets that role's grants. Otherwise a member has all non-administrative permissions,
   * and a principal whose roles name a namespace, tools or agents is a member only by explicit
   * assignment, because those roles would have no effect otherwise. A principal with the role
   * {@code external} is also a member only by explicit assignment.
   */
  public Set<Grant> impliedGrants(Set<String> names) {
    boolean explicit = names.contains(Role.MEMBER);
    if (names.contains(Role.EXTERNAL) && !explicit) {
      return Set.of();
    }
    Role member = roles.get(Role.MEMBER);
    if (member != null) {
      return member.grants();
    }
    boolean hasSpecificGrants =
        names.stream()
            .flatMap(name -> Stream.ofNullable(roles.get(name)))
            .flatMap(role -> role.grants().stream())
            .anyMatch(Grant::isParticular);
    return Set.of(hasSpecificGrants && !explicit ? Grant.ENDPOINT_ACCESS : Grant.ORDINARY);
  }
}
