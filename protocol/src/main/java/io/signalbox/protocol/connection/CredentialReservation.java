package io.signalbox.protocol.connection;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Limits a credential to the tools that its owner names, so that no other definition can use it to
 * avoid their policies and approvers.
 *
 * @param name the name of a secret, a configured credential or a data source
 * @param tools the names of the tools, in which {@code *} stands for any text
 */
public record CredentialReservation(String name, List<String> tools) {
  /** The kind in the resource table. */
  public static final String KIND = "reservation";

  /** The permission of those who own every credential of a tenant. */
  public static final String PERMISSION = "admin:reservation:write";

  public CredentialReservation {
    Objects.requireNonNull(name, "A reservation needs a name.");
    tools = List.copyOf(tools);
  }

  /**
   * Returns whether the reservation applies to a name. Every spelling counts that selects the same
   * environment variable, unless it names another team.
   */
  public boolean covers(String credential) {
    return StoredSecret.environmentName(name).equals(StoredSecret.environmentName(credential))
        && Stream.of(name, credential)
                .flatMap(it -> StoredSecret.teamOf(it).stream())
                .distinct()
                .count()
            < 2;
  }

  /** Returns the rule that a refusal names. */
  public String rule() {
    return KIND + ":" + name;
  }

  /** Returns the reason for refusing another use, with its remedy. */
  public String describe() {
    return "The credential '%s' is reserved for %s. Call such a tool, or ask the credential's owner to change the reservation."
        .formatted(name, String.join(", ", tools));
  }
}
