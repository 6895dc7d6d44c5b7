package io.signalbox.protocol;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Recognises errors that were written before errors had codes: old journal rows, and messages from
 * old nodes and connectors. This is the only class that reads the wording of the gateway's errors.
 * The phrases are stored data and must never change.
 */
public final class LegacyErrorPhrases {
  private static final Pattern RATE_OR_CONCURRENCY_LIMIT =
      Pattern.compile("budget \\S+ allows \\d+ calls? (per .+|at once)");

  private LegacyErrorPhrases() {}

  /**
   * Returns the error's code, or for an error without one, the code that its wording implies. The
   * result is empty if the code is unknown to this version or no phrase matches.
   */
  public static Optional<ErrorCode> resolve(Optional<String> code, int status, String detail) {
    return code.isPresent() ? code.flatMap(ErrorCode::parse) : recognise(status, detail);
  }

  /** Returns the code of an unknown outcome in the same way, with a general code as fallback. */
  public static ErrorCode resolveUnknownOutcome(Optional<String> code, String detail) {
    if (code.isEmpty() && detail.contains("the gateway stopped")) {
      return ErrorCode.NODE_LOST;
    }
    return resolve(code, 0, detail).orElse(ErrorCode.OUTCOME_UNKNOWN);
  }

  /** Returns whether an error without a code has the title that the gateway gave its refusals. */
  public static boolean isRefusal(Optional<String> code, String title) {
    return code.isEmpty() && title.equals("Not allowed");
  }

  /**
   * Returns whether the reason of a repeated dispatch says that the previous attempt was not sent.
   */
  public static boolean isLeaseExpiry(Optional<String> code, String reason) {
    return code.map(ErrorCode.LEASE_EXPIRED.id()::equals)
        .orElseGet(() -> reason.startsWith("nothing was sent"));
  }

  /** Returns the code of a refusal by the quota entity, or derives one if an old node refused. */
  public static ErrorCode resolveQuotaRefusal(Optional<String> code, String detail) {
    if (code.isPresent()) {
      return ErrorCode.parse(code.get()).orElse(ErrorCode.BUDGET_EXCEEDED);
    }
    return RATE_OR_CONCURRENCY_LIMIT.matcher(detail).matches()
        ? ErrorCode.RATE_LIMIT_EXCEEDED
        : ErrorCode.BUDGET_EXCEEDED;
  }

  private static Optional<ErrorCode> recognise(int status, String detail) {
    if (detail.contains("egress: nothing was sent")) {
      return Optional.of(ErrorCode.EGRESS_DENIED);
    }
    if (detail.contains("the model declined: ")) {
      return Optional.of(ErrorCode.MODEL_REFUSED);
    }
    if (detail.contains("the secret '") && detail.contains("is not configured")) {
      return Optional.of(ErrorCode.SECRET_MISSING);
    }
    if (detail.contains("the result does not fit") || detail.contains("the output does not fit")) {
      return Optional.of(ErrorCode.RESULT_INVALID);
    }
    if (status == 503 && detail.startsWith("datasource ")) {
      return Optional.of(ErrorCode.DATASOURCE_UNAVAILABLE);
    }
    return Optional.empty();
  }
}
