package io.signalbox.http;

import static io.signalbox.protocol.support.concurrent.Blocking.join;
import static java.util.concurrent.CompletableFuture.completedStage;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.FormParser;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.PathPrefix;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.oauth.ClientConsentRoutes;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.ConsoleSignIn;
import io.signalbox.protocol.access.IssuerError;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * The routes for signing in to and out of the console. The browser presents an API key once or
 * signs in through OIDC, and then uses a session cookie.
 */
record ConsoleSessionRoutes(ConsoleSignIn access, ConsoleSessionCookie cookie)
    implements ClientConsentRoutes.BrowserSignIn {
  private static final String CALLBACK_PATH = "/v1/session/return";
  private static final String OIDC_STATE_COOKIE = "signalbox-way";

  /** In the cookie, the page to open after the sign-in follows this character. */
  private static final String PAGE_SEPARATOR = "~";

  List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.getAsync("/v1/session/ways", this::listSignInMethods).unauthenticated(),
        HttpEndpoint.getAsync("/v1/session/start", this::startOidcSignIn).unauthenticated(),
        HttpEndpoint.get("/v1/session/return", this::completeOidcSignIn).unauthenticated(),
        HttpEndpoint.post("/v1/session/logout", Urgency.URGENT, this::signOutAtIssuer)
            .unauthenticated(),
        HttpEndpoint.postAsync("/v1/session", Urgency.ORDINARY, this::signIn).unauthenticated(),
        HttpEndpoint.delete("/v1/session", Urgency.URGENT, this::signOut).unauthenticated());
  }

  private CompletionStage<ApiResponse> listSignInMethods(ApiCall call) {
    String start = PathPrefix.of(call.request()) + "/v1/session/start?issuer=";
    ObjectNode methods = Json.object().put("key", true);
    ArrayNode issuers = methods.putArray("oidc");
    for (var it : new TreeMap<>(access.issuers()).entrySet()) {
      ObjectNode issuer = issuers.addObject().put("name", it.getKey()).put("label", it.getValue());
      issuer.put("start", start + URLEncoder.encode(it.getKey(), StandardCharsets.UTF_8));
    }
    return completedStage(ApiResponse.ok(methods));
  }

  private CompletionStage<ApiResponse> startOidcSignIn(ApiCall call) {
    String issuer =
        call.query("issuer")
            .orElseThrow(() -> ProblemException.invalid("The query parameter issuer is required."));
    var target =
        call.query("to").map(it -> PAGE_SEPARATOR + URLEncoder.encode(it, StandardCharsets.UTF_8));
    String page = target.orElse("");
    return begin(call, issuer, false)
        .thenApply(it -> redirect(it.location(), cookie(call, it.browserState().text() + page)));
  }

  @Override
  public String credentialOf(ApiCall call) {
    return RequestAuthenticator.credentialOf(call.request());
  }

  @Override
  public CompletionStage<ConsoleSignIn.Redirect> begin(ApiCall call, String issuer) {
    return begin(call, issuer, true);
  }

  private CompletionStage<ConsoleSignIn.Redirect> begin(
      ApiCall call, String issuer, boolean isOffline) {
    return access
        .beginOidcSignIn(issuer, redirectUri(call), isOffline)
        .thenApply(step -> expect(ConsoleSignIn.Redirect.class, step));
  }

  @Override
  public String cookie(ApiCall call, String browserState) {
    return oidcStateCookie(call, browserState) + "; Max-Age=600";
  }

  /**
   * Uses SameSite=Lax, because this cookie must accompany the redirect back from the issuer's site.
   */
  private String oidcStateCookie(ApiCall call, String signInState) {
    return OIDC_STATE_COOKIE
        + "="
        + signInState
        + "; Path="
        + PathPrefix.of(call.request())
        + CALLBACK_PATH
        + "; HttpOnly; SameSite=Lax"
        + cookie.secureAttribute(call.request());
  }

  private ApiResponse completeOidcSignIn(ApiCall call) {
    String stored = ConsoleSessionCookie.read(call.request(), OIDC_STATE_COOKIE).orElse("");
    String[] kept = stored.split(PAGE_SEPARATOR, 2);
    String signInState = kept[0];
    String state = call.query("state").orElse("");
    String code = call.query("code").orElse("");
    if (code.isEmpty()) {
      String error = call.query("error").orElse("");
      String description = call.query("error_description").orElse("");
      throw RequestAuthenticator.rejection(
          IssuerError.rejection(IssuerError.describe(error, description)));
    }
    String cleared = oidcStateCookie(call, "") + "; Max-Age=0";
    String page = kept.length == 2 ? consolePage(kept[1]) : "/";
    var step = join(access.completeOidcSignIn(redirectUri(call), state, code, signInState));
    return step instanceof ConsoleSignIn.Consented it
        ? redirect(it.location().text(), cleared)
        : redirect(page, sessionCookie(call, step), cleared);
  }

  /** Accepts only a path of this site, so that a link cannot lead elsewhere after the sign-in. */
  private static String consolePage(String encoded) {
    try {
      String page = URLDecoder.decode(encoded, StandardCharsets.UTF_8);
      return page.matches("/[a-z][!-~]*") ? page : "/";
    } catch (IllegalArgumentException _) {
      return "/";
    }
  }

  private String redirectUri(ApiCall call) {
    return cookie.publicUrl(call.request()) + CALLBACK_PATH;
  }

  private static ApiResponse redirect(String target, String... cookies) {
    HttpResponse response =
        HttpResponse.create().withStatus(303).addHeader(RawHeader.create("Location", target));
    for (String setCookie : cookies) {
      response = response.addHeader(RawHeader.create("Set-Cookie", setCookie));
    }
    return new ApiResponse.RawResponse(response);
  }

  private CompletionStage<ApiResponse> signIn(ApiCall call) {
    if (RequestOrigin.of(call.request()) == RequestOrigin.ANOTHER) {
      throw RequestOrigin.crossSiteProblem();
    }
    String key = call.bind(it -> it.requiredText("key").strip());
    return access
        .signIn(key)
        .thenApply(it -> ApiResponse.noContent().withHeader("Set-Cookie", sessionCookie(call, it)));
  }

  private ApiResponse signOutAtIssuer(ApiCall call) {
    String token = FormParser.parse(call.body().utf8String()).getOrDefault("logout_token", "");
    var rejection = join(access.signOutAtIssuer(token));
    if (rejection.isPresent()) {
      throw ProblemException.malformed(rejection.get().why());
    }
    return ApiResponse.ok(Json.object());
  }

  private ApiResponse signOut(ApiCall call) {
    Optional<String> session = ConsoleSessionCookie.read(call.request());
    if (session.isPresent()) {
      RequestOrigin.requireSameOrigin(call.request());
      join(access.signOut(session.get()));
    }
    return ApiResponse.noContent()
        .withHeader("Set-Cookie", cookie.clearCookieValue(call.request()));
  }

  private String sessionCookie(ApiCall call, ConsoleSignIn.Step step) {
    return cookie.setCookieValue(
        call.request(), expect(ConsoleSignIn.Started.class, step).session().text());
  }

  private static <T> T expect(Class<T> type, ConsoleSignIn.Step step) {
    if (step instanceof ConsoleSignIn.Denied denied) {
      throw RequestAuthenticator.rejection(denied.reason());
    }
    return type.cast(step);
  }
}
