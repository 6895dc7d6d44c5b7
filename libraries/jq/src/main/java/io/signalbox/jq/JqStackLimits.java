package io.signalbox.jq;

/**
 * The stack limits of an evaluation. {@link #INLINE} applies on the calling thread and suffices for
 * nearly all expressions. The others restart on a dedicated thread with {@link #DEDICATED}, which
 * alone determines the result.
 *
 * @param maxNesting the maximum nesting of filters
 * @param maxDepth the maximum nesting of intermediate values
 */
record JqStackLimits(int maxNesting, int maxDepth, boolean dedicatedThread) {
  static final JqStackLimits INLINE = new JqStackLimits(1_000, 500, false);
  static final JqStackLimits DEDICATED = new JqStackLimits(60_000, 10_002, true);

  /**
   * Returns the exception for an exceeded limit: a restart request, or a failure if already on the
   * dedicated thread.
   */
  RuntimeException exceeded(String description) {
    return dedicatedThread
        ? new JqBudget.LimitExceededException(description)
        : new RestartRequiredException();
  }

  /** Signals that the evaluation must restart on a dedicated thread. */
  static final class RestartRequiredException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    RestartRequiredException() {
      super("The evaluation must restart on a dedicated thread.", null, false, false);
    }
  }
}
