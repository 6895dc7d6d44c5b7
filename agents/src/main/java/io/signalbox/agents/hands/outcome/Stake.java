package io.signalbox.agents.hands.outcome;

import io.signalbox.agents.hands.kit.Done;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Outcome.Failed;
import io.signalbox.protocol.run.Perform;
import java.util.Optional;

/**
 * What a call may have changed by the time it ends. It decides, for every hand, what the run is
 * told: a call that may have acted is never said to have failed.
 */
public enum Stake {
  /** Nothing: it only reads. */
  READ,
  /** It writes, and was not sent before. */
  WRITE,
  /** It writes, and an earlier attempt may have taken effect. */
  WRITE_AGAIN;

  /** That of an order whose hand knows whether it writes. */
  public static Stake of(boolean writes, Perform order) {
    return !writes ? READ : order.doubted() ? WRITE_AGAIN : WRITE;
  }

  public boolean writes() {
    return this != READ;
  }

  /** What the run is told of a call that ended so. */
  public Outcome outcome(Ending ending) {
    return switch (ending) {
      case Ending.Done it -> Done.with(it.result());
      case Ending.Unsent it -> it.error(); // the run knows whether something was sent before
      case Ending.Declined it -> it.error();
      case Ending.NotNow it -> it.error(); // likewise
      case Ending.Gone it ->
          switch (this) {
            case READ, WRITE -> it.error();
            // RFC 9110, section 9.2.2: what a repeated request intends holds, its answer may differ
            case WRITE_AGAIN ->
                new Outcome.Succeeded(
                    it.result(),
                    Done.ONE_CALL,
                    Optional.of("gone, perhaps by an earlier attempt: " + it.error().detail()));
          };
      case Ending.Overtaken it ->
          switch (this) {
            case READ, WRITE -> it.error();
            case WRITE_AGAIN ->
                unknown(
                    "perhaps done by an earlier attempt: ",
                    it.error(),
                    Optional.of(it.error()),
                    true);
          };
      case Ending.Broken it ->
          switch (this) {
            case READ -> it.error();
            case WRITE, WRITE_AGAIN -> unknown("", it.error(), Optional.of(it.error()), false);
          };
      case Ending.Silent it ->
          switch (this) {
            case READ -> it.error();
            case WRITE, WRITE_AGAIN -> unknown("", it.error(), Optional.empty(), false);
          };
      case Ending.Unread it ->
          switch (this) {
            case READ -> it.error();
            case WRITE, WRITE_AGAIN ->
                unknown(
                    "done, but its answer cannot be read: ", it.error(), Optional.empty(), false);
          };
      case Ending.Unfit it ->
          switch (this) {
            case READ -> it.error();
            case WRITE, WRITE_AGAIN ->
                unknown(
                    "done, but its result cannot be used: ", it.error(), Optional.empty(), true);
          };
    };
  }

  private static Outcome unknown(
      String known, Failed error, Optional<Failed> answer, boolean repeats) {
    // A cause that an operator must fix is more useful than the general code.
    ErrorCode cause = error.errorCode();
    boolean actionable =
        cause == ErrorCode.RESULT_INVALID
            || cause == ErrorCode.EGRESS_DENIED
            || cause == ErrorCode.SECRET_MISSING;
    return new Outcome.Unknown(known + error.detail(), answer, repeats)
        .withCode(actionable ? cause : ErrorCode.OUTCOME_UNKNOWN);
  }
}
