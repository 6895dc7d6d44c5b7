package io.signalbox.protocol.action;

/** What the response to a call tells its conversation of an earlier action. */
public enum ActionNews {
  /** Another session hears that an equal call is open. */
  NONE,
  /** The session hears that the action is open. */
  PROGRESS,
  /** The session gets the outcome in answer to a different call. */
  OUTCOME,
  /** The session gets the outcome in answer to the same call. */
  RESULT,
  /** Another session gets the outcome in answer to an equal call. */
  RESULT_ELSEWHERE;

  public static ActionNews of(boolean isOwnSession, boolean isEqual, boolean hasEnded) {
    if (!hasEnded) {
      return isOwnSession ? PROGRESS : NONE;
    }
    return !isOwnSession ? RESULT_ELSEWHERE : isEqual ? RESULT : OUTCOME;
  }
}
