package io.signalbox.protocol;

import java.time.Duration;
import java.util.List;

/** Carries a {@link Refusal} as the failure of a method or stage. It has no stack trace. */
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

  /** Creates a refusal that asks the caller to retry in two seconds. */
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
