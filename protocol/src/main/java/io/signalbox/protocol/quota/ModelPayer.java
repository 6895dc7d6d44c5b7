package io.signalbox.protocol.quota;

import io.signalbox.protocol.access.ModelPermissions;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.access.Teams;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Chooses the team that pays when a person who is in several teams calls a model. */
public final class ModelPayer {
  private ModelPayer() {}

  /**
   * Returns the first of the person's teams that lists the model, unless the owner's team lists it.
   *
   * @param meanings the qualified names for which the requested name can stand
   */
  public static Optional<String> findOtherTeam(
      Teams teams, Owner owner, Set<String> memberOf, String model, List<String> meanings) {
    Predicate<String> listsModel =
        name ->
            Optional.ofNullable(teams.defined().get(name))
                .map(team -> new Permissions(List.of(team.grants())))
                .filter(
                    rights ->
                        meanings.stream()
                            .anyMatch(it -> ModelPermissions.allows(rights, model, it)))
                .isPresent();
    return !owner.isPerson() || owner.team().filter(listsModel).isPresent()
        ? Optional.empty()
        : memberOf.stream().filter(listsModel).findFirst();
  }
}
