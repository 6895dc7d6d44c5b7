package io.signalbox.agents.tool.support;

import io.signalbox.agents.tool.outcome.OutcomeClassifier;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.run.Outcome;
import java.time.Duration;
import java.util.Optional;

/** Signals that an outbound call did not succeed. It carries the outcome to report to the run. */
public final class CallException extends Exception {
  private final transient Outcome outcome;

  public CallException(Outcome outcome) {
    this(outcome, describe(outcome));
  }

  private CallException(Outcome outcome, String message) {
    super(message, null, false, false);
    this.outcome = outcome;
  }

  public Outcome outcome() {
    return outcome;
  }

  /** Returns the description of a failure. */
  public String detail() {
    return String.valueOf(getMessage());
  }

  private static String describe(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Failed it -> it.detail();
      case Outcome.Unknown it -> it.detail();
      case Outcome.Succeeded _ -> "The call took effect.";
      case Outcome.Absent _ -> "The call did not take effect.";
    };
  }

  /** Returns the status of a call that certainly failed, and 0 for any other outcome. */
  public int failedStatus() {
    return outcome instanceof Outcome.Failed it ? it.status() : 0;
  }

  /** Returns a copy whose failed or unknown outcome has a more specific code. */
  public CallException withCode(ErrorCode code) {
    return switch (outcome) {
      case Outcome.Failed it -> new CallException(it.withCode(code));
      case Outcome.Unknown it -> new CallException(it.withCode(code));
      case Outcome.Succeeded _, Outcome.Absent _ -> this;
    };
  }

  /**
   * Creates an error that is not yet classified. {@link OutcomeClassifier} decides what it means
   * for the call.
   */
  public static Outcome.Failed error(String kind, int status, String detail) {
    return new Outcome.Failed(kind, status, detail, Optional.empty());
  }

  /** The call certainly did not take effect. */
  public static CallException failed(String kind, int status, String detail) {
    return new CallException(error(kind, status, detail));
  }

  /**
   * The call certainly did not take effect, and the remote system may have stated when to retry.
   */
  public static CallException failed(
      String kind, int status, String detail, Optional<Duration> retryAfter) {
    return new CallException(new Outcome.Failed(kind, status, detail, retryAfter));
  }

  /**
   * The lease expired before anything was sent, so the run may send the call again under the same
   * key.
   */
  public static CallException leaseExpired() {
    return new CallException(new Outcome.Absent(), "The call's lease expired before it was sent.");
  }

  /** The input is invalid, and nothing was sent. */
  public static CallException invalid(String detail) {
    return failed("validation", 422, detail);
  }

  /** The call is not allowed, and did not take effect. */
  public static CallException forbidden(String detail) {
    return failed("authorization", 403, detail);
  }

  /** The call has no accepted credential, and did not take effect. */
  public static CallException unauthenticated(String detail) {
    return failed("authentication", 401, detail);
  }

  /** The call was sent, but it is unknown whether it took effect. */
  public static CallException unknown(String detail) {
    return new CallException(new Outcome.Unknown(detail));
  }
}
