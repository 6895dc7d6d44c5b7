package io.signalbox.bench.kit;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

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
    LatencyRecorder latencies = runAll(callers, i -> () -> loop(provider, i, begin, end, shares));
    double perSecond = shares.sum() / (measure.toNanos() / 1e9);
    return new Measurement(callers, latencies.count(), perSecond, latencies);
  }

  /** Measures a fixed number of calls of each caller. */
  public static Measurement runCalls(int callers, int callsEach, CallerProvider provider)
      throws IOException, InterruptedException {
    long begin = System.nanoTime();
    LatencyRecorder latencies = runAll(callers, i -> () -> repeat(provider, i, callsEach));
    double perSecond = latencies.count() * 1e9 / (System.nanoTime() - begin);
    return new Measurement(callers, latencies.count(), perSecond, latencies);
  }

  private static LatencyRecorder runAll(int callers, IntFunction<Callable<LatencyRecorder>> loops)
      throws IOException, InterruptedException {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      LatencyRecorder combined = new LatencyRecorder();
      for (var loop : threads.invokeAll(IntStream.range(0, callers).mapToObj(loops).toList())) {
        combined.addAll(loop.get());
      }
      return combined;
    } catch (ExecutionException e) {
      throw new IOException("A caller failed: " + e.getCause(), e.getCause());
    }
  }

  private static LatencyRecorder repeat(CallerProvider provider, int number, int calls)
      throws IOException {
    LatencyRecorder latencies = new LatencyRecorder();
    try (Caller caller = provider.open(number)) {
      while (latencies.count() < calls) {
        long from = System.nanoTime();
        caller.call();
        latencies.add(System.nanoTime() - from);
      }
    }
    return latencies;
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
