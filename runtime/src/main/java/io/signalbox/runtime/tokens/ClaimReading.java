package io.signalbox.runtime.tokens;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.signalbox.protocol.access.Grant;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Rights;
import io.signalbox.protocol.access.Role;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Maps the claims of a valid token to a principal. All methods are pure. */
final class ClaimReading {
  private static final Pattern ID = Pattern.compile("[!-~]{1,255}");
  private static final Pattern NAMESPACE = Pattern.compile("[A-Za-z0-9][A-Za-z0-9.-]{0,127}");

  private ClaimReading() {}

  /**
   * Returns the principal with exactly the roles to which its claims are mapped.
   *
   * @throws Untrusted if the claims do not identify the principal or its tenant
   */
  static Principal principal(Issuer issuer, JsonNode claims) throws Untrusted {
    String id = at(claims, issuer.principalClaim()).asText();
    if (!ID.matcher(id).matches()) {
      throw new Untrusted(
          "principal",
          "its claim "
              + issuer.principalClaim()
              + " must have 1 to 255 characters of ASCII, without spaces");
    }
    Set<String> roles = new HashSet<>(meant(issuer.roles(), claims));
    roles.add(Role.EXTERNAL);
    return new Principal(
        tenant(issuer, claims),
        issuer.principalKind() + ":" + id,
        roles,
        false,
        issuer.namespaces().claim().isPresent()
            ? Optional.of(within(issuer.namespaces(), claims))
            : Optional.empty(),
        Optional.empty());
  }

  private static String tenant(Issuer issuer, JsonNode claims) throws Untrusted {
    if (issuer.tenant().isPresent()) {
      return issuer.tenant().get();
    }
    Set<String> tenants = meant(issuer.tenants(), claims);
    if (tenants.size() != 1) {
      throw new Untrusted("tenant", "its tenant claim maps to no tenant or to several");
    }
    return tenants.iterator().next();
  }

  /** Without a mapping, the claim's values are used as namespace names. */
  private static Rights within(Issuer.Mapping mapping, JsonNode claims) {
    Set<Grant> grants = new HashSet<>();
    Set<String> names =
        mapping.values().isEmpty()
            ? new HashSet<>(values(mapping, claims))
            : meant(mapping, claims);
    for (String name : names) {
      // Patterns are not accepted, because a token must not widen its own scope.
      if (!mapping.values().isEmpty() || NAMESPACE.matcher(name).matches()) {
        grants.add(new Grant(name, "*"));
        grants.add(new Grant(name, "admin:*"));
      }
    }
    return new Rights(List.of(grants));
  }

  private static Set<String> meant(Issuer.Mapping mapping, JsonNode claims) {
    Set<String> all = new HashSet<>();
    values(mapping, claims).forEach(it -> all.addAll(mapping.values().getOrDefault(it, Set.of())));
    return all;
  }

  /** Reads a claim that is a list, or a space-separated string as used for scopes. */
  private static List<String> values(Issuer.Mapping mapping, JsonNode claims) {
    JsonNode claim = mapping.claim().map(it -> at(claims, it)).orElseGet(MissingNode::getInstance);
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
  private static JsonNode at(JsonNode claims, String claim) {
    return claim.startsWith("/") ? claims.at(claim) : claims.path(claim);
  }
}
