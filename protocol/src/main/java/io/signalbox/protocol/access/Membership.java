package io.signalbox.protocol.access;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.google.common.collect.ImmutableSet;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * The teams of an authenticated principal, and the one for whom its request is made.
 *
 * @param groups its groups at the identity provider
 * @param teams the teams to which it belongs, including those that it leads, in the order of {@link
 *     Teams#of}
 * @param led the teams that it leads
 * @param namedTeam the team that its key or its request names as the payer
 * @param endUser the end user for whom the request is made
 * @param separated whether its tenant separates teams
 * @param client the name and the grant of the MCP client that signed in for it
 * @param browser the limits of the browser token that the request presents
 * @param groupsOmitted whether its token left its groups out, and SCIM does not know them either
 * @param keyIssuer the lead who created or last rotated its key
 */
public record Membership(
    Set<String> groups,
    @JsonDeserialize(as = LinkedHashSet.class) Set<String> teams,
    Set<String> led,
    Optional<String> namedTeam,
    Optional<String> endUser,
    boolean separated,
    Optional<String> client,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<BrowserGrant> browser,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean groupsOmitted,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> keyIssuer) {
  /** The membership of a principal whose teams have not been resolved. */
  public static final Membership NONE = claimed(Set.of(), Optional.empty());

  /** What a token says whose issuer left the groups out. */
  public static final Membership GROUPS_OMITTED =
      new Membership(
          Set.of(),
          Set.of(),
          Set.of(),
          Optional.empty(),
          Optional.empty(),
          false,
          Optional.empty(),
          Optional.empty(),
          true,
          Optional.empty());

  /** Tells a person what to do about omitted groups. */
  public static final String GROUPS_OMITTED_NOTICE =
      "The identity provider left your groups out of the token, as Entra ID does for more than 200"
          + " groups, so they give you no team or role. Ask an administrator to provision you with"
          + " SCIM, or to have only the groups sent that are assigned to the application.";

  public Membership {
    groups = Set.copyOf(groups);
    teams = ImmutableSet.copyOf(teams);
    led = Set.copyOf(led);
  }

  /** Returns what a credential says, from which {@link Teams#resolve} derives the rest. */
  public static Membership claimed(Set<String> groups, Optional<String> namedTeam) {
    return ofKey(groups, namedTeam, Optional.empty());
  }

  /** Returns what an API key says. */
  public static Membership ofKey(
      Set<String> groups, Optional<String> namedTeam, Optional<String> keyIssuer) {
    return new Membership(
        groups,
        Set.of(),
        Set.of(),
        namedTeam,
        Optional.empty(),
        false,
        Optional.empty(),
        Optional.empty(),
        false,
        keyIssuer);
  }

  /** Returns the team that pays: the named one, or else the first. */
  public Optional<String> payingTeam() {
    return namedTeam.or(() -> teams.stream().findFirst());
  }

  /** Returns a copy that names the paying team. */
  public Membership paidBy(String team) {
    return forRequest(Optional.of(team), endUser, client, browser);
  }

  /** Returns a copy for a request that is made for this end user. */
  public Membership forEndUser(String name) {
    return forRequest(namedTeam, Optional.of(name), client, browser);
  }

  /** Returns a copy for a request that this MCP client makes. */
  public Membership through(String name) {
    return forRequest(namedTeam, endUser, Optional.of(name), browser);
  }

  /** Returns a copy for a request that presents this end user's browser token. */
  public Membership inBrowserOf(String name, BrowserGrant grant) {
    return forRequest(namedTeam, Optional.of(name), client, Optional.of(grant));
  }

  private Membership forRequest(
      Optional<String> namedTeam,
      Optional<String> endUser,
      Optional<String> client,
      Optional<BrowserGrant> browser) {
    return new Membership(
        groups,
        teams,
        led,
        namedTeam,
        endUser,
        separated,
        client,
        browser,
        groupsOmitted,
        keyIssuer);
  }
}
