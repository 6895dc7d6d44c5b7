package io.signalbox.boot;

import io.signalbox.protocol.reference.ExternalResources;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.runtime.oidc.OidcIssuer;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The providers, secrets and roles that this node's settings define.
 *
 * @param secrets tests whether the settings define a secret
 * @param issuers the single sign-on issuers, whose claims are mapped to roles
 */
record ConfiguredResources(
    Set<String> providers, Predicate<String> secrets, List<OidcIssuer> issuers)
    implements ExternalResources {

  @Override
  public Set<String> names(String tenant, String kind) {
    return switch (kind) {
      case ResourceId.PROVIDER -> providers;
      case ResourceId.ROLE ->
          issuers.stream()
              .filter(it -> it.tenant().map(tenant::equals).orElse(true))
              .flatMap(it -> it.roles().values().values().stream())
              .flatMap(Set::stream)
              .collect(Collectors.toSet());
      default -> Set.of();
    };
  }

  @Override
  public boolean hasUnlisted(String tenant, ResourceId id) {
    return id.kind().equals(ResourceId.SECRET) && secrets.test(id.name());
  }
}
