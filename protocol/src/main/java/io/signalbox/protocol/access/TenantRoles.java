package io.signalbox.protocol.access;

import com.google.common.collect.Sets;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The roles of a tenant and the permissions that follow from them. Deleting a role, or removing
 * permissions or members from it, never gives a principal the default permissions of a member. All
 * methods are pure.
 *
 * @param roles the roles that are currently defined
 * @param exclusive the names of the roles that are exclusive or ever were, including deleted ones
 * @param restricted the principals that an exclusive role lists as members or ever listed
 * @param settings the access settings as they are stored
 * @param teams the teams, each of which gives its members a role
 * @param safeDefaults present if the tenant has turned them on
 */
public record TenantRoles(
    Map<String, Role> roles,
    Set<String> exclusive,
    Set<String> restricted,
    AccessSettings settings,
    Teams teams,
    Optional<SafeDefaults> safeDefaults) {
  /** Contains only the built-in roles. */
  public static final TenantRoles BUILT_IN = new TenantRoles(Map.of());

  /** What a team's members may do while teams are separated. Owners then limit it to their own. */
  private static final Set<Grant> TEAMWORK =
      grants(
          "agent:* approval:* blob:read change:read event:write incident:search mcp:* memory:* model-call:read"
              + " openapi-service:* run:* schedule:read searche:* suite:* summary:read thread:read tool:read"
              + " tool:write usage:read workflow:*");

  private static final Set<Grant> APPROVING = grants("approval:* change:read summary:read");

  /** The exclusive roles that a tenant has unless it defines a role of the same name. */
  private static final Map<String, Set<Grant>> READY =
      Map.of(
          Role.FINANCE,
          grants("admin:budget:read admin:team:read admin:usage:read summary:read usage:read"),
          Role.AUDITOR,
          grants("*:read admin:*:read incident:search"));

  public TenantRoles {
    roles = Map.copyOf(roles);
    var exclusiveRoles = roles.values().stream().filter(Role::isExclusive);
    exclusive =
        Stream.concat(exclusive.stream(), exclusiveRoles.map(Role::name))
            .filter(name -> !name.equals(Role.MEMBER))
            .collect(Collectors.toUnmodifiableSet());
    restricted = Set.copyOf(restricted);
  }

  /** Creates the roles of a tenant without the safe defaults. */
  public TenantRoles(
      Map<String, Role> roles,
      Set<String> exclusive,
      Set<String> restricted,
      boolean memberDefault,
      Teams teams) {
    this(
        roles,
        exclusive,
        restricted,
        new AccessSettings(memberDefault, teams.separated(), Optional.empty()),
        teams,
        Optional.empty());
  }

  /** Creates the roles of a tenant that has never changed one and keeps the member default. */
  public TenantRoles(Map<String, Role> roles) {
    this(roles, Set.of(), Set.of(), true, Teams.NONE);
  }

  /** Returns whether principals without an exclusive role are members by default. */
  public boolean memberDefault() {
    return settings.effective().memberDefault();
  }

  /** Returns whether the tenant has turned on the safe defaults. */
  public boolean hasSafeDefaults() {
    return safeDefaults.isPresent();
  }

  /** Returns whether the safe defaults void the votes, delegations and grants of this person. */
  public boolean isOffboarded(String principal) {
    return safeDefaults.flatMap(it -> it.offboardedAt(principal)).isPresent();
  }

  /** One stored version of a role, which is deleted if the role was deleted afterwards. */
  public record Version(Role role, boolean deleted) {}

  /** Derives the roles from every version that was ever stored, oldest first. */
  public static TenantRoles of(List<Version> history, boolean memberDefault) {
    Map<String, Role> roles = new HashMap<>();
    Set<String> exclusive = new HashSet<>();
    Set<String> restricted = new HashSet<>();
    for (Version version : history) {
      Role role = version.role();
      if (role.isExclusive() && !role.name().equals(Role.MEMBER)) {
        exclusive.add(role.name());
      }
      if (exclusive.contains(role.name())) {
        role.members().stream().map(Owner::normalize).forEach(restricted::add);
      }
      if (!version.deleted()) {
        roles.put(role.name(), role);
      }
    }
    return new TenantRoles(roles, exclusive, restricted, memberDefault, Teams.NONE);
  }

  /**
   * Returns the roles of a principal's credential together with the roles that list it as a member.
   * A principal that is no longer a member of any of its exclusive roles gets {@link
   * Role#RESTRICTED} in their place.
   */
  public Set<String> rolesOf(String principal, Set<String> explicit) {
    return rolesOf(principal, explicit, teams.of(principal, Set.of()));
  }

  /**
   * Returns the roles of a principal whose teams are known. A service with an exclusive role gets
   * nothing from its team, because that role lists all that the service may do.
   */
  public Set<String> rolesOf(String principal, Set<String> explicit, Set<String> memberOf) {
    Set<String> all = new HashSet<>(explicit);
    roles.values().stream()
        .filter(role -> Owner.isAmong(principal, role.members()))
        .forEach(role -> all.add(role.name()));
    if (principal.startsWith(Owner.PERSON_PREFIX)
        || (Collections.disjoint(all, exclusive) && !hasReadyRole(all))) {
      memberOf.stream().filter(teams.defined()::containsKey).map(Teams::roleOf).forEach(all::add);
    }
    if ((restricted.contains(Owner.normalize(principal)) || teams.limits(principal, memberOf))
        && !restricts(all)) {
      all.add(Role.RESTRICTED);
    }
    return all;
  }

  /** Returns a copy in which the members of a team may also call what the team owns. */
  public TenantRoles with(Function<String, Set<Grant>> grantsByTeam) {
    return new TenantRoles(
        roles, exclusive, restricted, settings, teams.with(grantsByTeam), safeDefaults);
  }

  /**
   * Returns the permissions of a principal with these roles. With the safe defaults, being named as
   * an approver suffices to decide, except for a service whose role lists all that it may do.
   */
  public Permissions rightsOf(String principal, Set<String> names) {
    boolean decides =
        hasSafeDefaults()
            && (principal.startsWith(Owner.PERSON_PREFIX)
                || !(restricts(names) || names.contains(Role.EXTERNAL)));
    return rights(names, decides ? APPROVING : Set.of());
  }

  /** Returns the explicit and implied permissions of the given roles. */
  public Permissions rights(Set<String> names) {
    return rights(names, Set.of());
  }

  private Permissions rights(Set<String> names, Set<Grant> further) {
    if (names.contains(Role.ADMIN)) {
      return Permissions.ALL;
    }
    Set<Grant> grants = new HashSet<>(impliedGrants(names));
    grants.addAll(further);
    for (String name : names) {
      Role role = roles.get(name);
      if (role != null) {
        grants.addAll(role.grants());
      } else if (name.equals(Role.APPROVER) && teams.separated()) {
        grants.addAll(APPROVING);
      } else {
        grants.addAll(READY.getOrDefault(name, Set.of()));
      }
      teams.findByRole(name).ifPresent(it -> grants.addAll(grantsOf(it)));
    }
    return new Permissions(List.of(grants));
  }

  /**
   * Returns the grants that these roles imply. If the tenant defines {@code member}, every
   * principal gets that role's grants. Otherwise a member has all non-administrative permissions,
   * and any other principal that has a permission may reach the endpoints at which it is used. A
   * principal with the role {@code external} is a member only by explicit assignment.
   */
  public Set<Grant> impliedGrants(Set<String> names) {
    boolean explicit = names.contains(Role.MEMBER);
    if (explicit || !names.contains(Role.EXTERNAL)) {
      Role member = roles.get(Role.MEMBER);
      if (member != null) {
        return member.grants();
      }
      if (explicit || (memberDefault() && !restricts(names))) {
        return Set.of(Grant.ORDINARY);
      }
    }
    boolean hasGrants =
        names.stream().map(roles::get).anyMatch(role -> role != null && !role.grants().isEmpty());
    return hasGrants ? Set.of(Grant.ENDPOINT_ACCESS) : Set.of();
  }

  private Set<Grant> grantsOf(Team team) {
    return Sets.union(
        teams.grantsOf(team), teams.separated() ? TEAMWORK : Set.of(Grant.ENDPOINT_ACCESS));
  }

  private static Set<Grant> grants(String permissions) {
    return Stream.of(permissions.split(" "))
        .map(it -> new Grant("*", it))
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Returns whether holders of these roles are members only because that is the default. */
  public boolean appliesMemberDefault(Set<String> names) {
    return memberDefault()
        && !roles.containsKey(Role.MEMBER)
        && Stream.of(Role.ADMIN, Role.MEMBER, Role.EXTERNAL).noneMatch(names::contains)
        && !restricts(names);
  }

  /** Returns whether one of these roles keeps its holders from being members by default. */
  public boolean restricts(Set<String> names) {
    return names.contains(Role.RESTRICTED)
        || !Collections.disjoint(names, exclusive)
        || hasReadyRole(names);
  }

  /** Returns whether one of these is a ready role that the tenant has not defined itself. */
  public boolean hasReadyRole(Set<String> names) {
    return names.stream().anyMatch(it -> READY.containsKey(it) && !roles.containsKey(it));
  }

  /** Returns whether the role is built in or currently defined. */
  public boolean isDefined(String name) {
    return roles.containsKey(name)
        || Role.BUILT_IN_NAMES.contains(name)
        || teams.findByRole(name).isPresent();
  }

  /** Returns the defined role of which an undefined name is probably a misspelling. */
  public Optional<String> findIntended(String name) {
    return isDefined(name) ? Optional.empty() : SimilarNames.closest(name, roles.keySet(), 1);
  }

  /** Returns the roles as they would be with other settings. */
  public TenantRoles under(AccessSettings other, Function<String, Set<Grant>> grantsByTeam) {
    Teams changed = teams.withSeparation(other.effective().separated()).with(grantsByTeam);
    Optional<SafeDefaults> safe =
        other.defaults().map(_ -> safeDefaults.orElse(SafeDefaults.EMPTY));
    return new TenantRoles(roles, exclusive, restricted, other, changed, safe);
  }
}
