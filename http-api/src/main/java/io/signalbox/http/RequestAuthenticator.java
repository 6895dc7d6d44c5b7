package io.signalbox.http;

import static java.util.concurrent.CompletableFuture.completedStage;

import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.http.browser.BrowserTokenGuard;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.RequestOwner;
import io.signalbox.http.llm.KeyHeaders;
import io.signalbox.http.llm.error.ModelErrors;
import io.signalbox.protocol.access.AuthenticationResult;
import io.signalbox.protocol.access.AuthenticationResult.Authenticated;
import io.signalbox.protocol.access.AuthenticationResult.OtherCluster;
import io.signalbox.protocol.access.AuthenticationResult.Rejected;
import io.signalbox.protocol.access.AuthenticationResult.Unknown;
import io.signalbox.protocol.access.CallerAuthenticator;
import io.signalbox.protocol.access.ClientAccessToken;
import io.signalbox.protocol.access.Grant;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * Authenticates the caller by API key, token or session cookie, and checks that the caller may use
 * the endpoint.
 */
record RequestAuthenticator(CallerAuthenticator access) {
  private static final String SCHEME = "bearer ";
  private static final String INVALID_TOKEN_PARAMETER = ", error=\"invalid_token\"";

  /** A token of Entra ID with its maximum of 200 groups has about 12 KB, and more with names. */
  static final int MAX_CREDENTIAL_LENGTH = 32_768;

  /**
   * Requires the endpoint's permission in at least one namespace, and returns the request with the
   * team and the end user that it names. The specific namespace is checked once it is known.
   */
  static ApiCall authorize(ApiCall call) {
    BrowserTokenGuard.authorize(call);
    if (!call.endpoint().admits(call.caller(), call.path())) {
      throw refuse(call.caller(), call.permission());
    }
    return call.withPrincipal(RequestOwner.applyHeaders(call.request(), call.caller()));
  }

  /**
   * A role with any permission normally implies the permission for the agent protocols. A caller
   * without such a role therefore lacks the permission for the model or tool that it calls.
   */
  private static ProblemException refuse(Principal principal, String permission) {
    boolean rolesGrantNothing =
        principal.rights().sets().stream().findFirst().filter(Set::isEmpty).isPresent();
    return rolesGrantNothing && Grant.ENDPOINT_ACCESS.covers(permission)
        ? ProblemException.notPermitted(
            permission,
            ("%s has no role that grants a permission, so it lacks %s. It may have left its team. Ask an administrator for a place in a team,"
                    + " or for a role that permits the call, such as one with model:NAME:call or tool:NAME:call.")
                .formatted(principal.id(), permission))
        : ProblemException.notPermitted(permission);
  }

  /**
   * Returns whether the credential of an earlier request still has all its permissions. It blocks.
   */
  boolean hasAccess(ApiCall call) {
    try {
      return Blocking.await(resolveCaller(call.request()))
              instanceof RequestCaller.Local(Optional<Principal> now, String _, boolean _)
          && now.filter(it -> it.rights().includes(call.caller().rights())).isPresent();
    } catch (ProblemException problem) {
      if (problem.status() >= 500) {
        throw problem;
      }
      return false;
    }
  }

  /** Returns whether the request presents any credential, valid or not. */
  static boolean hasCredential(HttpRequest request) {
    return request.getHeader("Authorization").isPresent()
        || KeyHeaders.otherKey(request).isPresent()
        || ConsoleSessionCookie.read(request).isPresent();
  }

  /** Returns the key, token or session that the request presents, or fails with 401. */
  static String credentialOf(HttpRequest request) {
    Optional<String> header =
        KeyHeaders.gatewayKey(request)
            .map(SCHEME::concat)
            .or(() -> request.getHeader("Authorization").map(HttpHeader::value))
            .or(() -> otherKey(request).map(SCHEME::concat));
    Optional<String> session =
        header.isPresent() ? Optional.empty() : ConsoleSessionCookie.read(request);
    if (session.isPresent()) {
      RequestOrigin.requireSameOrigin(request);
    }
    return requireUsable(request, session.orElseGet(() -> parseBearerToken(header.orElse(""))));
  }

