package io.signalbox.agents.hands.outcome;

import io.signalbox.agents.hands.kit.Done;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Outcome.Failed;
import io.signalbox.protocol.run.Perform;
import java.util.Optional;

/**
 * Classifies the end of a call according to what the call may have changed. All executors use it,
 * so a call that may have taken effect is never reported as failed.
 */
public enum Stake {
  /** The call only reads. */
  READ,
  /** The call writes and has not been sent before. */
  WRITE,
  /** The call writes, and an earlier attempt may have taken effect. */
  WRITE_AGAIN;

  /** Returns the classifier for a call, given whether the call writes. */
  public static Stake of(boolean writes, Perform order) {
    return !writes ? READ : order.doubted() ? WRITE_AGAIN : WRITE;
  }

  public boolean writes() {
    return this != READ;
  }

  /** Returns the outcome to report to the run for this ending. */
  public Outcome outcome(Ending ending) {
    return switch (ending) {
      case Ending.Done it -> Done.with(it.result());
      case Ending.Unsent it -> it.error(); // The run knows whether an earlier attempt was sent.
      case Ending.Declined it -> it.error();
      case Ending.NotNow it ->
          it.error(); // Here too, the run knows whether an earlier attempt was sent.
      case Ending.Gone it ->
          switch (this) {
            case READ, WRITE -> it.error();
            // RFC 9110, section 9.2.2: a repeated request has the intended effect, although its
            // response may differ.
            case WRITE_AGAIN ->
                new Outcome.Succeeded(
                    it.result(),
                    Done.ONE_CALL,
                    Optional.of(
                        "The resource is gone, perhaps by an earlier attempt: "
                            + it.error().detail()));
          };
      case Ending.Overtaken it ->
          switch (this) {
            case READ, WRITE -> it.error();
            case WRITE_AGAIN ->
                unknown(
                    "The call was perhaps done by an earlier attempt: ",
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
                    "The call was done, but its answer cannot be read: ",
                    it.error(),
                    Optional.empty(),
                    false);
          };
      case Ending.Unfit it ->
          switch (this) {
            case READ -> it.error();
            case WRITE, WRITE_AGAIN ->
                unknown(
                    "The call was done, but its result cannot be used: ",
                    it.error(),
                    Optional.empty(),
                    true);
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
