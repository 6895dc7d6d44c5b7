package io.signalbox.protocol.access;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.signalbox.protocol.precondition.Precondition;
import java.util.Optional;

/**
 * The owner of a definition.
 *
 * @param shared whether other teams may use the definition
 */
public record Ownership(Owner owner, boolean shared) {

  /** The ownership of what an administrator defines, and of what has no recorded author. */
  public static final Ownership ADMINISTRATORS = new Ownership(Owner.ADMINISTRATORS, true);

  /** Returns the ownership of a definition that the principal creates. */
  public static Ownership ofNew(Principal creator) {
    // A service always has its own team, so only another team counts as named by the request.
    boolean namesTeam =
        creator.membership().namedTeam().isPresent()
            && !creator.membership().namedTeam().equals(TeamNames.of(creator.id()));
    return creator.administers() && !namesTeam
        ? ADMINISTRATORS
        : new Ownership(creator.owner().withoutEndUser(), false);
  }

  /** Returns whether the definition belongs to the administrators. */
  @JsonIgnore
  public boolean isOfAdministrators() {
    return owner.equals(Owner.ADMINISTRATORS);
  }

  /** Returns a copy that belongs to the team, or to the administrators if there is none. */
  public Ownership transferredTo(Optional<String> team) {
    return new Ownership(
        team.isEmpty()
            ? Owner.ADMINISTRATORS
            : new Owner(owner.principal(), team, Optional.empty()),
        shared);
  }

  /** Returns the entity tag, which covers what a request can change. */
  public String etag() {
    return Precondition.tagOf(owner.team(), isOfAdministrators(), shared);
  }

  /** Returns whether a principal made the definition while it had no team. */
  public boolean lacksTeam() {
    return owner.team().isEmpty() && !isOfAdministrators();
  }
}
