package io.signalbox.runtime.run.interpreter.call;

import io.signalbox.protocol.run.Outcome;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The standard error kinds of the DSL, and what a failure of each kind shows about an earlier
 * attempt.
 */
enum FailureKind {
  COMMUNICATION,
  TIMEOUT,
  AUTHENTICATION,
  AUTHORIZATION,
  VALIDATION,
  CONFIGURATION,
  RUNTIME,
  /** Any other kind that a journal may hold. */
  OTHER;

  /**
   * Statuses that concern the timing, the caller or another attempt, and not the request itself. A
   * service returns 409 while it still processes the key
   * (draft-ietf-httpapi-idempotency-key-header).
   */
  private static final Set<Integer> INCONCLUSIVE_STATUSES =
      Set.of(401, 403, 407, 408, 409, 425, 429);

  static FailureKind of(Outcome.Failed failed) {
    return Stream.of(values())
        .filter(it -> it.name().toLowerCase(Locale.ROOT).equals(failed.kind()))
        .findFirst()
        .orElse(OTHER);
  }

  /**
   * Returns whether the failure leaves the outcome of an earlier attempt open. An invalid result
   * does not.
   */
  static boolean isInconclusive(Outcome.Failed failed) {
    return switch (of(failed)) {
      case CONFIGURATION -> true;
      case RUNTIME -> false;
      case COMMUNICATION, TIMEOUT, AUTHENTICATION, AUTHORIZATION, VALIDATION, OTHER ->
          failed.status() >= 500 || INCONCLUSIVE_STATUSES.contains(failed.status());
    };
  }
}
