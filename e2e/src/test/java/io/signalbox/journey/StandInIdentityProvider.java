package io.signalbox.journey;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jwt.JWTClaimsSet;
import io.signalbox.journey.RecordingService.Received;
import io.signalbox.journey.RecordingService.Said;
import io.signalbox.protocol.Json;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A stand-in for a vendor's identity provider, with an API at {@code /api} that accepts its tokens.
 * It refuses and omits what the vendor's documentation says that the real one does.
 */
final class StandInIdentityProvider implements AutoCloseable {
  /** The vendors, each with the sources of its behaviour. */
  enum Vendor {
    /**
     * The endpoints of version 2 refuse {@code resource} (AADSTS9010010, as reported in mcp-remote
     * issue 217), and the metadata lists no PKCE methods. A token leaves out more than 200 groups
     * (Microsoft, "Configure group claims"). In this tenant only administrators may consent.
     */
    ENTRA,
    /**
     * The org authorization server serves groups only at userinfo (Okta, "Attribute/Claim Missing
     * from ID Token"). The scope {@code offline_access} follows OpenID Connect Core, section 11.
     */
    OKTA,
    /**
     * Tokens have no groups, a company's accounts have {@code hd}, and a refresh token needs {@code
     * access_type=offline} (Google, "OpenID Connect").
     */
    GOOGLE,
    /**
     * Errors have status 200, and the token type is {@code user} (Slack, {@code oauth.v2.access}
     * and {@code oauth.v2.user.access}).
     */
    SLACK
  }

  private record Grant(String person, Optional<String> nonce, boolean isOffline) {}

  final LocalIssuer issuer = LocalIssuer.open();
  final Map<String, List<String>> groups = new ConcurrentHashMap<>();
  private final Vendor vendor;
  private final Map<String, String> consentedScopes = new ConcurrentHashMap<>();
  private final Map<String, Grant> grants = new ConcurrentHashMap<>();
  private final Map<String, String> accessTokens = new ConcurrentHashMap<>();

  StandInIdentityProvider(Vendor vendor) {
    this.vendor = vendor;
    ObjectNode resource = Json.object().put("resource", url());
    resource.putArray("authorization_servers").add(url());
    resource.putArray("scopes_supported").add("read");
    issuer
        .service()
        .on("/.well-known/openid-configuration", _ -> Said.json(200, metadata().toString()))
        .on("/.well-known/oauth-protected-resource", _ -> Said.json(200, resource.toString()))
        .on("/api", it -> serve(it, false));
    recover();
  }

  String url() {
    return issuer.name();
  }

  private ObjectNode metadata() {
    ObjectNode document = Json.object().put("issuer", url()).put("jwks_uri", url() + "/keys");
    List.of("authorization", "token", "userinfo")
        .forEach(it -> document.put(it + "_endpoint", url() + "/" + it));
    var scopes = document.putArray("scopes_supported").add("openid").add("email");
    if (vendor == Vendor.ENTRA || vendor == Vendor.OKTA) {
      scopes.add("offline_access");
    }
    if (vendor == Vendor.ENTRA) {
      document.put("cloud_instance_name", "microsoftonline.com");
    } else {
      document.putArray("code_challenge_methods_supported").add("S256");
    }
    return document;
  }

  /** Signs a person in, and returns the path with which the browser returns to the gateway. */
  String authorize(String location, String person) {
    Map<String, String> query = LocalIssuer.form(URI.create(location).getRawQuery());
    consentedScopes.put(person, query.getOrDefault("scope", ""));
    boolean hasScope = query.getOrDefault("scope", "").contains("offline_access");
    boolean hasPrompt = "consent".equals(query.get("prompt"));
    boolean isRefused =
        switch (vendor) {
          case ENTRA -> hasPrompt || query.containsKey("resource");
          case GOOGLE, SLACK -> hasScope;
          case OKTA -> false;
        };
    boolean isOffline =
        switch (vendor) {
          case ENTRA -> hasScope;
          case OKTA -> hasScope && hasPrompt;
          case GOOGLE -> "offline".equals(query.get("access_type"));
          case SLACK -> true;
        };
    Grant grant = new Grant(person, Optional.ofNullable(query.get("nonce")), isOffline);
    return "%s?state=%s&%s"
        .formatted(
            URI.create(query.getOrDefault("redirect_uri", "")).getPath(),
            query.get("state"),
            isRefused ? "error=invalid_request" : "code=" + issue(grants, grant));
  }

