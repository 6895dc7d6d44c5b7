package io.signalbox.protocol;

import java.time.Duration;
import java.util.List;

/** What a stage fails with where the answer is a {@link Refusal}. Carries no stack trace. */
public final class Refusing extends RuntimeException {
  private final transient Refusal refusal;

  public Refusing(Refusal refusal) {
    super(refusal.detail(), null, false, false);
    this.refusal = refusal;
  }

  public static Refusing invalid(String why) {
    return new Refusing(new Refusal.Invalid(why, List.of(new Fault("", why))));
  }

  public static Refusing missing(String why) {
    return new Refusing(new Refusal.NotFound(why));
  }

  public static Refusing conflict(String why) {
    return new Refusing(new Refusal.Conflict(why));
  }

  /** Worth another try in a moment. */
  public static Refusing busy(String why) {
    return new Refusing(new Refusal.TooBusy(why, Duration.ofSeconds(2)));
  }

  /** Returns a copy whose refusal has a more specific code. */
  public Refusing withCode(ErrorCode code) {
    return new Refusing(refusal.withCode(code));
  }

  public Refusal refusal() {
    return refusal;
  }
}
