package io.signalbox.engine.run.action;

import io.signalbox.protocol.action.ActionNews;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * The part of an action's delivery that only MCP clients have.
 *
 * @param offer the newest response that tells of the action; a pending action that has one is not
 *     reported by the end of its run
 * @param invitation the digest of the request with which the client was asked to fetch the result
 * @param toldElsewhere whether another session has had the outcome, so that only the action's own
 *     session is still owed it
 * @param toldAt when a client last received news of the action
 */
public record McpReceipt(
    Optional<Offer> offer,
    Optional<String> invitation,
    boolean toldElsewhere,
    Optional<Instant> toldAt) {
  public static final McpReceipt NONE =
      new McpReceipt(Optional.empty(), Optional.empty(), false, Optional.empty());

  /** The news that the response to the request with this run carries. */
  public record Offer(String run, ActionNews news) {}

  public Optional<ActionNews> newsOf(String run) {
    return offer.filter(it -> it.run().equals(run)).map(Offer::news);
  }

  public McpReceipt withOffer(Optional<Offer> other) {
    return new McpReceipt(other, invitation, toldElsewhere, toldAt);
  }

  public McpReceipt withInvitation(Optional<String> other) {
    return new McpReceipt(offer, other, toldElsewhere, toldAt);
  }

  public McpReceipt withToldElsewhere(boolean other) {
    return new McpReceipt(offer, invitation, other, toldAt);
  }

  /** The time has the precision of a request's time, with which it is compared. */
  public McpReceipt withToldAt(Instant time) {
    return new McpReceipt(
        offer, invitation, toldElsewhere, Optional.of(time.truncatedTo(ChronoUnit.MILLIS)));
  }
}
