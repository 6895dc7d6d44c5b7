package io.signalbox.runtime.catalog;

import io.signalbox.protocol.access.DefinitionOwners;
import io.signalbox.protocol.access.Ownership;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.reference.ResourceId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds the definitions that a person made without a team, once the person has one. It is pure. */
final class DefinitionAdoption {
  private DefinitionAdoption() {}

  /**
   * Returns the new ownerships.
   *
   * @param caller a person whose teams may follow from groups, which only its request reveals
   */
  static Map<ResourceId, Ownership> find(DefinitionOwners owners, Optional<Principal> caller) {
    Map<ResourceId, Ownership> adopted = new HashMap<>();
    owners
        .all()
        .forEach(
            (id, it) -> {
              if (lacksTeam(it)) {
                String person = it.owner().principal();
                caller
                    .filter(known -> known.id().equals(person))
                    .map(known -> known.membership().teams())
                    .orElseGet(() -> owners.teams().of(person, Set.of()))
                    .stream()
                    .sorted()
                    .findFirst()
                    .ifPresent(team -> adopted.put(id, it.transferredTo(Optional.of(team))));
              }
            });
    return adopted;
  }

  static boolean lacksTeam(Ownership it) {
    return it.owner().team().isEmpty() && !it.isOfAdministrators();
  }
}
