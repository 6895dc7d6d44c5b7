package io.signalbox.protocol.support.concurrent;

/**
 * Marks the places at which a computation of the {@link ComputePool} may be paused or stopped. The
 * methods do nothing on other threads, so pure code may call them. The caller must hold no lock.
 */
public final class YieldPoint {
  static final ScopedValue<TurnHolder> CURRENT = ScopedValue.newInstance();

  /** The computation that the current thread executes. */
  interface TurnHolder {
    void requireTurn();

    void endTurn();
  }

  private YieldPoint() {}

  /**
   * Lets other computations run if this one's turn is over. Throws {@link
   * java.util.concurrent.CancellationException} if its result is no longer awaited.
   */
  public static void pass() {
    if (CURRENT.isBound()) {
      CURRENT.get().requireTurn();
    }
  }

  /** Ends the turn before a blocking call. The next {@link #pass} waits for a new one. */
  public static void beforeBlocking() {
    if (CURRENT.isBound()) {
      CURRENT.get().endTurn();
    }
  }
}
