package io.signalbox.agents.hands.kit;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.run.Outcome;
import java.time.Duration;
import java.util.Optional;

/** The world did not do as it was told; carries the outcome that the run is to hear. */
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

  /** An error in itself; what it means for the call is for its stake to say. */
  public static Outcome.Failed error(String kind, int status, String detail) {
    return new Outcome.Failed(kind, status, detail, Optional.empty());
  }

  /** Certainly not done. */
  public static Setback failed(String kind, int status, String detail) {
    return new Setback(error(kind, status, detail));
  }

  /** Certainly not done, and the other side said when to come back. */
  public static Setback failed(
      String kind, int status, String detail, Optional<Duration> retryAfter) {
    return new Setback(new Outcome.Failed(kind, status, detail, retryAfter));
  }

  /** The lease ended before anything was sent: the run may send it anew under the same key. */
  public static Setback late() {
    return new Setback(new Outcome.Absent(), "its lease was over");
  }

  /** The input is at fault; nothing was sent. */
  public static Setback invalid(String detail) {
    return failed("validation", 422, detail);
  }

  /** Sent, but nobody knows whether it took effect. */
  public static Setback unknown(String detail) {
    return new Setback(new Outcome.Unknown(detail));
  }
}
