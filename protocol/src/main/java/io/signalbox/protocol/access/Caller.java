package io.signalbox.protocol.access;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The principal that started a run, as it was at that time. The permissions of its roles are always
 * looked up again.
 *
 * @param id the principal's id, such as {@code user:carol}
 * @param roles absent if no credential started the run, as with a timer, an event or another run
 * @param behalf the principal on whose behalf the run was started, with its roles
 * @param scopes the scopes of the credential, which limit what the roles allow; absent if it has
 *     none
 * @param delegated the rights of the authors of the workflows that led to the run, which are a
 *     further limit; absent if there is none
 * @param ownedBy the owner of the work, unless it follows from {@code id}; use {@link #owner}
 * @param client the {@link Membership#client} that made the request
 * @param browser whether the request presented a browser token, so that an end user reads the
 *     replies and no backend has checked the messages
 */
public record Caller(
    String id,
    Optional<Set<String>> roles,
    Optional<Behalf> behalf,
    Optional<Permissions> scopes,
    Optional<Permissions> delegated,
    Optional<Owner> ownedBy,
    Optional<String> client,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean browser) {
  public Caller {
    roles = roles.map(Set::copyOf);
  }

  /** Creates a caller of which only the id is known. */
  public static Caller named(String id) {
    return new Caller(id, Optional.empty(), Optional.empty());
  }

  /** Reads a caller from its JSON form. */
  public static Caller fromJson(JsonNode json) {
    return Json.MAPPER.convertValue(json, Caller.class);
  }

  /** Creates a caller without scopes. */
  public Caller(String id, Optional<Set<String>> roles, Optional<Behalf> behalf) {
    this(
        id,
        roles,
        behalf,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        false);
  }

  /**
   * Returns the caller's current permissions: those that its roles, its limits and the principal
   * for which it acts all allow. The result is empty if nothing limits the caller, as with a timer.
   */
  public Optional<Permissions> rights(TenantRoles tenantRoles) {
    Optional<Permissions> own =
        intersect(roles.map(it -> tenantRoles.rights(tenantRoles.rolesOf(id, it))), scopes);
    return intersect(intersect(own, delegated), behalf.map(it -> it.rights(tenantRoles)));
  }

  /** Returns a caller that may do only what the limit also allows. */
  public Caller limitedTo(Optional<Permissions> limit) {
    return limit.isEmpty()
        ? this
        : new Caller(
            id, roles, behalf, scopes, intersect(delegated, limit), ownedBy, client, browser);
  }

  /** Returns the owner of the caller's work, who also pays for it. */
  public Owner owner() {
    return ownedBy.orElseGet(() -> Owner.of(id));
  }

  /**
   * Returns the team that pays for the caller's work, and all other teams of the caller and the
   * owner.
   */
  public Set<String> teams(Teams teams) {
    var ofPeople = principals().stream().flatMap(it -> teams.of(it, Set.of()).stream());
    var ofRoles = roles.stream().flatMap(Set::stream).flatMap(it -> teams.findByRole(it).stream());
    return Stream.of(owner().team().stream(), ofPeople, ofRoles.map(Team::name))
        .flatMap(it -> it)
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Returns the caller, the owner of its work and the principal for which it acts. */
  public List<String> principals() {
    return Stream.concat(Stream.of(id, owner().principal()), behalf.map(Behalf::id).stream())
        .distinct()
        .toList();
  }

  /** Returns the people who caused the caller's work, which include a caller who is a person. */
  public List<CausingPerson> people() {
    Owner owner = owner();
    Stream<CausingPerson> requesters =
        Stream.concat(Stream.of(id), behalf.map(Behalf::id).stream())
            .map(it -> new CausingPerson(it, CausingPerson.Via.REQUEST, owner.team()));
    return CausingPerson.distinct(Stream.concat(requesters, owner.causedBy().stream()));
  }

  /** Returns the names of the {@link #people}. */
  public List<String> peopleNames() {
    return people().stream().map(CausingPerson::person).toList();
  }

  /** Returns a caller whose work belongs to this owner. The people who caused it stay known. */
  public Caller withOwner(Owner owner) {
    List<CausingPerson> causes =
        CausingPerson.distinct(
            Stream.concat(owner().causedBy().stream(), owner.causedBy().stream()));
    Optional<Owner> stored =
        Optional.of(owner.withCausedBy(causes)).filter(it -> !it.equals(Owner.of(id)));
    return new Caller(id, roles, behalf, scopes, delegated, stored, client, browser);
  }

  private static Optional<Permissions> intersect(
      Optional<Permissions> one, Optional<Permissions> other) {
    return one.isEmpty() ? other : other.map(one.get()::intersect).or(() -> one);
  }

  /** A principal on whose behalf another one acts. */
  public record Behalf(String id, Set<String> roles) {
    public Behalf {
      roles = Set.copyOf(roles);
    }

    /** Returns the current permissions of this principal's roles. */
    public Permissions rights(TenantRoles tenantRoles) {
      return tenantRoles.rights(tenantRoles.rolesOf(id, roles));
    }
  }
}
