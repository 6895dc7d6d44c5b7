package io.signalbox.runtime.definition;

import java.util.Optional;
import java.util.Set;

/**
 * The features that the operator allows definitions to use.
 *
 * @param processes the process kinds allowed for {@code run}, such as {@code shell}, {@code
 *     container} or {@code script:python}; absent if the check is skipped because the definition is
 *     already stored
 * @param catalogs the locations from which functions may be loaded
 */
public record Allowed(Optional<Set<String>> processes, CatalogLocations catalogs) {
  /** Allows only the features that need no permission. */
  public static final Allowed LITTLE = new Allowed(Optional.of(Set.of()), CatalogLocations.NONE);

  /** For definitions that passed every check when they were deployed. */
  static final Allowed ALREADY = new Allowed(Optional.empty(), CatalogLocations.NONE);

  public Allowed {
    processes = processes.map(Set::copyOf);
  }
}
