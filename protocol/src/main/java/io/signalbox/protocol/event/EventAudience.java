package io.signalbox.protocol.event;

import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.TenantRoles;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The runs among which events travel. While teams are separated, an event reaches only the runs and
 * triggers of its publisher's team, or of its publisher if that has no team. Administrators and
 * webhooks choose their audience, and the administrators' runs receive every event.
 *
 * @param owner the owner of a publisher or receiver; absent if no boundary applies to it
 */
public record EventAudience(Optional<Owner> owner) {
  /**
   * The extension attribute that names the audience as {@code team:NAME,NAME} or as a principal.
   */
  public static final String ATTRIBUTE = "signalboxaudience";

  /** Precedes the name of a hook in the source of its events, except for GitHub and Slack. */
  public static final String HOOK_SOURCE = "urn:signalbox:hook:";

  private static final String TEAMS = "team:";

  public static final EventAudience EVERYBODY = new EventAudience(Optional.empty());

  /** Returns the audience of a request. */
  public static EventAudience of(Principal principal) {
    return !principal.membership().separated() || principal.administers()
        ? EVERYBODY
        : new EventAudience(Optional.of(principal.owner()));
  }

  /**
   * Returns the audience of a run or a trigger.
   *
   * @param credentials the callers from which the owner's permissions may be known
   */
  public static EventAudience of(Owner owner, Stream<Caller> credentials, TenantRoles roles) {
    boolean isUnbounded =
        !roles.teams().separated()
            || owner.withoutCauses().equals(Owner.ADMINISTRATORS)
            || credentials
                .filter(it -> it.id().equals(owner.principal()) && it.roles().isPresent())
                .flatMap(it -> it.rights(roles).stream())
                .anyMatch(it -> it.allowsInAllNamespaces("admin:role:write"));
    // A person's run outlives their membership, but must not hear the team's later events.
    boolean hasLeft =
        owner.team().filter(it -> roles.teams().hasLeft(owner.principal(), it)).isPresent();
    return isUnbounded
        ? EVERYBODY
        : new EventAudience(Optional.of(hasLeft ? Owner.of(owner.principal()) : owner));
  }

  /**
   * Returns the event as this publisher sends it. Only an unbounded publisher chooses the audience.
   */
  public CloudEvent address(CloudEvent event) {
    if (owner.isEmpty()) {
      return event;
    }
    Map<String, String> extensions = new HashMap<>(event.extensions());
    String audience = team().orElse(owner.get().principal());
    extensions.put(ATTRIBUTE, audience);
    // A run's ID derives from its event's, so an imitation must never take a delivery's ID.
    String prefix = event.source().startsWith(HOOK_SOURCE) ? audience + ":" : "";
    return copy(
        event, event.id().startsWith(prefix) ? event.id() : prefix + event.id(), extensions);
  }

  /** Returns the audience to which an event is addressed, or the empty text for everybody. */
  public static String nameOf(CloudEvent event) {
    return event.extensions().getOrDefault(ATTRIBUTE, "");
  }

  /** Returns the event with the ID that it gets if another audience has taken its own. */
  public static CloudEvent rename(CloudEvent event) {
    String suffix = Sha256.hexOfLines(nameOf(event)).substring(0, 12);
    return copy(event, event.id() + "~" + suffix, event.extensions());
  }

  private static CloudEvent copy(CloudEvent event, String id, Map<String, String> extensions) {
    return new CloudEvent(
        id,
        event.source(),
        event.type(),
        event.subject(),
        event.time(),
        event.datacontenttype(),
        extensions,
        event.data(),
        event.bare(),
        event.causedBy());
  }

  /** Returns whether the event may reach this receiver. */
  public boolean receives(CloudEvent event) {
    String audience = event.extensions().get(ATTRIBUTE);
    return audience == null
        || owner.isEmpty()
        || audience.equals(owner.get().principal())
        || owner.get().team().filter(teamsIn(audience)::contains).isPresent();
  }

  /** Returns the attribute's value for these teams. More than one needs format level 9. */
  public static String attributeFor(List<String> teams) {
    return TEAMS + String.join(",", teams);
  }

  private static List<String> teamsIn(String audience) {
    return audience.startsWith(TEAMS)
        ? List.of(audience.substring(TEAMS.length()).split(","))
        : List.of();
  }

  private Optional<String> team() {
    return owner.flatMap(Owner::team).map(it -> TEAMS + it);
  }
}
