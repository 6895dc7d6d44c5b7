package io.signalbox.protocol.agent;

import io.signalbox.protocol.SessionId;
import java.util.List;
import java.util.Optional;

/**
 * What a run tells a session about a message besides its words.
 *
 * @param keepIn the scope of memory in which message and reply are kept
 * @param seed what a session in a fork begins with
 * @param whenBusy in place of the agent's own
 */
public record Brief(
    Optional<Floor> floor,
    Optional<Hop> hop,
    Optional<String> keepIn,
    Optional<Point> seed,
    Optional<String> whenBusy) {
  public static final Brief NONE =
      new Brief(
          Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

  /**
   * The conversation that the agent hears and answers in.
   *
   * @param hears the positions of the members' remarks that it is shown; all if absent
   * @param mentions words that the run wants to know of if they stand in the reply
   */
  public record Floor(String conversation, Optional<List<Long>> hears, List<String> mentions) {
    public Floor {
      hears = hears.map(List::copyOf);
      mentions = List.copyOf(mentions);
    }
  }

  /**
   * The message comes from another agent.
   *
   * @param kind {@code ask}, {@code tell} or {@code handoff}
   * @param from the message that the sender was working on
   * @param after the key of the sender's message before, which has to be there first
   */
  public record Hop(String kind, Point from, Optional<String> after) {}

  /** A message in the journal of a session. */
  public record Point(SessionId session, String key) {}
}
