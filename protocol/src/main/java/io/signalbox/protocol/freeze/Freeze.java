package io.signalbox.protocol.freeze;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Owner;
import java.time.Instant;
import java.util.Optional;

/**
 * A kill switch. The covered resources start nothing new on any node until the freeze is lifted,
 * and then continue where they stopped.
 *
 * @param what the kind of target: {@code agent}, {@code tool}, {@code namespace}, {@code team},
 *     {@code user} or {@code everything}
 * @param target the name of the agent, tool, namespace, team or person; empty for everything
 * @param by the principal that created the freeze
 */
public record Freeze(String id, String what, String target, String reason, String by, Instant at) {
  public static final String AGENT = "agent";
  public static final String TOOL = "tool";
  public static final String NAMESPACE = "namespace";
  public static final String TEAM = "team";
  public static final String PERSON = "user";
  public static final String EVERYTHING = "everything";

  /**
   * The kind of the freeze that holds a workflow's run until it is adopted. Nobody can create one.
   */
  public static final String WORKFLOW = "workflow";

  /** Returns whether the freeze covers the resource of this kind and name. */
  public boolean covers(String kind, String name) {
    return what.equals(EVERYTHING) || (what.equals(kind) && target.equals(name));
  }

  /**
   * Returns whether the freeze names the team that pays for the caller's work, or a person behind
   * it.
   */
  public boolean names(Caller caller) {
    return (what.equals(TEAM) && caller.owner().team().equals(Optional.of(target)))
        || (what.equals(PERSON)
            && (Owner.isAmong(scope(), caller.principals())
                || Owner.isAmong(scope(), caller.peopleNames())));
  }

  /** Returns whether this is the freeze of a copied database. */
  @JsonIgnore
  public boolean isOfCopy() {
    return id.equals(CopyFreeze.FREEZE_ID);
  }

  /** Returns the rule name that journals and refusals report. */
  public String rule() {
    return "freeze:" + id;
  }

  /** Returns the scope as text, such as {@code agent:NAME} or {@code everything}. */
  public String scope() {
    return target.isEmpty() ? what : what + ":" + target;
  }

  /** Explains to a caller that its request was refused because of this freeze. */
  public String describeRefusal() {
    return "The request is refused by a freeze of %s (%s). Retry when the freeze has been lifted."
        .formatted(scope(), reason);
  }
}
