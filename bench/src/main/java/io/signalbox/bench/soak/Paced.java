package io.signalbox.bench.soak;

import io.signalbox.bench.kit.Load;
import java.io.IOException;
import java.util.concurrent.locks.LockSupport;

/** A caller that limits its rate. It does not catch up after falling behind. */
final class Paced implements Load.Caller {
  private final Load.Caller caller;
  private final long nanos;
  private long next = System.nanoTime();

  Paced(Load.Caller caller, double perSecond) {
    this.caller = caller;
    this.nanos = (long) (1e9 / perSecond);
  }

  @Override
  public void call() throws IOException {
    next = Math.max(next + nanos, System.nanoTime());
    caller.call();
    while (System.nanoTime() < next) {
      LockSupport.parkNanos(next - System.nanoTime());
    }
  }

  @Override
  public void close() throws IOException {
    caller.close();
  }
}
