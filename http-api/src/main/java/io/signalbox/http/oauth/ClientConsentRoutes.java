package io.signalbox.http.oauth;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.oauth2.sdk.AuthorizationRequest;
import com.nimbusds.oauth2.sdk.AuthorizationSuccessResponse;
import com.nimbusds.oauth2.sdk.OAuth2Error;
import com.nimbusds.oauth2.sdk.ResponseMode;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.Urgency;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.ClientDocumentSource;
import io.signalbox.protocol.access.ClientGrants;
import io.signalbox.protocol.access.ConsoleSignIn;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The routes with which a person allows an MCP client and later removes it. Every request needs a
 * new consent, and the browser goes to a client only after the person has seen its address.
 *
 * <p>A consent is followed by a sign-in at the issuer, which the person rarely notices. It gives
 * each grant a refresh token of its own, because issuers may allow only one use of each.
 */
public record ClientConsentRoutes(
    McpResourceMetadata resources,
    ClientGrants grants,
    ClientDocumentSource documents,
    BrowserSignIn browser) {
  /** The request must fit into a cookie while the person signs in. */
  private static final int MAX_QUERY_LENGTH = 2700;

  /** The console's way to sign in. */
  public interface BrowserSignIn {
    String credentialOf(ApiCall call);

    /** Starts a sign-in that asks the issuer for a refresh token. */
    CompletionStage<ConsoleSignIn.Redirect> begin(ApiCall call, String issuer);

    /** Returns the Set-Cookie value with which the browser can complete the sign-in. */
    String cookie(ApiCall call, String browserState);
  }

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/oauth/authorize", handler(this::openConsentPage)).unauthenticated(),
        HttpEndpoint.get("/v1/me/authorization", handler(this::describe))
            .anyAuthenticated(OwnerRule.HANDLER),
        HttpEndpoint.post("/v1/me/authorization", Urgency.ORDINARY, handler(this::allow))
            .anyAuthenticated(OwnerRule.HANDLER),
        HttpEndpoint.get("/v1/me/clients", this::list).anyAuthenticated(OwnerRule.HANDLER),
        HttpEndpoint.delete("/v1/me/clients/{id}", Urgency.URGENT, this::revoke)
            .anyAuthenticated(OwnerRule.HANDLER));
  }

  private Function<ApiCall, ApiResponse> handler(Function<ApiCall, ApiResponse> route) {
    return resources.whileIssuing(
        call -> {
          try {
            return route.apply(call);
          } catch (OAuthException e) {
            throw ProblemException.malformed(e.error().getDescription())
                .withMember("error", TextNode.valueOf(e.error().getCode()));
          }
        });
  }

  /** A client's document is fetched later, so that only people who are signed in cause requests. */
  private ApiResponse openConsentPage(ApiCall call) {
    String query = call.request().getUri().rawQueryString().orElse("");
    AuthorizationRequest request = parse(query);
    var _ = resource(call, request);
    if (documentAddress(request).isEmpty()) {
      var _ = findClient(request).redirectUri(request.getRedirectionURI());
    }
    // The console's router would rewrite parameters that look like numbers or JSON.
    return ApiResponse.redirect("/authorize?request=" + Base64URL.encode(query));
  }

  private ApiResponse describe(ApiCall call) {
    AuthorizationRequest request = requestOfPage(call);
    var _ = requireIssuer(call);
    SignInClient client = findClient(request);
    URI redirect = client.redirectUri(request.getRedirectionURI());
    ObjectNode body =
        Json.object()
            .put("name", client.name())
            .put("resource", resource(call, request))
            .put("redirectHost", redirect.getHost())
            .put("local", SignInClient.isLoopback(redirect))
            .put("denyUrl", responseUri(call, request, redirect) + "&error=access_denied");
    documentAddress(request).ifPresent(it -> body.put("publisher", it.getHost()));
    return ApiResponse.ok(body);
  }

  private ApiResponse allow(ApiCall call) {
    AuthorizationRequest request = requestOfPage(call);
    String issuer = requireIssuer(call);
    SignInClient client = findClient(request);
    URI redirect = client.redirectUri(request.getRedirectionURI());
    var response = responseUri(call, request, redirect);
    String challenge = request.getCodeChallenge().getValue();
    var callback = new ClientGrants.Callback(redirect.toString(), response, challenge);
    var wanted =
        new ClientGrants.Request(
            client.id(), client.name(), resource(call, request), Optional.of(callback));
    ConsoleSignIn.Redirect signIn = Blocking.await(browser.begin(call, issuer));
    grants.consent(call.caller(), browser.credentialOf(call), wanted, signIn);
    return ApiResponse.rawJson(200, Map.of("location", signIn.location()))
        .withHeaders(Map.of("Set-Cookie", browser.cookie(call, signIn.browserState().text())));
  }

  private static AuthorizationRequest requestOfPage(ApiCall call) {
    return parse(new Base64URL(call.query("request").orElse("")).decodeToString());
  }

  private static AuthorizationRequest parse(String query) {
    if (query.length() > MAX_QUERY_LENGTH) {
      throw new OAuthException(
          OAuth2Error.INVALID_REQUEST,
          "The query may have at most " + MAX_QUERY_LENGTH + " characters.");
    }
    AuthorizationRequest request =
        OAuthException.parse(OAuth2Error.INVALID_REQUEST, () -> AuthorizationRequest.parse(query));
    if (!ResponseType.CODE.equals(request.getResponseType())
        || !ResponseMode.QUERY.equals(request.impliedResponseMode())) {
      throw new OAuthException(
          OAuth2Error.UNSUPPORTED_RESPONSE_TYPE,
          "The response_type must be code, and the response_mode query.");
    }
    if (!CodeChallengeMethod.S256.equals(request.getCodeChallengeMethod())
        || !String.valueOf(request.getCodeChallenge()).matches("[\\w-]{43}")) {
      throw new OAuthException(
          OAuth2Error.INVALID_REQUEST,
          "The request needs a code_challenge with the method S256 (PKCE).");
    }
    return request;
  }

  private String requireIssuer(ApiCall call) {
    String remedy = "Sign in to the console with SSO to allow a client.";
    return grants
        .findIssuer(browser.credentialOf(call))
        .orElseThrow(() -> ProblemException.conflict(remedy));
  }

  private SignInClient findClient(AuthorizationRequest request) {
    String id = request.getClientID().getValue();
    return documentAddress(request)
        .map(it -> SignInClient.fromDocument(id, documents.fetch(it)))
        .orElseGet(() -> SignInClient.registered(id));
  }

  private static Optional<URI> documentAddress(AuthorizationRequest request) {
    return SignInClient.documentAddress(request.getClientID().getValue());
  }

  /** Clients of revisions before 2025-06-18 name no resource. */
  private String resource(ApiCall call, AuthorizationRequest request) {
    return resources.findPath(call, request.getResources()).orElse(McpResourceMetadata.ROOT);
  }

  private String responseUri(ApiCall call, AuthorizationRequest request, URI redirect) {
    Issuer issuer = new Issuer(resources.issuer(call));
    return new AuthorizationSuccessResponse(
            redirect, null, null, request.getState(), issuer, ResponseMode.QUERY)
        .toURI()
        .toASCIIString();
  }

  private ApiResponse list(ApiCall call) {
    return ApiResponse.ok(Map.of("items", grants.list(call.caller())));
  }

  private ApiResponse revoke(ApiCall call) {
    if (!grants.revoke(call.caller(), call.path("id"))) {
      throw ProblemException.notFound("You have no client with this id.");
    }
    return ApiResponse.noContent();
  }
}
