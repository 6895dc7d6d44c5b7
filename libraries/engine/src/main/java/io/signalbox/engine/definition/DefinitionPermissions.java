package io.signalbox.engine.definition;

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
public record DefinitionPermissions(Optional<Set<String>> processes, FunctionCatalogs catalogs) {
  /** Allows only the features that need no permission. */
  public static final DefinitionPermissions MINIMAL =
      new DefinitionPermissions(Optional.of(Set.of()), FunctionCatalogs.NONE);

  /** For definitions that passed every check when they were deployed. */
  static final DefinitionPermissions ALREADY_VALIDATED =
      new DefinitionPermissions(Optional.empty(), FunctionCatalogs.NONE);

  public DefinitionPermissions {
    processes = processes.map(Set::copyOf);
  }
}
