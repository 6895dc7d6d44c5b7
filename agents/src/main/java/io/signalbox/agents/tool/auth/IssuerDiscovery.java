package io.signalbox.agents.tool.auth;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.tool.http.HttpCallScope;
import io.signalbox.agents.tool.http.HttpRequestEncoder;
import io.signalbox.agents.tool.http.OutboundRequest;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.IssuerDialect;
import io.signalbox.protocol.account.ConnectionTarget;
import io.signalbox.protocol.account.IssuerSettings;
import io.signalbox.protocol.connection.SecretOrigins;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the authorization server of a resource, in the order that the MCP specification prescribes
 * (RFC 9728, RFC 8414). It refuses metadata that describes another resource or issuer.
 */
record IssuerDiscovery(HttpCallScope http) {
  private static final String RESOURCE = "/.well-known/oauth-protected-resource";
  private static final String OAUTH = "/.well-known/oauth-authorization-server";
  private static final String OPENID = "/.well-known/openid-configuration";

  /** Finds an issuer that the settings name. */
  IssuerMetadata find(IssuerSettings settings) throws CallException {
    String issuer = settings.issuer().orElseThrow();
    ObjectNode configured = Json.object().put("issuer", issuer);
    settings.endpoints().forEach(configured::put);
    return new IssuerMetadata(
        settings.endpoints().isEmpty()
            ? readIssuer(issuer, settings.issuer()).orElseThrow(() -> noMetadata(issuer))
            : configured,
        settings.resource().filter(it -> !it.equals("none")),
        settings.scopes());
  }

  /** Finds the issuer of a target's own tokens. */
  IssuerMetadata find(ConnectionTarget target) throws CallException {
    IssuerSettings settings = target.authentication().server();
    if (!settings.endpoints().isEmpty()) {
      JsonNode document = find(settings).document();
      return new IssuerMetadata(
          document, chooseResource(target, document, Json.object()), settings.scopes());
    }
    URI url = parse(target.url());
    AuthChallenge challenge = target.isMcpServer() ? requestChallenge(url) : AuthChallenge.NONE;
    JsonNode resource = readResource(url, challenge);
    Optional<String> advertised =
        Optional.ofNullable(resource.at("/authorization_servers/0").textValue());
    Optional<String> named = settings.issuer().or(() -> advertised);
    String issuer = named.orElse(SecretOrigins.of(url));
    requireSecure(url, issuer);
    Optional<JsonNode> found = readIssuer(issuer, settings.issuer());
    if (found.isEmpty() && settings.issuer().isPresent()) {
      // Some servers publish the metadata of their issuer only at an address of their own.
      String location = advertised.orElse(SecretOrigins.of(url));
      requireSecure(url, location);
      found =
          readIssuer(location, settings.issuer())
              .filter(it -> OAuthIssuerClient.isSameIssuer(it.path("issuer").asText(), issuer));
    }
    boolean hasDefaults = named.isEmpty() && target.isMcpServer();
    var available = found.or(() -> Optional.of(defaultEndpoints(issuer)).filter(_ -> hasDefaults));
    JsonNode document = available.orElseThrow(() -> noMetadata(issuer));
    var chosen = chooseResource(target, document, resource);
    List<String> scopes = settings.scopes().isEmpty() ? challenge.scopes() : settings.scopes();
    if (scopes.isEmpty()) {
      scopes = resource.path("scopes_supported").valueStream().map(JsonNode::asText).toList();
    }
    return new IssuerMetadata(document, chosen, scopes);
  }

  private static Optional<String> chooseResource(
      ConnectionTarget target, JsonNode issuer, JsonNode resource) {
    // The issuers of Entra ID's version 1, which needs the parameter, begin with sts.
    boolean isRefused =
        IssuerDialect.of(issuer) == IssuerDialect.ENTRA
            && !issuer.path("issuer").asText().startsWith("https://sts.");
    var configured = target.authentication().server().resource();
    return configured
        .or(() -> Optional.of("none").filter(_ -> isRefused))
        .or(() -> Optional.ofNullable(resource.path("resource").textValue()))
        .or(() -> Optional.of(target.url()).filter(_ -> target.isMcpServer()))
        .filter(it -> !it.equals("none"));
  }

  /** The request lists tools, because some servers let anybody initialize. */
  private AuthChallenge requestChallenge(URI url) throws CallException {
    var body = Json.object().put("jsonrpc", "2.0").put("id", 1).put("method", "tools/list");
    return AuthChallenge.bearerOf(
        http.send(OutboundRequest.postJson(url, "application/json, text/event-stream", body)));
  }

