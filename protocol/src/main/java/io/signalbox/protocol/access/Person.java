package io.signalbox.protocol.access;

import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * A {@code user:} principal. A person about whom nothing is stored is active and has no groups.
 *
 * @param groups the person's groups at the identity provider
 * @param roles the roles to which the claims of the person's last token were mapped
 */
public record Person(
    String id,
    Profile profile,
    Set<String> groups,
    Set<String> roles,
    Optional<Instant> lastSignInAt,
    Optional<Instant> disabledAt,
    Optional<String> disabledBy) {
  public Person {
    groups = Set.copyOf(groups);
    roles = Set.copyOf(roles);
  }

  /** What the identity provider says about a person. */
  public record Profile(Optional<String> displayName, Optional<String> email) {}

  /** Returns whether the person's credentials are accepted. */
  public boolean isActive() {
    return disabledAt.isEmpty();
  }
}
