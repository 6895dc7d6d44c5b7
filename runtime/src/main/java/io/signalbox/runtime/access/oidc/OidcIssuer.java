package io.signalbox.runtime.access.oidc;

import static com.google.common.base.Preconditions.checkArgument;

import com.nimbusds.jose.JWSAlgorithm;
import com.typesafe.config.Config;
import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * An issuer whose tokens are accepted, and the mapping of its claims. Each key is described in
 * tokens.conf.
 *
 * @param tenant the tenant of its users, unless a claim names the tenant
 * @param client the client registration for console sign-in, if that is enabled
 */
public record OidcIssuer(
    String name,
    Set<String> audiences,
    Optional<URI> keys,
    Set<JWSAlgorithm> algorithms,
    Optional<String> tenant,
    Mapping tenants,
    String principalClaim,
    String principalKind,
    Mapping roles,
    Optional<String> groupsClaim,
    Mapping namespaces,
    Optional<Client> client) {
  private static final Set<JWSAlgorithm> SUPPORTED_ALGORITHMS =
      Set.of(
          JWSAlgorithm.RS256,
          JWSAlgorithm.RS384,
          JWSAlgorithm.RS512,
          JWSAlgorithm.PS256,
          JWSAlgorithm.PS384,
          JWSAlgorithm.PS512,
          JWSAlgorithm.ES256,
          JWSAlgorithm.ES384,
          JWSAlgorithm.ES512,
          JWSAlgorithm.EdDSA,
          JWSAlgorithm.Ed25519);
  private static final String NAME = "[A-Za-z0-9][A-Za-z0-9._-]{0,62}";

  public OidcIssuer {
    audiences = Set.copyOf(audiences);
    algorithms = Set.copyOf(algorithms);
    require(
        isSecure(URI.create(name)), name, "issuer must be an https address, or http on loopback");
    boolean hasSecureKeys = keys.map(OidcIssuer::isSecure).orElse(true);
    require(hasSecureKeys, name, "keys must be https, or http on loopback");
    require(!audiences.isEmpty(), name, "audiences must name at least one accepted audience");
    require(
        !algorithms.isEmpty() && SUPPORTED_ALGORITHMS.containsAll(algorithms),
        name,
        "algorithms must be among RS, PS and ES with 256, 384 or 512, EdDSA and Ed25519");
    String tenantRule = "give either its tenant or a claim that names it (tenants)";
    require(tenant.isPresent() != tenants.claim().isPresent(), name, tenantRule);
    boolean mapsTenants = tenants.claim().isEmpty() || !tenants.values().isEmpty();
    require(mapsTenants, name, "tenants.map must say which tenant each value of the claim means");
    boolean asksForOpenId = client.isEmpty() || client.get().scopes().contains("openid");
    require(asksForOpenId, name, "sign-in.scopes must include openid");
    boolean isKnownKind = Set.of("user", "service").contains(principalKind);
    require(isKnownKind, name, "principal.kind must be user or service");
    var mapped =
        List.of(tenants, roles).stream()
            .flatMap(it -> it.values().values().stream())
            .flatMap(Set::stream);
    boolean areNames =
        tenant.stream().allMatch(it -> it.matches(NAME)) && mapped.allMatch(it -> it.matches(NAME));
    require(areNames, name, "tenants and roles have 1 to 63 letters, digits, '.', '_' and '-'");
  }

  /**
   * The console's client registration at the issuer.
   *
   * @param secret empty for a public client
   * @param label the text of the sign-in button
   */
  public record Client(String id, String secret, String label, List<String> scopes) {
    public Client {
      scopes = List.copyOf(scopes);
    }

    static Optional<Client> from(Config config, String issuer) {
      return optionalString(config, "client")
          .map(
              id ->
                  new Client(
                      id,
                      config.getString("secret"),
                      optionalString(config, "label")
                          .orElse("Sign in at " + URI.create(issuer).getHost()),
                      config.getStringList("scopes")));
    }

    @Override
    public String toString() {
      return "Client[" + id + "]";
    }
  }

  /** Returns whether a token of this issuer can belong to the tenant. */
  public boolean serves(String tenantName) {
    return tenant.equals(Optional.of(tenantName))
        || tenants.values().values().stream().anyMatch(it -> it.contains(tenantName));
  }

  /** Returns whether people's roles follow from their groups. */
  public boolean mapsGroupsToRoles() {
    return principalKind.equals("user")
        && groupsClaim.isPresent()
        && roles.claim().equals(groupsClaim)
        && !roles.values().isEmpty();
  }

  /** Returns a copy that accepts tokens for the given audiences. */
  OidcIssuer withAudiences(Set<String> newAudiences) {
    return new OidcIssuer(
        name,
        newAudiences,
        keys,
        algorithms,
        tenant,
        tenants,
        principalClaim,
        principalKind,
        roles,
        groupsClaim,
        namespaces,
        client);
  }

  /**
   * Maps the values of a claim. Unlisted values map to nothing.
   *
   * @param claim the claim's name, or a JSON pointer into the claims
   */
  public record Mapping(Optional<String> claim, Map<String, Set<String>> values) {
    public Mapping {
      values = Map.copyOf(values);
    }

    static Mapping from(Config config) {
      Map<String, Set<String>> values = new TreeMap<>();
      for (var entry : config.getObject("map").entrySet()) {
        Object raw = entry.getValue().unwrapped();
        List<?> items = raw instanceof List<?> list ? list : List.of(String.valueOf(raw));
        values.put(entry.getKey(), items.stream().map(String::valueOf).collect(Collectors.toSet()));
      }
      return new Mapping(optionalString(config, "claim"), values);
    }
  }

  static OidcIssuer from(Config config) {
    Set<JWSAlgorithm> algorithms = new HashSet<>();
    config.getStringList("algorithms").forEach(it -> algorithms.add(JWSAlgorithm.parse(it)));
    return new OidcIssuer(
        config.getString("issuer"),
        new HashSet<>(config.getStringList("audiences")),
        optionalString(config, "keys").map(URI::create),
        algorithms,
        optionalString(config, "tenant"),
        Mapping.from(config.getConfig("tenants")),
        config.getString("principal.claim"),
        config.getString("principal.kind"),
        Mapping.from(config.getConfig("roles")),
        optionalString(config, "groups.claim"),
        Mapping.from(config.getConfig("namespaces")),
        Client.from(config.getConfig("sign-in"), config.getString("issuer")));
  }

  private static Optional<String> optionalString(Config config, String key) {
    return Optional.of(config.getString(key)).filter(it -> !it.isBlank());
  }

  /** Requires HTTPS or loopback, because keys fetched without TLS could be forged. */
  static boolean isSecure(URI uri) {
    return "https".equals(uri.getScheme())
        || ("http".equals(uri.getScheme())
            && uri.getHost() != null
            && Set.of("127.0.0.1", "localhost", "[::1]").contains(uri.getHost()));
  }

  private static void require(boolean condition, String name, String message) {
    checkArgument(condition, "signalbox.runtime.tokens.issuers: '%s': %s", name, message);
  }
}
