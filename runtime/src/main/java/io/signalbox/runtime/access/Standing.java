package io.signalbox.runtime.access;

import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Rights;
import io.signalbox.protocol.access.RoleBook;
import io.signalbox.runtime.catalog.Rulebook;
import java.util.Optional;
import java.util.Set;

/** Resolves a principal's roles to its current permissions in its tenant. All methods are pure. */
final class Standing {
  private Standing() {}

  /**
   * Returns the principal with all its roles and permissions, still limited by the scopes of its
   * key.
   */
  static Principal of(Principal raw, Rulebook rules) {
    RoleBook book = rules.authority().roles();
    Set<String> roles = book.rolesOf(raw.id(), raw.roles());
    Rights rights = raw.localAdmin() ? Rights.ALL : book.rights(roles);
    return new Principal(
        raw.tenant(),
        raw.id(),
        roles,
        raw.localAdmin(),
        Optional.of(raw.granted().map(rights::and).orElse(rights)),
        raw.onBehalfOf());
  }

  /**
   * Returns the principal acting on behalf of another. It has only the permissions that both have,
   * and is never the local administrator.
   */
  static Principal behalf(Principal by, String other, Set<String> given, Rulebook rules) {
    RoleBook book = rules.authority().roles();
    Set<String> roles = book.rolesOf(other, given);
    return new Principal(
        by.tenant(),
        by.id(),
        by.roles(),
        false,
        Optional.of(by.rights().and(book.rights(roles))),
        Optional.of(new Caller.Behalf(other, roles)));
  }
}