  /** Returns the claims of a person's tokens. */
  JWTClaimsSet.Builder claims(String person) {
    JWTClaimsSet.Builder claims = issuer.claims(person).claim("realm", null).claim("email", person);
    List<String> own = groups.getOrDefault(person, List.of());
    return switch (vendor) {
      case ENTRA ->
          own.size() > 200
              ? claims.claim("_claim_names", Map.of("groups", "src1"))
              : claims.claim("groups", own);
      case GOOGLE -> claims.claim("hd", person.endsWith("@example.com") ? "example.com" : null);
      case OKTA, SLACK -> claims;
    };
  }

  private Said issueTokens(Received request) throws JOSEException {
    Map<String, String> form = LocalIssuer.form(request.body());
    if (vendor == Vendor.ENTRA && form.getOrDefault("grant_type", "").startsWith("urn:")) {
      return onBehalfOf(form);
    }
    Grant grant = grants.remove(form.getOrDefault("code", form.get("refresh_token")));
    if (grant == null) {
      return error(400, vendor == Vendor.SLACK ? "invalid_refresh_token" : "invalid_grant");
    }
    JWTClaimsSet claims =
        claims(grant.person())
            .audience("console")
            .claim("nonce", grant.nonce().orElse(null))
            .build();
    ObjectNode body =
        Json.object()
            .put("access_token", issue(accessTokens, grant.person()))
            .put("token_type", vendor == Vendor.SLACK ? "user" : "Bearer")
            .put("expires_in", 3600)
            .put("id_token", issuer.token(claims));
    if (grant.isOffline()) {
      body.put("refresh_token", issue(grants, new Grant(grant.person(), Optional.empty(), true)));
    }
    return Said.json(200, body.toString());
  }

  /** Follows Microsoft's "OAuth 2.0 On-Behalf-Of flow". The token must be for the client. */
  private Said onBehalfOf(Map<String, String> form) {
    String person = accessTokens.get(form.getOrDefault("assertion", ""));
    if (!form.getOrDefault("grant_type", "").endsWith(":jwt-bearer")) {
      return error(400, "unsupported_grant_type");
    }
    if (!"on_behalf_of".equals(form.get("requested_token_use"))
        || !form.containsKey("scope")
        || form.containsKey("resource")) {
      return error(400, "invalid_request");
    }
    if (person == null || !consentedScopes.getOrDefault(person, "").contains("console/")) {
      return error(400, "invalid_grant");
    }
    String token = issue(accessTokens, person + " at " + form.get("scope"));
    return Said.json(200, Json.object().put("access_token", token).toString());
  }

  private Said serve(Received request, boolean hasGroups) {
    String person =
        accessTokens.get(request.header("Authorization").orElse("").replace("Bearer ", ""));
    if (person == null) {
      return Said.json(401, "{}").with(Map.of("WWW-Authenticate", "Bearer"));
    }
    ObjectNode body = Json.object().put("sub", person);
    if (hasGroups) {
      body.set("groups", Json.tree(groups.getOrDefault(person, List.of())));
    }
    return Said.json(200, body.toString());
  }

  private Said error(int status, String code) {
    return Said.json(
        vendor == Vendor.SLACK ? 200 : status, Json.object().put("error", code).toString());
  }

  /** Makes an endpoint answer with the vendor's error for a passing fault. */
  void fail(String endpoint) {
    issuer
        .service()
        .on(
            endpoint,
            _ -> error(503, vendor == Vendor.SLACK ? "internal_error" : "temporarily_unavailable"));
  }

  /** Ends all faults. */
  void recover() {
    issuer
        .service()
        .on("/token", this::issueTokens)
        .on("/userinfo", it -> serve(it, vendor == Vendor.OKTA));
  }

  void expireAccessTokens() {
    accessTokens.clear();
  }

  void revokeGrants() {
    grants.clear();
    accessTokens.clear();
  }

  private static <T> String issue(Map<String, T> valid, T value) {
    String token = "t" + UUID.randomUUID();
    valid.put(token, value);
    return token;
  }

  @Override
  public void close() {
    issuer.close();
  }
}
