package io.signalbox.incidents.activity;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.LowerCaseEnum;
import java.util.Locale;

/** The ways in which a run can be affected. */
public enum ProblemKind implements LowerCaseEnum {
  FAILURE,
  DENIAL,
  LIMIT,
  FALLBACK,
  STUCK,
  LATENCY,
  COST;

  /** Returns the kind of an error. */
  public static ProblemKind of(ErrorCode code) {
    return switch (code) {
      case POLICY_DENIED,
          PERMISSION_DENIED,
          GUARDRAIL_BLOCKED,
          EGRESS_DENIED,
          FROZEN,
          NOT_ALLOWED ->
          DENIAL;
      case LIMIT_EXCEEDED, BUDGET_EXCEEDED, RATE_LIMIT_EXCEEDED, CONTEXT_LENGTH_EXCEEDED -> LIMIT;
      default -> FAILURE;
    };
  }

  public static ProblemKind parse(String text) {
    return valueOf(text.toUpperCase(Locale.ROOT));
  }

  /** Returns whether only a comparison with earlier calls shows this kind. */
  public boolean isDoubling() {
    return this == LATENCY || this == COST;
  }
}
