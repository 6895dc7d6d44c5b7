package io.signalbox.protocol.agent;

import java.util.Optional;

/**
 * How a session shrinks its prompt before a model call. The decision is journalled, so that a
 * recovered session shows the model the same prompt.
 *
 * @param keptTurns the number of newest earlier turns that stay; a summary or excerpts replace the
 *     others
 * @param summarisedTurns the number of oldest turns that this call summarises
 * @param trimmedTurns the number of oldest turns whose tool results are trimmed
 * @param current how the turn in progress shrinks
 * @param modelLimit present if the compaction answers an overflow that a provider reported
 */
public record ContextCompaction(
    int keptTurns,
    int summarisedTurns,
    int trimmedTurns,
    CurrentTurn current,
    Optional<ModelLimit> modelLimit) {

  /**
   * How the turn in progress shrinks. A round is one model response with its tool results.
   *
   * @param omittedRounds the number of first rounds that are only counted
   * @param trimmedRounds the number of first rounds whose results are trimmed
   * @param valueTokens the new limit for the message's data and for each result so far
   * @param contextTokens the new limit for a shared or handed-off conversation
   */
  public record CurrentTurn(
      int omittedRounds,
      int trimmedRounds,
      Optional<Integer> valueTokens,
      Optional<Integer> contextTokens) {
    public static final CurrentTurn UNCHANGED =
        new CurrentTurn(0, 0, Optional.empty(), Optional.empty());
  }

  /** The estimated number of prompt tokens that a model is known to accept. */
  public record ModelLimit(String model, int tokens) {}

  /** Returns a copy whose call summarises this many turns. */
  public ContextCompaction summarising(int turns) {
    return new ContextCompaction(keptTurns, turns, trimmedTurns, current, modelLimit);
  }
}
