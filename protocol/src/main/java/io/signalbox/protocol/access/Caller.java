package io.signalbox.protocol.access;

import java.util.Optional;
import java.util.Set;

/**
 * The principal that started a run, as it was at that time. The permissions of its roles are always
 * looked up again.
 *
 * @param id the principal's id, such as {@code user:carol}
 * @param roles absent if no credential started the run, as with a timer, an event or another run
 * @param behalf the principal on whose behalf the run was started, with its roles
 */
public record Caller(String id, Optional<Set<String>> roles, Optional<Behalf> behalf) {
  public Caller {
    roles = roles.map(Set::copyOf);
  }

  /** Creates a caller of which only the id is known. */
  public static Caller named(String id) {
    return new Caller(id, Optional.empty(), Optional.empty());
  }

  /** A principal on whose behalf another one acts. */
  public record Behalf(String id, Set<String> roles) {
    public Behalf {
      roles = Set.copyOf(roles);
    }
  }
}
