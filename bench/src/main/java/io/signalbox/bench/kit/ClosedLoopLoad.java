package io.signalbox.bench.kit;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.DoubleAdder;

/**
 * Generates closed-loop load: each of a fixed number of callers sends its next request as soon as
 * it has a response.
 */
public final class ClosedLoopLoad {
  private ClosedLoopLoad() {}

  /** Performs the work of one caller. Each caller has its own instance. */
  public interface Caller extends AutoCloseable {
    /** Performs one call, and throws if it fails. */
    void call() throws IOException;

    @Override
    default void close() throws IOException {}
  }

  /** Creates callers. */
  public interface CallerProvider {
    Caller open(int number) throws IOException;
  }

  /**
   * The result of a measurement.
   *
   * @param completed the number of calls that ended within the measured time
   * @param perSecond the throughput. A call counts with the share of its duration that lies in the
   *     measured time, because many slow calls tend to end together.
   */
  public record Measurement(
      int callers, long completed, double perSecond, LatencyRecorder latencies) {}

  /** Warms up, and then measures the calls that end within the given time. */
  public static Measurement run(
      int callers, Duration warmUp, Duration measure, CallerProvider provider)
      throws IOException, InterruptedException {
    long begin = System.nanoTime() + warmUp.toNanos();
    long end = begin + measure.toNanos();
    DoubleAdder shares = new DoubleAdder();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<LatencyRecorder>> loops = new ArrayList<>();
      for (int i = 0; i < callers; i++) {
        int number = i;
        loops.add(threads.submit(() -> loop(provider, number, begin, end, shares)));
      }
      LatencyRecorder combined = new LatencyRecorder();
      for (Future<LatencyRecorder> loop : loops) {
        combined.addAll(loop.get());
      }
      double perSecond = shares.sum() / (measure.toNanos() / 1e9);
      return new Measurement(callers, combined.count(), perSecond, combined);
    } catch (ExecutionException e) {
      throw new IOException("A caller failed: " + e.getCause(), e.getCause());
    }
  }

  private static LatencyRecorder loop(
      CallerProvider provider, int number, long begin, long end, DoubleAdder shares)
      throws IOException {
    LatencyRecorder latencies = new LatencyRecorder();
    try (Caller caller = provider.open(number)) {
      while (System.nanoTime() < end) {
        long from = System.nanoTime();
        caller.call();
        long to = System.nanoTime();
        long measured = Math.min(to, end) - Math.max(from, begin);
        if (measured > 0) {
          shares.add((double) measured / (to - from));
        }
        if (to >= begin && to <= end) {
          latencies.add(to - from);
        }
      }
    }
    return latencies;
  }
}
