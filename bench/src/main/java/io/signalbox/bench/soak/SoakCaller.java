package io.signalbox.bench.soak;

import io.signalbox.bench.kit.ClosedLoopLoad;
import java.io.IOException;
import java.util.concurrent.locks.LockSupport;

/** A caller that limits its rate. It does not catch up after falling behind. */
final class SoakCaller implements ClosedLoopLoad.Caller {
  private final ClosedLoopLoad.Caller caller;
  private final long intervalNanos;
  private long nextCallNanos = System.nanoTime();

  SoakCaller(ClosedLoopLoad.Caller caller, double perSecond) {
    this.caller = caller;
    this.intervalNanos = (long) (1e9 / perSecond);
  }

  @Override
  public void call() throws IOException {
    nextCallNanos = Math.max(nextCallNanos + intervalNanos, System.nanoTime());
    caller.call();
    while (System.nanoTime() < nextCallNanos) {
      LockSupport.parkNanos(nextCallNanos - System.nanoTime());
    }
  }

  @Override
  public void close() throws IOException {
    caller.close();
  }
}
