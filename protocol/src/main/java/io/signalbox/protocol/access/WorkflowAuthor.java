package io.signalbox.protocol.access;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Optional;

/**
 * The principal that deployed a workflow version, or saved a definition with a credential.
 *
 * @param caller its credential, from which its current permissions follow
 * @param delegated its permissions at deployment, which limit the workflow's runs; absent if it had
 *     all ordinary permissions
 * @param secretsChecked whether the secrets of the settings need its permission; false if release
 *     0.5 or an earlier one deployed the version
 * @param safeDefaults whether the version was deployed with the safe defaults, and so has their
 *     meaning
 */
public record WorkflowAuthor(
    Caller caller,
    Optional<Permissions> delegated,
    boolean secretsChecked,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean safeDefaults) {
  /** Returns the principal as the author of a workflow that it deploys now. */
  public static WorkflowAuthor of(Principal principal) {
    return of(principal, false);
  }

  /** Like {@link #of(Principal)}, for a tenant that may have turned on the safe defaults. */
  public static WorkflowAuthor of(Principal principal, boolean safeDefaults) {
    return new WorkflowAuthor(principal.caller(), limitOf(principal.rights()), true, safeDefaults);
  }

  /**
   * Returns the limit that these rights set on a definition. Members and administrators have none.
   */
  public static Optional<Permissions> limitOf(Permissions rights) {
    return Optional.of(rights).filter(it -> !it.allowsInAllNamespaces(Grant.ORDINARY.permission()));
  }
}
