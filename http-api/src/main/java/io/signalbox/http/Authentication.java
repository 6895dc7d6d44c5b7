package io.signalbox.http;

import static java.util.concurrent.CompletableFuture.completedStage;

import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.http.wire.Door;
import io.signalbox.http.wire.Endpoint.Access;
import io.signalbox.http.wire.Problem;
import io.signalbox.protocol.access.AccessCommand;
import io.signalbox.protocol.access.Principal;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * Authenticates the caller by API key, token or session cookie, and checks that the caller may use
 * the endpoint.
 */
final class Authentication {
  private static final String SCHEME = "bearer ";
  private static final String INVALID = ", error=\"invalid_token\"";
  private static final int LONGEST = 8192;

  private final Door<AccessCommand, AccessCommand.Reply> access;

  Authentication(Door<AccessCommand, AccessCommand.Reply> access) {
    this.access = access;
  }

  CompletionStage<Visitor> enter(HttpRequest request, Router.Match match) {
    return match.endpoint().access() == Access.OPEN
        ? completedStage(new Visitor.AtHome(Optional.empty()))
        : caller(request);
  }

  /**
   * Requires the endpoint's permission in at least one namespace, and names the permission if it is
   * missing. The specific namespace is checked later, when the requested resource is known.
   */
  static void permit(Optional<Principal> who, Router.Match match) {
    String permission = match.endpoint().permission(match.path());
    if (who.isPresent()
        && match.endpoint().access() != Access.EVERYBODY
        && !who.get().rights().anywhere(permission)) {
      throw Problem.notPermitted(permission);
    }
  }

  private CompletionStage<Visitor> caller(HttpRequest request) {
    Optional<String> header = request.getHeader("Authorization").map(HttpHeader::value);
    Optional<String> session = header.isPresent() ? Optional.empty() : SessionCookie.in(request);
    if (session.isPresent()) {
      Site.requireOurs(request);
    }
    String bearer = session.orElseGet(() -> bearer(header.orElse("")));
    if (bearer.length() > LONGEST) {
      throw unauthorized("A credential may have at most " + LONGEST + " characters.", INVALID);
    }
    return access
        .ask(AccessCommand.Reply.class, to -> new AccessCommand.Authenticate(bearer, to))
        .thenApply(
            reply ->
                switch (reply) {
                  case AccessCommand.Reply.Known(Principal principal) ->
                      new Visitor.AtHome(Optional.of(principal));
                  case AccessCommand.Reply.Elsewhere(String tenant) ->
                      new Visitor.FromElsewhere(tenant);
                  default -> throw refused(reply);
                });
  }

  private static String bearer(String header) {
    if (!header.toLowerCase(Locale.ROOT).startsWith(SCHEME)) {
      throw unauthorized(
          "Send an API key or token in the header \"Authorization: Bearer ...\".", "");
    }
    String bearer = header.substring(SCHEME.length()).strip();
    if (bearer.isEmpty()) {
      throw unknown();
    }
    return bearer;
  }

  /** Returns the 401 problem that explains why authentication failed. */
  static Problem refused(AccessCommand.Reply reply) {
    return reply instanceof AccessCommand.Reply.Rejected(String rule, String why)
        ? unauthorized(why, INVALID).with("rule", TextNode.valueOf(rule))
        : unknown();
  }

  private static Problem unknown() {
    return unauthorized("The credential is unknown, expired or revoked.", INVALID);
  }

  private static Problem unauthorized(String detail, String error) {
    return Problem.of(401, "unauthorized", "Who are you?", detail)
        .header("WWW-Authenticate", "Bearer realm=\"signalbox\"" + error);
  }
}
