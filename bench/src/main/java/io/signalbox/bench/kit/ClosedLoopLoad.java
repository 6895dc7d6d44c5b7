package io.signalbox.bench.kit;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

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
   * @param completed the number of calls that ended within {@code seconds}
   */
  public record Measurement(
      int callers, long completed, double seconds, LatencyRecorder latencies) {
    public double perSecond() {
      return completed / seconds;
    }
  }

  /** Warms up, and then measures the calls that end within the given time. */
  public static Measurement run(
      int callers, Duration warmUp, Duration measure, CallerProvider provider)
      throws IOException, InterruptedException {
    long begin = System.nanoTime() + warmUp.toNanos();
    long end = begin + measure.toNanos();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<LatencyRecorder>> loops = new ArrayList<>();
      for (int i = 0; i < callers; i++) {
        int number = i;
        loops.add(threads.submit(() -> loop(provider, number, begin, end)));
      }
      LatencyRecorder combined = new LatencyRecorder();
      for (Future<LatencyRecorder> loop : loops) {
        combined.addAll(loop.get());
      }
      return new Measurement(callers, combined.count(), measure.toNanos() / 1e9, combined);
    } catch (ExecutionException e) {
      throw new IOException("A caller failed: " + e.getCause(), e.getCause());
    }
  }

  private static LatencyRecorder loop(CallerProvider provider, int number, long begin, long end)
      throws IOException {
    LatencyRecorder latencies = new LatencyRecorder();
    try (Caller caller = provider.open(number)) {
      while (System.nanoTime() < end) {
        long from = System.nanoTime();
        caller.call();
        long to = System.nanoTime();
        if (to >= begin && to <= end) {
          latencies.add(to - from);
        }
      }
    }
    return latencies;
  }
}