  private JsonNode readResource(URI url, AuthChallenge challenge) throws CallException {
    String root = SecretOrigins.of(url) + RESOURCE;
    String first = challenge.parameter("resource_metadata").orElse(root + pathOf(url));
    requireNoDowngrade(url, first);
    Optional<JsonNode> found = readFirst("resource", first, root + pathOf(url), root);
    if (found.isPresent()) {
      URI named = parse(found.get().path("resource").asText());
      if (!SecretOrigins.of(named).equals(SecretOrigins.of(url))
          || !(pathOf(url) + "/").startsWith(pathOf(named) + "/")) {
        throw OAuthTokenRequest.invalid(
            "The server's metadata describes another resource, %s. Correct the server's address."
                .formatted(named));
      }
    }
    return found.orElseGet(Json::object);
  }

  /**
   * Reads the metadata at an address. It may state another issuer only if the settings name one of
   * the two, and if codes and tokens then go to the stated issuer's own origin.
   */
  private Optional<JsonNode> readIssuer(String issuer, Optional<String> configured)
      throws CallException {
    URI uri = parse(issuer);
    String origin = SecretOrigins.of(uri);
    String path = pathOf(uri);
    Optional<JsonNode> found =
        readFirst("issuer", origin + OAUTH + path, origin + OPENID + path, origin + path + OPENID);
    if (found.isPresent()) {
      String stated = found.get().path("issuer").asText();
      JsonNode document = found.get();
      boolean isAccepted =
          configured.stream()
                  .anyMatch(it -> OAuthIssuerClient.isSameIssuer(it, stated) || it.equals(issuer))
              && Stream.of("token_endpoint", "revocation_endpoint")
                  .map(it -> ConnectionTarget.originOf(document.path(it).asText(stated)))
                  .allMatch(ConnectionTarget.originOf(stated)::equals);
      if (!OAuthIssuerClient.isSameIssuer(stated, issuer) && !isAccepted) {
        String settings = configured.isEmpty() ? "issuer" : "issuer, authorizationUrl and tokenUrl";
        throw OAuthTokenRequest.invalid(
            "The metadata of %s belongs to another issuer, %s. If you trust that issuer, set %s in authentication.user."
                .formatted(issuer, stated, settings));
      }
      for (String name : List.of("authorization", "token", "registration", "revocation")) {
        requireSecure(uri, found.get().path(name + "_endpoint").asText(issuer));
      }
    }
    return found;
  }

  /** Returns the first document that has the field. An outage must not look like its absence. */
  private Optional<JsonNode> readFirst(String field, String... addresses) throws CallException {
    for (String address : Stream.of(addresses).distinct().toList()) {
      var response =
          http.send(
              OutboundRequest.get(parse(address), Map.of("Accept", List.of("application/json"))));
      if (Set.of(429, 500, 502, 503, 504).contains(response.status())) {
        throw OAuthIssuerClient.errorResponse(http, address, response);
      }
      JsonNode document = OAuthIssuerClient.bodyOf(response);
      if (response.isSuccess() && document.path(field).isTextual()) {
        return Optional.of(document);
      }
    }
    return Optional.empty();
  }

  /** Returns the endpoints that revision 2025-03-26 defines for a server without metadata. */
  private static JsonNode defaultEndpoints(String origin) {
    ObjectNode document =
        Json.object()
            .put("issuer", origin)
            .put("authorization_endpoint", origin + "/authorize")
            .put("token_endpoint", origin + "/token")
            .put("registration_endpoint", origin + "/register");
    document.putArray("code_challenge_methods_supported").add("S256");
    return document;
  }

  private static void requireSecure(URI source, String address) throws CallException {
    requireNoDowngrade(source, address);
    if (!IssuerSettings.isSecure(SecretOrigins.of(parse(address)))) {
      throw insecure(address);
    }
  }

  private static void requireNoDowngrade(URI source, String address) throws CallException {
    if (parse(address).getScheme().equals("http") && source.getScheme().equals("https")) {
      throw insecure(address);
    }
  }

  private static CallException insecure(String address) {
    return OAuthTokenRequest.invalid("The OAuth address " + address + " must use https.");
  }

  private static CallException noMetadata(String issuer) {
    return OAuthTokenRequest.invalid(
        issuer
            + " publishes no OAuth metadata. Set issuer, authorizationUrl and tokenUrl in authentication.user.");
  }

  private static String pathOf(URI uri) {
    return uri.getRawPath().replaceAll("/+$", "");
  }

  private static URI parse(String address) throws CallException {
    return HttpRequestEncoder.uri(address, Json.object());
  }
}
