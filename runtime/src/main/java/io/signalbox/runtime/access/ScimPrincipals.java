package io.signalbox.runtime.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Sets;
import io.signalbox.protocol.access.Owner;
import io.signalbox.runtime.access.oidc.OidcIssuer;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Relates provisioned users and groups to what the tokens of a tenant's issuers say. */
public record ScimPrincipals(String tenant, List<OidcIssuer> issuers) {
  public ScimPrincipals {
    issuers =
        issuers.stream()
            .filter(it -> it.principalKind().equals("user") && it.serves(tenant))
            .toList();
  }

  /** Returns the principals that a token of this user can name, the most likely one first. */
  public List<String> of(JsonNode user) {
    String userName = user.path("userName").asText();
    String externalId = user.path("externalId").asText();
    Stream<String> byClaim =
        issuers.stream()
            .flatMap(
                issuer ->
                    switch (issuer.principalClaim()) {
                      case "email" -> Stream.of(email(user));
                      case "oid", "uid" -> Stream.of(externalId);
                      // Some providers use the login name as the subject, and others their own ID.
                      case "sub" -> Stream.of(userName, externalId);
                      default -> Stream.empty();
                    });
    return Stream.concat(byClaim, Stream.of(userName))
        .filter(it -> it.matches("[!-~]{1,255}"))
        .map(Owner.PERSON_PREFIX::concat)
        .filter(it -> !AdminCredential.is(tenant, it.toLowerCase(Locale.ROOT)))
        .distinct()
        .toList();
  }

  /** Returns the primary address, or else the one for work, or else the first. */
  public static String email(JsonNode user) {
    ToIntFunction<JsonNode> rank =
        it -> it.path("primary").asBoolean() ? 0 : it.path("type").asText().equals("work") ? 1 : 2;
    var preferred = user.path("emails").valueStream().min(Comparator.comparingInt(rank));
    return preferred.map(it -> it.path("value").asText()).orElse("");
  }

  /** Returns the roles that the issuers map to a person's earlier groups and to no current one. */
  public Set<String> lostRoles(Set<String> earlier, Set<String> current) {
    return Sets.difference(rolesOf(earlier), rolesOf(current));
  }

  Set<String> rolesOf(Set<String> groups) {
    return issuers.stream()
        .filter(OidcIssuer::mapsGroupsToRoles)
        .flatMap(
            it ->
                groups.stream()
                    .flatMap(group -> it.roles().values().getOrDefault(group, Set.of()).stream()))
        .collect(Collectors.toSet());
  }
}
