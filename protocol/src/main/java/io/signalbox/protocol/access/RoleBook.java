package io.signalbox.protocol.access;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The roles of a tenant and the permissions that follow from them. All methods are pure. */
public record RoleBook(Map<String, Role> roles) {
  /** Contains only the built-in roles. */
  public static final RoleBook BUILT_IN = new RoleBook(Map.of());

  public RoleBook {
    roles = Map.copyOf(roles);
  }

  /**
   * Returns the roles of a principal's credential together with the roles that list it as a member.
   */
  public Set<String> rolesOf(String principal, Set<String> given) {
    Set<String> all = new HashSet<>(given);
    roles.values().stream()
        .filter(role -> role.members().contains(principal))
        .forEach(role -> all.add(role.name()));
    return all;
  }

  /** Returns the explicit and implied permissions of the given roles. */
  public Rights rights(Set<String> names) {
    if (names.contains(Role.ADMIN)) {
      return Rights.ALL;
    }
    Set<Grant> grants = new HashSet<>(implied(names));
    for (String name : names) {
      Role role = roles.get(name);
      if (role != null) {
        grants.addAll(role.grants());
      }
    }
    return new Rights(List.of(grants));
  }

  /**
   * Returns the grants that these roles imply. If the tenant defines {@code member}, every
   * principal gets that role's grants. Otherwise a member has all non-administrative permissions,
   * and a principal whose roles name a namespace, tools or agents is a member only by explicit
   * assignment, because those roles would have no effect otherwise. A principal with the role
   * {@code external} is also a member only by explicit assignment.
   */
  public Set<Grant> implied(Set<String> names) {
    boolean given = names.contains(Role.MEMBER);
    if (names.contains(Role.EXTERNAL) && !given) {
      return Set.of();
    }
    Role member = roles.get(Role.MEMBER);
    if (member != null) {
      return member.grants();
    }
    boolean narrow =
        names.stream()
            .flatMap(name -> Stream.ofNullable(roles.get(name)))
            .flatMap(role -> role.grants().stream())
            .anyMatch(Grant::isParticular);
    return Set.of(narrow && !given ? Grant.DOOR : Grant.ORDINARY);
  }
}
