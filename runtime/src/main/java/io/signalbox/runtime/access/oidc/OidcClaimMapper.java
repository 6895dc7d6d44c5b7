package io.signalbox.runtime.access.oidc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.signalbox.protocol.access.Grant;
import io.signalbox.protocol.access.Membership;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Role;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Maps the claims of a valid token to a principal. All methods are pure. */
final class OidcClaimMapper {
  private static final Pattern ID = Pattern.compile("[!-~]{1,255}");
  private static final Pattern NAMESPACE = Pattern.compile("[A-Za-z0-9][A-Za-z0-9.-]{0,127}");

  /**
   * Returns the principal with exactly the roles to which its claims are mapped.
   *
   * @throws TokenRejectedException if the claims do not identify the principal or its tenant
   */
  static Principal principal(OidcIssuer issuer, JsonNode claims) throws TokenRejectedException {
    String id = claimValue(claims, issuer.principalClaim()).asText();
    if (!ID.matcher(id).matches()) {
      String claim = issuer.principalClaim();
      throw new TokenRejectedException(
          "principal",
          "its claim " + claim + " must have 1 to 255 characters of ASCII, without spaces");
    }
    if (Set.of("email", "/email").contains(issuer.principalClaim())
        && claims.path("email_verified").asText().equalsIgnoreCase("false")) {
      throw new TokenRejectedException(
          "principal", "its issuer has not verified its email address");
    }
    if (isLogout(claims)) {
      throw new TokenRejectedException("type", "it is a logout token");
    }
    requireMappedClaims(issuer, claims);
    Set<String> roles = new HashSet<>(mappedValues(issuer.roles(), claims));
    roles.add(Role.EXTERNAL);
    String tenant = tenant(issuer, claims);
    Optional<Permissions> granted =
        issuer.namespaces().claim().isPresent()
            ? Optional.of(namespacePermissions(issuer.namespaces(), claims))
            : Optional.empty();
    return new Principal(
            tenant, issuer.principalKind() + ":" + id, roles, false, granted, Optional.empty())
        .with(
            issuer.groupsClaim().filter(it -> isLeftOut(claims, it)).isPresent()
                ? Membership.GROUPS_OMITTED
                : Membership.claimed(groups(issuer, claims), Optional.empty()));
  }

  /** Returns whether a claim that the issuer's settings read is absent. */
  static boolean lacksMappedClaim(OidcIssuer issuer, JsonNode claims) {
    return Stream.concat(
            grantingClaims(issuer),
            Stream.concat(Stream.of(issuer.principalClaim()), issuer.groupsClaim().stream()))
        .anyMatch(it -> claimValue(claims, it).isMissingNode());
  }

  private static Stream<String> grantingClaims(OidcIssuer issuer) {
    boolean mapsRoles = !issuer.roles().values().isEmpty() && !issuer.mapsGroupsToRoles();
    var roles = issuer.roles().claim().filter(_ -> mapsRoles);
    return Stream.of(roles, issuer.namespaces().claim(), issuer.tenants().claim())
        .flatMap(Optional::stream);
  }

  /**
   * Keycloak writes a group as a path, which also matches without its first slash. The last part of
   * a longer path does not, because subgroups of different groups can have the same name.
   */
  private static Set<String> groups(OidcIssuer issuer, JsonNode claims) {
    return issuer.groupsClaim().stream()
        .map(it -> claimValue(claims, it))
        .flatMap(it -> it.isArray() ? it.valueStream() : Stream.of(it))
        .filter(it -> it.isTextual() || it.isIntegralNumber())
        .map(JsonNode::asText)
        .filter(it -> it.indexOf(0) < 0)
        .flatMap(it -> it.startsWith("/") ? Stream.of(it, it.substring(1)) : Stream.of(it))
        .collect(Collectors.toSet());
  }

  /**
   * Refuses a token that would lose roles or namespaces because its issuer left a claim out. A
   * person's groups, and the roles that follow from them, may still come from SCIM.
   */
  private static void requireMappedClaims(OidcIssuer issuer, JsonNode claims)
      throws TokenRejectedException {
    Optional<String> omitted = grantingClaims(issuer).filter(it -> isLeftOut(claims, it)).findAny();
    if (omitted.isPresent()) {
      throw new TokenRejectedException(
          "overage",
          "its issuer left out the claim "
              + omitted.get()
              + ", as Entra ID does for a user with more than 200 groups. Have the issuer send"
              + " only the groups that are assigned to the application, or map app roles instead");
    }
  }

  /** Returns whether the token has an overage marker in place of the claim. */
  private static boolean isLeftOut(JsonNode claims, String claim) {
    String name = claim.startsWith("/") ? claim.substring(1) : claim;
    return claimValue(claims, claim).isMissingNode()
        && (claims.path("_claim_names").has(name)
            || (name.equals("groups") && claims.path("hasgroups").asBoolean()));
  }

  static boolean isLogout(JsonNode claims) {
    return claims.path("events").has("http://schemas.openid.net/event/backchannel-logout");
  }

  private static String tenant(OidcIssuer issuer, JsonNode claims) throws TokenRejectedException {
    if (issuer.tenant().isPresent()) {
      return issuer.tenant().get();
    }
    Set<String> tenants = mappedValues(issuer.tenants(), claims);
    if (tenants.size() != 1) {
      throw new TokenRejectedException(
          "tenant", "its tenant claim maps to no tenant or to several");
    }
    return tenants.iterator().next();
  }

  /** Without a mapping, the claim's values are used as namespace names. */
  private static Permissions namespacePermissions(OidcIssuer.Mapping mapping, JsonNode claims) {
    Set<Grant> grants = new HashSet<>();
    Set<String> names =
        mapping.values().isEmpty()
            ? new HashSet<>(values(mapping, claims))
            : mappedValues(mapping, claims);
    for (String name : names) {
      // Patterns are not accepted, because a token must not widen its own scope.
      if (!mapping.values().isEmpty() || NAMESPACE.matcher(name).matches()) {
        grants.add(new Grant(name, "*"));
        grants.add(new Grant(name, "admin:*"));
      }
    }
    return new Permissions(List.of(grants));
  }

  private static Set<String> mappedValues(OidcIssuer.Mapping mapping, JsonNode claims) {
    Set<String> all = new HashSet<>();
    values(mapping, claims).forEach(it -> all.addAll(mapping.values().getOrDefault(it, Set.of())));
    return all;
  }

  /** Reads a claim that is a list, or a space-separated string as used for scopes. */
  private static List<String> values(OidcIssuer.Mapping mapping, JsonNode claims) {
    JsonNode claim =
        mapping.claim().map(it -> claimValue(claims, it)).orElseGet(MissingNode::getInstance);
    if (claim.isTextual()) {
      return List.of(claim.textValue().split(" +"));
    }
    List<String> values = new ArrayList<>();
    if (claim.isArray()) {
      claim.forEach(it -> values.add(it.asText()));
    }
    return values;
  }

  /**
   * A claim name can itself be a URL, so it is treated as a JSON pointer only if it starts with a
   * slash.
   */
  private static JsonNode claimValue(JsonNode claims, String claim) {
    return claim.startsWith("/") ? claims.at(claim) : claims.path(claim);
  }
}
