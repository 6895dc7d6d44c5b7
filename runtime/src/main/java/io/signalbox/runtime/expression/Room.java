package io.signalbox.runtime.expression;

/**
 * The stack limits of an evaluation. {@link #HERE} applies on the calling thread and suffices for
 * nearly all expressions. The others restart on a dedicated thread with {@link #APART}, which alone
 * determines the result.
 *
 * @param nesting the maximum nesting of filters
 * @param depth the maximum nesting of intermediate values
 */
record Room(int nesting, int depth, boolean last) {
  static final Room HERE = new Room(1_000, 500, false);
  static final Room APART = new Room(60_000, 10_002, true);

  /**
   * Returns the exception for an exceeded limit: a restart request, or a failure if already on the
   * dedicated thread.
   */
  RuntimeException tooSmall(String what) {
    return last ? new Budget.Exceeded(what) : new TooSmall();
  }

  /** Signals that the evaluation must restart on a dedicated thread. */
  static final class TooSmall extends RuntimeException {
    private static final long serialVersionUID = 1L;

    TooSmall() {
      super("The evaluation must restart on a dedicated thread.", null, false, false);
    }
  }
}