  /** Returns the credentials in the order in which they are tried, or fails with 401. */
  private static List<String> credentialsOf(HttpRequest request) {
    Optional<String> fallback = KeyHeaders.liteLlmKey(request);
    try {
      Stream<String> usable =
          fallback.stream()
              .filter(it -> !ClientAccessToken.isToken(it) && it.length() <= MAX_CREDENTIAL_LENGTH);
      return Stream.concat(Stream.of(credentialOf(request)), usable).distinct().toList();
    } catch (ProblemException problem) {
      return List.of(requireUsable(request, fallback.orElseThrow(() -> problem)));
    }
  }

  private static String requireUsable(HttpRequest request, String credential) {
    if (credential.length() > MAX_CREDENTIAL_LENGTH) {
      throw unauthorized(
          "A credential may have at most " + MAX_CREDENTIAL_LENGTH + " characters.",
          INVALID_TOKEN_PARAMETER);
    }
    if (ClientAccessToken.isToken(credential)
        && !ClientAccessToken.covers(credential, request.getUri().path())) {
      String detail = "The token is valid only at the MCP endpoint for which it was issued.";
      throw rejection(new Rejected("token:audience", detail));
    }
    return credential;
  }

  /** Returns the last known caller during a database outage of the given length. */
  Optional<RequestCaller> recall(HttpRequest request, Duration outage) {
    for (String credential : credentialsOf(request)) {
      Optional<Principal> principal = access.recall(credential, outage);
      if (principal.isPresent()) {
        return Optional.of(new RequestCaller.Local(principal, credential, true));
      }
    }
    return Optional.empty();
  }

  CompletionStage<RequestCaller> resolveCaller(HttpRequest request) {
    return resolveFirst(credentialsOf(request));
  }

  private CompletionStage<RequestCaller> resolveFirst(List<String> credentials) {
    String credential = credentials.getFirst();
    CompletionStage<AuthenticationResult> authenticated = access.authenticate(credential);
    return authenticated.thenCompose(
        reply ->
            switch (reply) {
              case Authenticated(Principal principal) ->
                  completedStage(
                      new RequestCaller.Local(Optional.of(principal), credential, false));
              case OtherCluster(String tenant) -> completedStage(new RequestCaller.Remote(tenant));
              case Unknown _, Rejected _ -> {
                if (credentials.size() == 1) {
                  throw rejection(reply);
                }
                yield resolveFirst(credentials.subList(1, credentials.size()));
              }
            });
  }

  /** A proxy may add a key header of its own, which must not displace a session of the console. */
  private static Optional<String> otherKey(HttpRequest request) {
    return KeyHeaders.otherKey(request)
        .filter(
            _ ->
                ModelErrors.apiOf(request).isPresent()
                    || ConsoleSessionCookie.read(request).isEmpty());
  }

  private static String parseBearerToken(String header) {
    if (!header.toLowerCase(Locale.ROOT).startsWith(SCHEME)) {
      throw unauthorized(
          "Send an API key or token in the header \"Authorization: Bearer ...\".", "");
    }
    String credential = header.substring(SCHEME.length()).strip();
    if (credential.isEmpty()) {
      throw unknownCredential();
    }
    return credential;
  }

  /** Returns the 401 problem that explains why authentication failed. */
  static ProblemException rejection(AuthenticationResult reply) {
    return reply instanceof Rejected(String rule, String reason)
        ? unauthorized(reason, INVALID_TOKEN_PARAMETER).withMember("rule", TextNode.valueOf(rule))
        : unknownCredential();
  }

  private static ProblemException unknownCredential() {
    return unauthorized("The credential is unknown, expired or revoked.", INVALID_TOKEN_PARAMETER);
  }

  private static ProblemException unauthorized(String detail, String error) {
    return ProblemException.of(401, "unauthorized", detail)
        .withHeader("WWW-Authenticate", "Bearer realm=\"signalbox\"" + error);
  }
}
