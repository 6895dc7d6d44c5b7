package io.signalbox.agents.hands.kit;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.run.Outcome;
import java.time.Duration;
import java.util.Optional;

/** Signals that an outbound call did not succeed. It carries the outcome to report to the run. */
public final class Setback extends Exception {
  private final transient Outcome outcome;

  public Setback(Outcome outcome) {
    this(outcome, outcome.toString());
  }

  private Setback(Outcome outcome, String message) {
    super(message, null, false, false);
    this.outcome = outcome;
  }

  public Outcome outcome() {
    return outcome;
  }

  /** Returns a copy whose failed or unknown outcome has a more specific code. */
  public Setback withCode(ErrorCode code) {
    return switch (outcome) {
      case Outcome.Failed it -> new Setback(it.withCode(code));
      case Outcome.Unknown it -> new Setback(it.withCode(code));
      case Outcome.Succeeded _, Outcome.Absent _ -> this;
    };
  }

  /**
   * Creates an error that is not yet classified. {@link Stake} decides what it means for the call.
   */
  public static Outcome.Failed error(String kind, int status, String detail) {
    return new Outcome.Failed(kind, status, detail, Optional.empty());
  }

  /** The call certainly did not take effect. */
  public static Setback failed(String kind, int status, String detail) {
    return new Setback(error(kind, status, detail));
  }

  /**
   * The call certainly did not take effect, and the remote system may have stated when to retry.
   */
  public static Setback failed(
      String kind, int status, String detail, Optional<Duration> retryAfter) {
    return new Setback(new Outcome.Failed(kind, status, detail, retryAfter));
  }

  /**
   * The lease expired before anything was sent, so the run may send the call again under the same
   * key.
   */
  public static Setback late() {
    return new Setback(new Outcome.Absent(), "The call's lease expired before it was sent.");
  }

  /** The input is invalid, and nothing was sent. */
  public static Setback invalid(String detail) {
    return failed("validation", 422, detail);
  }

  /** The call was sent, but it is unknown whether it took effect. */
  public static Setback unknown(String detail) {
    return new Setback(new Outcome.Unknown(detail));
  }
}
