package io.signalbox.protocol.access;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.connection.StoredSecret;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The teams of a tenant, indexed by their members and groups. A member holds the role {@code
 * team:NAME}, through which it has the team's permissions. Instances are immutable.
 */
public final class Teams {
  /** The teams of a tenant that has never defined one and does not separate them. */
  public static final Teams NONE = new Teams(List.of(), false);

  /** The approver that stands for the leads of the team that pays for the held call. */
  public static final String OWNER_LEADS = "role:owner:lead";

  private static final String ROLE_PREFIX = "team:";

  private final Map<String, Team> byName;
  private final ImmutableSetMultimap<String, String> byMember;
  private final ImmutableSetMultimap<String, String> byGroup;
  private final Set<String> limitedTeams = new HashSet<>();
  private final Set<String> limitedPrincipals = new HashSet<>();
  private final Set<String> limitedGroups = new HashSet<>();
  private final SetMultimap<String, String> leavers = HashMultimap.create();
  private final boolean separated;
  private final Function<String, Set<Grant>> definitionGrants;

  /** One stored version of a team, which is deleted if the team was deleted afterwards. */
  public record Version(Team team, boolean deleted) {}

  /** The groups that a person is in at the identity provider, and those that they have left. */
  public record Groups(String person, Set<String> current, Set<String> former) {}

  /** Derives the teams of a tenant in which nobody's groups have changed. */
  public Teams(List<Version> history, boolean separated) {
    this(history, List.of(), separated);
  }

  /**
   * Derives the teams from every version that was ever stored, oldest first.
   *
   * @param people at least those who have left a team's group, and those whom a team once listed
   */
  public Teams(List<Version> history, List<Groups> people, boolean separated) {
    Map<String, Team> current = new HashMap<>();
    SetMultimap<String, String> listed = LinkedHashMultimap.create();
    for (Version version : history) {
      Team team = version.team();
      if (!team.models().isEmpty() || !team.tools().isEmpty()) {
        limitedTeams.add(team.name());
      }
      if (limitedTeams.contains(team.name())) {
        team.listed().map(Owner::normalize).forEach(limitedPrincipals::add);
        limitedGroups.addAll(team.groups());
      }
      if (!version.deleted()) {
        current.put(team.name(), team);
        Set<String> names = team.listed().map(Owner::normalize).collect(Collectors.toSet());
        leavers.putAll(team.name(), names);
        // Those who stay keep their place, so the entries are in the order of joining.
        listed.get(team.name()).retainAll(names);
        listed.putAll(team.name(), names);
      }
    }
    for (Team team : List.copyOf(current.values())) {
      Set<String> inGroups = namesOf(people, Groups::current, team);
      Set<String> moved = Sets.difference(namesOf(people, Groups::former, team), inGroups);
      // A lead who came with a group goes with it, unless the team also lists them as a member.
      List<String> gone =
          team.leads().stream()
              .filter(
                  it -> moved.contains(Owner.normalize(it)) && !Owner.isAmong(it, team.members()))
              .toList();
      if (!gone.isEmpty()) {
        gone.forEach(it -> listed.remove(team.name(), Owner.normalize(it)));
        current.put(team.name(), withoutLeads(team, gone));
      }
      leavers.putAll(team.name(), moved);
      leavers.get(team.name()).removeAll(Sets.union(inGroups, listed.get(team.name())));
    }
    ImmutableSetMultimap.Builder<String, String> members = ImmutableSetMultimap.builder();
    listed.entries().forEach(it -> members.put(it.getValue(), it.getKey()));
    ImmutableSetMultimap.Builder<String, String> groups = ImmutableSetMultimap.builder();
    for (Team team : current.values()) {
      team.groups().forEach(it -> groups.put(it, team.name()));
    }
    this.byName = Map.copyOf(current);
    this.byMember = members.build();
    this.byGroup = groups.build();
    this.separated = separated;
    this.definitionGrants = _ -> Set.of();
  }

  private Teams(Teams other, boolean separated, Function<String, Set<Grant>> definitionGrants) {
    this.byName = other.byName;
    this.byMember = other.byMember;
    this.byGroup = other.byGroup;
    this.separated = separated;
    this.leavers.putAll(other.leavers);
    this.limitedTeams.addAll(other.limitedTeams);
    this.limitedPrincipals.addAll(other.limitedPrincipals);
    this.limitedGroups.addAll(other.limitedGroups);
    this.definitionGrants = definitionGrants;
  }

  private static Set<String> namesOf(
      List<Groups> people, Function<Groups, Set<String>> groups, Team team) {
    return people.stream()
        .filter(it -> !Collections.disjoint(groups.apply(it), team.groups()))
        .map(it -> Owner.normalize(it.person()))
        .collect(Collectors.toSet());
  }

