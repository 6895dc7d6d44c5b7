package io.signalbox.protocol.connection;

import java.util.List;
import java.util.Optional;

/**
 * The current version of a secret that a tenant stored.
 *
 * @param value absent if this node cannot decrypt it
 * @param origins the only origins to which it may be sent; if there are none, it is not bound
 */
public record StoredSecret(String version, Optional<SecretValue> value, List<String> origins) {
  public StoredSecret {
    origins = List.copyOf(origins);
  }

  /** The kind in the resource table. */
  public static final String KIND = "secret";

  /**
   * Returns the permission that the author of a definition needs to use the secret. It is
   * administrative, so members do not have it.
   */
  public static String permission(String name) {
    return "admin:secret:" + name + ":use";
  }
}
