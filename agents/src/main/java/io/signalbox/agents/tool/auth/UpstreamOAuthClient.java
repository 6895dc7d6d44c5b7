package io.signalbox.agents.tool.auth;

import io.signalbox.agents.tool.http.HttpCallScope;
import io.signalbox.agents.tool.http.OutboundResponse;
import io.signalbox.agents.tool.secrets.SecretMasker;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.IssuerError;
import io.signalbox.text.oauth.TokenForm;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The gateway as a client of one issuer. It is stored with the tokens that it obtained, so they
 * return only to that issuer.
 *
 * @param secret the secret that holds a configured client; it is read at each use
 * @param registered otherwise the client's {@code id}, {@code secret} and {@code authentication}
 * @param registration the name under which a dynamic registration is stored
 */
record UpstreamOAuthClient(
    IssuerMetadata issuer,
    Optional<String> secret,
    Map<String, String> registered,
    Optional<String> registration) {
  private static final Set<String> WRONG_CLIENT =
      Set.of(
          "invalid_client",
          "incorrect_client_credentials",
          "invalid_client_id",
          "bad_client_secret");

  UpstreamOAuthClient {
    registered = Map.copyOf(registered);
  }

  String id(SecretMasker masker) throws CallException {
    return authenticate(masker).client("id");
  }

  /**
   * Requests a token. The failure has the code {@code connection_required} if the grant is dead.
   */
  OAuthToken requestToken(HttpCallScope http, SecretMasker masker, TokenForm grant)
      throws CallException {
    return requestToken(http, masker, grant, () -> {});
  }

  /** Requests a token, and also reports if the issuer rejects the client itself. */
  OAuthToken requestToken(
      HttpCallScope http, SecretMasker masker, TokenForm grant, Runnable onWrongClient)
      throws CallException {
    TokenForm form =
        grant.has("resource")
            ? grant
            : grant.withOptional("resource", issuer.resource().orElse(""));
    OutboundResponse response = post(http, masker, "token", form);
    try {
      return OAuthIssuerClient.readToken(
          http, authenticate(masker), issuer.endpoint("token"), response);
    } catch (CallException e) {
      String error = OAuthIssuerClient.bodyOf(response).path("error").asText();
      boolean isWrongClient =
          WRONG_CLIENT.contains(error)
              || (response.status() == 401 && error.equals("unauthorized_client"));
      if (isWrongClient) {
        onWrongClient.run();
      }
      // A wrong secret of a configured client is corrected once, and must not end every connection.
      boolean isDead =
          response.status() <= 403
              && (IssuerError.endsGrant(error)
                  || (isWrongClient && secret.isEmpty())
                  // Atlassian reports a used refresh token in this way.
                  || (response.status() == 403 && error.equals("unauthorized_client"))
                  // RFC 8693 reports an unacceptable subject token in this way.
                  || (grant.has("subject_token") && error.equals("invalid_request")));
      var masked = new CallException(masker.mask(e.outcome()));
      throw isDead ? masked.withCode(ErrorCode.CONNECTION_REQUIRED) : masked;
    }
  }

  /** Revokes a grant (RFC 7009), if the issuer offers that. */
  void revoke(HttpCallScope http, SecretMasker masker, OAuthToken grant) throws CallException {
    if (issuer.findEndpoint("revocation").isEmpty()) {
      return;
    }
    String hint = grant.refreshToken().isPresent() ? "refresh_token" : "access_token";
    var form = TokenForm.revocation(grant.refreshToken().orElse(grant.token()), hint);
    var response = post(http, masker, "revocation", form);
    if (!response.isSuccess()) {
      throw CallException.unauthenticated("The issuer answered " + response.status() + ".");
    }
  }

  private OutboundResponse post(
      HttpCallScope http, SecretMasker masker, String endpoint, TokenForm form)
      throws CallException {
    form.secrets().forEach(it -> masker.addUnreferencedValue(it.getValue(), it.getKey()));
    return OAuthIssuerClient.post(
        http.boundBy(masker), authenticate(masker), issuer.endpoint(endpoint), form);
  }

  private OAuthTokenRequest authenticate(SecretMasker masker) throws CallException {
    Map<String, String> client =
        new HashMap<>(secret.isPresent() ? masker.fields(secret.get()) : registered);
    if (!client.containsKey("id")) {
      throw OAuthTokenRequest.invalid(
              "The secret '%s' must be a JSON object with the OAuth client's id and secret."
                  .formatted(secret.orElse("")))
          .withCode(ErrorCode.SECRET_INVALID);
    }
    masker.addUnreferencedValue(client.getOrDefault("secret", ""), "client");
    String basic = "client_secret_basic";
    boolean hasSecret = client.containsKey("secret");
    String method =
        hasSecret ? issuer.chooseAuthentication(basic, "client_secret_post").orElse(basic) : "none";
    client.putIfAbsent("authentication", method);
    return new OAuthTokenRequest(
        Json.object().put("authority", issuer.issuer()).set("client", Json.tree(client)),
        false,
        "");
  }

  @Override
  public String toString() {
    return "UpstreamOAuthClient[" + issuer.issuer() + "]";
  }
}
