package io.signalbox.agents.tool.outcome;

import io.signalbox.agents.tool.support.ToolOutcomes;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Outcome.Failed;
import io.signalbox.protocol.run.Perform;
import java.util.Optional;

/**
 * Classifies the end of a call according to what the call may have changed. All executors use it,
 * so a call that may have taken effect is never reported as failed.
 */
public enum OutcomeClassifier {
  /** The call only reads. */
  READ,
  /** The call writes and has not been sent before. */
  WRITE,
  /** The call writes, and an earlier attempt may have taken effect. */
  WRITE_AGAIN;

  /** Returns the classifier for a call, given whether the call writes. */
  public static OutcomeClassifier of(boolean writes, Perform call) {
    return !writes ? READ : call.doubted() ? WRITE_AGAIN : WRITE;
  }

  public boolean writes() {
    return this != READ;
  }

  /** Returns the outcome to report to the run for this ending. */
  public Outcome classify(CallEnding ending) {
    return switch (ending) {
      case CallEnding.Completed it -> ToolOutcomes.succeeded(it.result());
      // The run knows whether an earlier attempt was sent.
      case CallEnding.NotSent it -> it.error();
      case CallEnding.Declined it -> it.error();
      // Here too, the run knows whether an earlier attempt was sent.
      case CallEnding.TemporarilyDeclined it -> it.error();
      case CallEnding.AlreadyAbsent it ->
          switch (this) {
            case READ, WRITE -> it.error();
            // RFC 9110, section 9.2.2: a repeated request has the intended effect, although its
            // response may differ.
            case WRITE_AGAIN -> {
              String note =
                  "The resource is gone, perhaps by an earlier attempt: " + it.error().detail();
              yield new Outcome.Succeeded(it.result(), ToolOutcomes.ONE_CALL, Optional.of(note));
            }
          };
      case CallEnding.Conflict(var error) when this == WRITE_AGAIN ->
          unknown(
              "The call was perhaps done by an earlier attempt: ", error, Optional.of(error), true);
      case CallEnding.Conflict(var error) -> error;
      case CallEnding.ServerError(var error) ->
          this == READ ? error : unknown("", error, Optional.of(error), false);
      case CallEnding.NoResponse it -> unanswered("", it.error(), false);
      case CallEnding.ResponseUnreadable it ->
          unanswered("The call was done, but its answer cannot be read: ", it.error(), false);
      case CallEnding.ResultInvalid it ->
          unanswered("The call was done, but its result cannot be used: ", it.error(), true);
    };
  }

  /** Without a usable answer a read has failed, but a write may have taken effect. */
  private Outcome unanswered(String prefix, Outcome.Failed error, boolean repeats) {
    return this == READ ? error : unknown(prefix, error, Optional.empty(), repeats);
  }

  private static Outcome unknown(
      String prefix, Failed error, Optional<Failed> answer, boolean repeats) {
    // A cause that an operator must fix is more useful than the general code.
    ErrorCode cause = error.errorCode();
    boolean actionable =
        cause == ErrorCode.RESULT_INVALID
            || cause == ErrorCode.EGRESS_DENIED
            || cause == ErrorCode.SECRET_MISSING;
    return new Outcome.Unknown(prefix + error.detail(), answer, repeats)
        .withCode(actionable ? cause : ErrorCode.OUTCOME_UNKNOWN);
  }
}
