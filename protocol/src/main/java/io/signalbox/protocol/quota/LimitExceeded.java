package io.signalbox.protocol.quota;

/**
 * The limit that prevented a call.
 *
 * @param rule {@code budget:NAME}
 * @param onLimit how the run reacts
 */
public record LimitExceeded(String rule, OnLimit onLimit) {
  /** Returns whether the call waits for capacity instead of failing. */
  public boolean waits() {
    return switch (onLimit) {
      case WAIT -> true;
      case FAIL -> false;
    };
  }
}
