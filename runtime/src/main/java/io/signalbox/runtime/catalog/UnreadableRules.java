package io.signalbox.runtime.catalog;

import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.connection.CredentialReservation;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.model.ModelRoute;
import java.util.Set;

/**
 * Keeps a tenant closed while one of its restrictions cannot be read. Skipping the restriction
 * might allow a call that it forbids, and failing to load the catalog would also lock out the
 * administrator who has to repair it.
 */
final class UnreadableRules {

  private static final Set<String> RESTRICTIONS =
      Set.of(
          "policy",
          "guardrail",
          "taint-rule",
          "budget",
          "freeze",
          ModelRoute.KIND,
          CredentialReservation.KIND);

  /** A model route counts too, because it can forbid storing the content of calls. */
  static boolean isRestriction(CatalogResource resource) {
    return RESTRICTIONS.contains(resource.kind());
  }

  /** Returns the freeze that holds all of the tenant's work in place of this resource. */
  static Freeze freezeFor(CatalogResource resource) {
    String name = "unreadable-" + resource.kind() + "-" + resource.name();
    String reason =
        "The %s '%s' cannot be read. Replace or delete it."
            .formatted(resource.kind(), resource.name());
    return new Freeze(name, Freeze.EVERYTHING, "", reason, "system:catalog", resource.createdAt());
  }
}
