package io.signalbox.runtime.access;

import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Role;
import java.util.Set;

/**
 * The admin key, which has all permissions.
 *
 * @param hash the hexadecimal SHA-256 of the key
 * @param local whether the gateway generated it for the single local user
 */
public record AdminCredential(String hash, boolean local) {
  static boolean is(String tenant, String principal) {
    return tenant.equals("default") && principal.equals("user:admin");
  }

  Principal principal() {
    return new Principal("default", "user:admin", Set.of(Role.ADMIN, Role.OPERATOR), local);
  }
}
