package io.signalbox.http.core;

import io.signalbox.protocol.access.Membership;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.TeamNames;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/** Applies the paying team and the end user that a request names to its principal. */
public final class RequestOwner {
  private static final String TEAM_HEADER = "Signalbox-Team";
  private static final String END_USER_HEADER = "Signalbox-On-Behalf-Of";
  private static final String END_USER_PARAMETER = "onBehalfOf";
  private static final Pattern END_USER = Pattern.compile("[^\\p{Cc}\\p{Cs}]{1,128}");

  private RequestOwner() {}

  /**
   * Returns the principal with the team and end user in the request's headers or query. It fails if
   * the principal does not belong to the team that the request or its key names, so that no other
   * team pays instead. An administrator may name any team.
   */
  public static Principal applyHeaders(HttpRequest request, Principal principal) {
    Membership membership = principal.membership();
    Optional<String> header = request.getHeader(TEAM_HEADER).map(HttpHeader::value);
    Optional<String> team = header.or(membership::namedTeam);
    if (!membership.namedTeam().or(() -> team).equals(team)) {
      throw ProblemException.notOwner(
          "This key is paid by the team %s. Remove the header %s, or use a key of the team %s."
              .formatted(membership.namedTeam().orElseThrow(), TEAM_HEADER, team.orElseThrow()));
    }
    if (team.isPresent() && !mayCharge(principal, team.get())) {
      throw ProblemException.notOwner(
          "%s does not belong to the team %s. Name one of the teams that GET /v1/me lists, or use a key of one."
              .formatted(principal.id(), team.get()));
    }
    Principal paying = header.map(it -> principal.with(membership.paidBy(it))).orElse(principal);
    Principal named =
        request.getHeader(END_USER_HEADER).map(it -> forEndUser(paying, it.value())).orElse(paying);
    var query = request.getUri().rawQueryString().filter(it -> it.contains(END_USER_PARAMETER));
    var parameter = query.flatMap(_ -> request.getUri().query().get(END_USER_PARAMETER));
    var endUser = parameter.filter(it -> !it.isEmpty() && !namesAnotherOwner(request, principal));
    return endUser.map(it -> forEndUser(named, it)).orElse(named);
  }

  /** Returns the caller's own team that the request names, or else the one that pays by default. */
  public static Optional<String> teamOf(HttpRequest request, Principal principal) {
    Membership membership = principal.membership();
    Optional<String> header = request.getHeader(TEAM_HEADER).map(HttpHeader::value);
    Optional<String> chosen = header.filter(membership.teams()::contains);
    return membership.namedTeam().or(() -> chosen).or(membership::payingTeam);
  }

  /**
   * For sessions and jobs, the parameter then completes the owner's name, and the caller acts for
   * itself.
   */
  private static boolean namesAnotherOwner(HttpRequest request, Principal principal) {
    var uri = request.getUri();
    return Stream.of("/v1/agents/", "/v1/crews/", "/v1/suites/", "/jobs/")
            .anyMatch(uri.path()::startsWith)
        && uri.query().get("owner").filter(it -> !it.equals(principal.id())).isPresent();
  }

  static Principal forEndUser(Principal principal, String name) {
    if (name.isBlank() || !END_USER.matcher(name).matches()) {
      throw ProblemException.invalid(
          "The end user in onBehalfOf or %s needs a name of 1 to 128 characters without control characters."
              .formatted(END_USER_HEADER));
    }
    if (!principal.membership().endUser().orElse(name).equals(name)) {
      throw ProblemException.invalid(
          "onBehalfOf and the header %s name different end users. Send only one of them."
              .formatted(END_USER_HEADER));
    }
    return principal.with(principal.membership().forEndUser(name));
  }

  private static boolean mayCharge(Principal principal, String team) {
    return principal.membership().teams().contains(team)
        || (principal.administers() && TeamNames.isValid(team));
  }
}
