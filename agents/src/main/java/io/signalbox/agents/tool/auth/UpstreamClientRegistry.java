package io.signalbox.agents.tool.auth;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.tool.http.HttpCallScope;
import io.signalbox.agents.tool.http.HttpRequestEncoder;
import io.signalbox.agents.tool.http.OutboundRequest;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.account.ConnectionService;
import io.signalbox.protocol.account.ConnectionTarget;
import io.signalbox.protocol.account.IssuerSettings;
import io.signalbox.protocol.account.UserConnectionStore;
import io.signalbox.protocol.connection.SecretValue;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Chooses the gateway's identity at an issuer: a configured client, else a client ID metadata
 * document, else a dynamic registration (RFC 7591), which the tenant's people share.
 */
record UpstreamClientRegistry(UserConnectionStore store, String tenant, ConnectionTarget target) {

  /**
   * Returns a configured client. A server cannot obtain its secret by naming another issuer later.
   */
  UpstreamOAuthClient configured(IssuerSettings settings, IssuerMetadata issuer)
      throws CallException {
    if (settings.issuer().isEmpty()) {
      SecretValue current = new SecretValue(issuer.issuer());
      String name = "issuer|" + settings.client().orElseThrow() + "|" + target.binding();
      var previous = store.getAndUpdate(tenant, "", name, it -> Optional.of(it.orElse(current)));
      SecretValue first = previous.orElse(current);
      if (!first.equals(current)) {
        throw OAuthTokenRequest.invalid(
            "The server names the issuer %s, but its client belongs to %s. Set issuer and client in authentication.user."
                .formatted(current.text(), first.text()));
      }
    }
    return new UpstreamOAuthClient(issuer, settings.client(), Map.of(), Optional.empty());
  }

  /**
   * Returns the client for a consent.
   *
   * @param failedId the client of a consent that never came back, which the issuer may have lost
   */
  UpstreamOAuthClient choose(
      HttpCallScope http,
      IssuerSettings settings,
      IssuerMetadata issuer,
      String publicUrl,
      Optional<String> failedId)
      throws CallException {
    if (settings.client().isPresent()) {
      return configured(settings, issuer);
    }
    var configured = settings.metadataDocument();
    String document = configured.orElse(publicUrl + ConnectionService.CLIENT_PATH + target.name());
    if (document.startsWith("https:") && issuer.supports("client_id_metadata_document")) {
      return new UpstreamOAuthClient(
          issuer, Optional.empty(), Map.of("id", document), Optional.empty());
    }
    String name =
        "client|" + Sha256.hexOfLines(target.name(), target.url(), issuer.issuer(), publicUrl);
    Optional<Registration> known =
        store
            .getAndUpdate(tenant, "", name, UnaryOperator.identity())
            .map(it -> it.parse(Registration.class))
            .filter(it -> it.expires() == 0 || it.expires() > http.now().getEpochSecond())
            .filter(it -> !failedId.equals(Optional.ofNullable(it.client().get("id"))));
    Registration used = known.isPresent() ? known.get() : register(http, issuer, publicUrl);
    if (known.isEmpty()) {
      store.getAndUpdate(tenant, "", name, _ -> Optional.of(SecretValue.ofJson(used)));
    }
    return new UpstreamOAuthClient(issuer, Optional.empty(), used.client(), Optional.of(name));
  }

  /** Drops a dynamic registration that its issuer has lost, unless a newer one has replaced it. */
  void forget(UpstreamOAuthClient lost) {
    Predicate<SecretValue> isNewer =
        it -> !it.parse(Registration.class).client().equals(lost.registered());
    lost.registration()
        .ifPresent(name -> store.getAndUpdate(tenant, "", name, it -> it.filter(isNewer)));
  }

  /** A registered client, whose secret expires at an epoch second, or never if that is zero. */
  record Registration(Map<String, String> client, long expires) {
    Registration {
      client = Map.copyOf(client);
    }
  }

  private Registration register(HttpCallScope http, IssuerMetadata issuer, String publicUrl)
      throws CallException {
    String redirect = publicUrl + ConnectionService.RETURN_PATH + target.name();
    var found = issuer.findEndpoint("registration");
    String endpoint =
        found.orElseThrow(
            () ->
                OAuthTokenRequest.invalid(
                    "The issuer %s does not register clients. Register one with the redirect address %s, and name its secret in authentication.user.client."
                        .formatted(issuer.issuer(), redirect)));
    String method =
        issuer.chooseAuthentication("client_secret_post", "client_secret_basic").orElse("none");
    ObjectNode request =
        ConnectionService.describeClient(publicUrl, target.name())
            .put("token_endpoint_auth_method", method);
    URI target = HttpRequestEncoder.uri(endpoint, Json.object());
    var response = http.send(OutboundRequest.postJson(target, "application/json", request));
    JsonNode body = OAuthIssuerClient.bodyOf(response);
    if (!response.isSuccess() || !body.path("client_id").isTextual()) {
      throw OAuthIssuerClient.errorResponse(
          http, "The registration endpoint " + endpoint, response);
    }
    String secret = body.path("client_secret").asText("");
    String authentication =
        secret.isEmpty() ? "none" : body.path("token_endpoint_auth_method").asText(method);
    String id = body.path("client_id").asText();
    var client = Map.of("id", id, "secret", secret, "authentication", authentication);
    return new Registration(client, body.path("client_secret_expires_at").asLong(0));
  }
}
