package io.signalbox.engine.policy;

/**
 * One check before a tool call. It must be pure: it uses only the request, and no clock,
 * randomness, network or log.
 */
@FunctionalInterface
public interface PolicyCheck {
  /** Evaluates the request. Returns {@link PolicyCheckResult#NONE} if this check does not apply. */
  PolicyCheckResult evaluate(PolicyRequest request);
}
