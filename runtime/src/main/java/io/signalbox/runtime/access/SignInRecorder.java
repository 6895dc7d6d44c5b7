package io.signalbox.runtime.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Sets;
import io.signalbox.protocol.access.AuthenticationResult;
import io.signalbox.protocol.access.AuthenticationResult.Authenticated;
import io.signalbox.protocol.access.AuthenticationResult.Rejected;
import io.signalbox.protocol.access.Membership;
import io.signalbox.protocol.access.Person;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.runtime.access.oidc.OidcIssuer;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.LoggerFactory;

/**
 * Keeps a person's record in step with the newest token, so that personal keys follow the identity
 * provider. It writes only for a change, or for a token that is clearly newer than the last.
 */
final class SignInRecorder {
  private static final Duration MIN_INTERVAL = Duration.ofMinutes(1);

  private record Stored(Set<String> groups, Set<String> roles, Optional<Instant> claimedAt) {}

  /** Returns the holder of a valid token with the groups and roles that it has now. */
  static AuthenticationResult record(
      Connection connection, List<OidcIssuer> issuers, Principal claimed, JsonNode claims)
      throws SQLException {
    if (!claimed.owner().isPerson()) {
      return new Authenticated(claimed);
    }
    Principal holder =
        claimed.withId(PersonTable.spellingOf(connection, claimed.tenant(), claimed.id()));
    Optional<Stored> stored = find(connection, holder);
    if (stored.isEmpty()
        && !ScimTable.isActive(connection, holder.tenant(), holder.id()).orElse(true)) {
      return new Rejected(
          CredentialVerifier.DISABLED_RULE,
          "The identity provider has deactivated " + holder.id() + ".");
    }
    Instant issued = issuedAt(claims);
    Optional<Instant> last = stored.flatMap(Stored::claimedAt);
    var ofToken = issuers.stream().filter(it -> it.name().equals(claims.path("iss").asText()));
    var mapping = new ScimPrincipals(holder.tenant(), ofToken.toList());
    boolean isOmitted = holder.membership().groupsOmitted();
    boolean needsScimRoles =
        isOmitted && mapping.issuers().stream().anyMatch(OidcIssuer::mapsGroupsToRoles);
    boolean areGroupsUnknown =
        isOmitted && ScimTable.isActive(connection, holder.tenant(), holder.id()).isEmpty();
    if (areGroupsUnknown && needsScimRoles) {
      return new Rejected("token:overage", Membership.GROUPS_OMITTED_NOTICE);
    }
    Set<String> groups = new HashSet<>(groups(connection, holder, issued));
    // A token or a session keeps only what a newer token, or SCIM, has left its holder.
    Optional<Stored> newer = stored.filter(_ -> last.filter(issued::isBefore).isPresent());
    newer.ifPresent(it -> groups.retainAll(it.groups()));
    Set<String> lost = mapping.lostRoles(holder.membership().groups(), groups);
    var shared = newer.<Set<String>>map(it -> Sets.intersection(holder.roles(), it.roles()));
    Set<String> kept = shared.orElse(holder.roles());
    Set<String> roles =
        needsScimRoles
            ? mapping.rolesOf(groups)
            : Sets.difference(kept, Sets.union(lost, Set.of(Role.EXTERNAL)));
    boolean differs =
        stored.filter(it -> it.groups().equals(groups) && it.roles().equals(roles)).isEmpty();
    if (last.isEmpty() || !issued.isBefore(differs ? last.get() : last.get().plus(MIN_INTERVAL))) {
      write(connection, holder, roles, claims, issued);
    }
    Membership membership =
        areGroupsUnknown ? Membership.GROUPS_OMITTED : Membership.claimed(groups, Optional.empty());
    return new Authenticated(
        holder.withRoles(Sets.union(roles, Set.of(Role.EXTERNAL))).with(membership));
  }

  /** Returns the time of the claims, which is never in the future. */
  static Instant issuedAt(JsonNode claims) {
    return Instant.ofEpochSecond(
        Math.clamp(claims.path("iat").asLong(), 0, NodeClock.now().getEpochSecond()));
  }

  private static void write(
      Connection connection, Principal holder, Set<String> roles, JsonNode claims, Instant issued)
      throws SQLException {
    ScimTable.lock(connection, holder.tenant(), true);
    PersonTable.ensure(connection, holder.tenant(), holder.id());

    String unlessNewer =
        "update person set claims_at = ? where tenant = ? and principal = ? and (claims_at is null or claims_at <= ?)";
    if (Sql.update(connection, unlessNewer, issued, holder.tenant(), holder.id(), issued) == 1) {
      Person.Profile profile = new Person.Profile(text(claims, "name"), text(claims, "email"));
      var groups = groups(connection, holder, issued);
      PersonTable.recordSignIn(connection, holder.tenant(), holder.id(), profile, groups, roles);
    }
    if (holder.membership().groupsOmitted()) {
      LoggerFactory.getLogger(SignInRecorder.class)
          .warn(
              "The token of {} has too many groups to list them, so only groups from SCIM decide its teams.",
              holder.id());
    }
  }

  private static Set<String> groups(Connection connection, Principal holder, Instant issued)
      throws SQLException {
    return ScimTable.groupsOf(
        connection, holder.tenant(), holder.id(), holder.membership().groups(), issued);
  }

  private static Optional<Stored> find(Connection connection, Principal holder)
      throws SQLException {
    String sql = "select groups, roles, claims_at from person where tenant = ? and principal = ?";
    Sql.RowMapper<Stored> mapper =
        row ->
            new Stored(
                PersonTable.texts(row, "groups"),
                PersonTable.texts(row, "roles"),
                Sql.optionalInstant(row, "claims_at"));
    return Sql.first(connection, sql, mapper, holder.tenant(), holder.id());
  }

  private static Optional<String> text(JsonNode claims, String name) {
    return Optional.ofNullable(claims.path(name).textValue())
        .filter(it -> it.matches("\\P{Cc}{1,255}"));
  }
}