  private static Team withoutLeads(Team team, List<String> gone) {
    ObjectNode fields = (ObjectNode) Json.tree(team);
    fields.set("leads", Json.tree(team.leads().stream().filter(it -> !gone.contains(it)).toList()));
    return Json.MAPPER.convertValue(fields, Team.class);
  }

  /** Returns a copy with separation on or off. */
  public Teams withSeparation(boolean on) {
    return new Teams(this, on, definitionGrants);
  }

  /** Returns a copy whose members may also call what their teams own, while teams are separated. */
  Teams with(Function<String, Set<Grant>> grantsByTeam) {
    Map<String, Set<Grant>> known = new ConcurrentHashMap<>();
    return separated ? new Teams(this, true, it -> known.computeIfAbsent(it, grantsByTeam)) : this;
  }

  /** Returns the permissions of a team's members for models and tools. */
  Set<Grant> grantsOf(Team team) {
    return Sets.union(team.grants(), definitionGrants.apply(team.name()));
  }

  /** Returns whether a secret belongs to a team that the principal leads. */
  public static boolean leadsTeamOfSecret(String name, Principal principal) {
    return StoredSecret.teamOf(name).filter(principal.membership().led()::contains).isPresent();
  }

  /** Returns whether a secret belongs to a team whose role is among these. */
  public static boolean isInTeamOfSecret(String name, Set<String> roles) {
    return StoredSecret.teamOf(name).map(Teams::roleOf).filter(roles::contains).isPresent();
  }

  /** Returns the role that the members of a team hold. */
  public static String roleOf(String team) {
    return ROLE_PREFIX + team;
  }

  /** Returns the role by which an approval names those who lead a team when they decide. */
  public static String leadRoleOf(String team) {
    return "lead:" + team;
  }

  /** Returns the teams that are currently defined, by name. */
  public Map<String, Team> defined() {
    return byName;
  }

  /** Returns whether owners limit what callers see and change. */
  public boolean separated() {
    return separated;
  }

  /**
   * Returns the teams of a principal: those of its groups by name, then those that list it in the
   * order of joining. A lead who adds a person therefore cannot displace their first team. A
   * service's own team need not be defined.
   */
  public Set<String> of(String principal, Set<String> groups) {
    return Stream.of(
            TeamNames.of(principal).stream(),
            groups.stream().flatMap(it -> byGroup.get(it).stream()).sorted(),
            byMember.get(Owner.normalize(principal)).stream())
        .flatMap(it -> it)
        .collect(ImmutableSet.toImmutableSet());
  }

  /** Returns whether the principal was a member of the team, and is none any more. */
  public boolean hasLeft(String principal, String team) {
    return leavers.containsEntry(team, Owner.normalize(principal));
  }

  /** Returns whether the role is that of a team which the principal has left or no longer leads. */
  public boolean hasLost(String principal, String role) {
    Team team = byName.get(role.substring(role.indexOf(':') + 1));
    return team != null
        && (role.equals(leadRoleOf(team.name()))
            ? !Owner.isAmong(principal, team.leads())
            : role.equals(roleOf(team.name())) && hasLeft(principal, team.name()));
  }

  /** Completes what a credential says with the principal's current teams. */
  public Membership resolve(String principal, Membership claimed) {
    Set<String> teams = of(principal, claimed.groups());
    Set<String> led =
        teams.stream()
            .map(byName::get)
            .filter(it -> it != null && Owner.isAmong(principal, it.leads()))
            .map(Team::name)
            .collect(Collectors.toSet());
    Optional<String> named = claimed.namedTeam().or(() -> TeamNames.of(principal));
    return new Membership(
        claimed.groups(),
        teams,
        led,
        named,
        claimed.endUser(),
        separated,
        claimed.client(),
        claimed.browser(),
        claimed.groupsOmitted(),
        claimed.keyIssuer());
  }

  /**
   * Returns whether one of the groups is or was in a team that keeps its people from being members
   * by default.
   */
  public boolean limitsGroups(Set<String> groups) {
    return separated && !Collections.disjoint(limitedGroups, groups);
  }

  /** Returns the defined team whose members hold this role. */
  public Optional<Team> findByRole(String role) {
    return role.startsWith(ROLE_PREFIX)
        ? Optional.ofNullable(byName.get(role.substring(ROLE_PREFIX.length())))
        : Optional.empty();
  }

  /**
   * Returns whether the principal is no member by default, because it is or was in a team that
   * names its models or tools. Leaving a team or deleting it therefore never grants more.
   */
  boolean limits(String principal, Set<String> teams) {
    return separated
        && (limitedPrincipals.contains(Owner.normalize(principal))
            || teams.stream().anyMatch(limitedTeams::contains));
  }
}
