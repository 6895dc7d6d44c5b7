package io.signalbox.runtime.judge;

/**
 * One check before a tool call. It must be pure: it uses only the request, and no clock,
 * randomness, network or log.
 */
@FunctionalInterface
public interface Step {
  /** Evaluates the request. Returns {@link Opinion#NONE} if this check does not apply. */
  Opinion judge(Question question);
}
