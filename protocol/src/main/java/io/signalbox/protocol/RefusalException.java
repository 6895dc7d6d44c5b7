package io.signalbox.protocol;

import java.time.Duration;
import java.util.List;

/** Carries a {@link Refusal} as the failure of a method or stage. It has no stack trace. */
public final class RefusalException extends RuntimeException {
  private final transient Refusal refusal;

  public RefusalException(Refusal refusal) {
    super(refusal.detail(), null, false, false);
    this.refusal = refusal;
  }

  public static RefusalException invalid(String detail) {
    return new RefusalException(
        new Refusal.Invalid(detail, List.of(new ValidationError("", detail))));
  }

  /** Creates a refusal for the part of a request at this JSON pointer. */
  public static RefusalException invalidField(String pointer, String message) {
    return new RefusalException(
        new Refusal.Invalid(
            "The request is invalid.", List.of(new ValidationError(pointer, message))));
  }

  public static RefusalException notFound(String detail) {
    return new RefusalException(new Refusal.NotFound(detail));
  }

  public static RefusalException conflict(String detail) {
    return new RefusalException(new Refusal.Conflict(detail));
  }

  /** Creates a refusal that asks the caller to retry in two seconds. */
  public static RefusalException busy(String detail) {
    return new RefusalException(new Refusal.TooBusy(detail, Duration.ofSeconds(2)));
  }

  /** Returns a copy whose refusal has a more specific code. */
  public RefusalException withCode(ErrorCode code) {
    return new RefusalException(refusal.withCode(code));
  }

  public Refusal refusal() {
    return refusal;
  }
}
