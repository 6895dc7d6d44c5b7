package io.signalbox.protocol.support.concurrent;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionId;

/**
 * Runs CPU-intensive work on half of the node's processors and serves tenants round-robin. While
 * latency-sensitive work is active, the scheduler pauses after each task so that such work finds a
 * free processor. It never interrupts a task, so each task must enforce its own limits. It is meant
 * for the steps of runs, which cannot be paused. Work with a deadline belongs in the {@link
 * ComputePool}.
 */
public final class CpuScheduler implements Extension {
  private static final ExtensionId<CpuScheduler> ID =
      _ -> new CpuScheduler(Runtime.getRuntime().availableProcessors());

  /**
   * The length of the pause as a multiple of the task's CPU time. It is large because a task also
   * causes work on other threads.
   */
  private static final int PAUSE_FACTOR = 9;

  private static final long MAX_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

  /** How long after latency-sensitive work the scheduler expects more of it. */
  private static final long QUICK_WORK_WINDOW_NANOS = Duration.ofMillis(500).toNanos();

  private static final ThreadMXBean CPU = ManagementFactory.getThreadMXBean();

  private final Lane probeLane;
  private final Lane mainLane;
  private volatile long lastQuickWorkAt = System.nanoTime() - QUICK_WORK_WINDOW_NANOS;

  private record Lane(FairConcurrencyLimiter permits, ExecutorService threads) {
    static Lane of(String name, int threadCount) {
      var factory = Thread.ofPlatform().daemon().name("signalbox-" + name + "-", 0).factory();
      return new Lane(
          new FairConcurrencyLimiter(threadCount, Integer.MAX_VALUE),
          Executors.newFixedThreadPool(threadCount, factory));
    }
  }

  /** Creates a scheduler that uses half of the given number of processors. */
  public CpuScheduler(int processors) {
    int threadCount = Math.max(1, processors / 2);
    this.probeLane = Lane.of("first", threadCount);
    this.mainLane = Lane.of("aside", threadCount);
  }

  public static CpuScheduler of(ActorSystem system) {
    return ID.get(system);
  }

  /** Records that latency-sensitive work is running elsewhere on this node. */
  public void recordQuickWork() {
    lastQuickWorkAt = System.nanoTime();
  }

  /**
   * Runs the work when it is the tenant's turn. Exceptions that it throws are not reported to the
   * caller.
   */
  public void execute(String tenant, Runnable work) {
    execute(mainLane, tenant, work);
  }

  /**
   * Runs work that may turn out to be short. It has its own lane, so it does not wait behind long
   * work.
   */
  public void executeProbe(String tenant, Runnable work) {
    execute(probeLane, tenant, work);
  }

  private void execute(Lane lane, String tenant, Runnable work) {
    Runnable begin = () -> lane.threads().execute(() -> runAndPause(lane, work));
    if (lane.permits().acquire(tenant, begin) == FairConcurrencyLimiter.Admission.GRANTED) {
      begin.run();
    }
  }

  private void runAndPause(Lane lane, Runnable work) {
    long cpuTimeAtStart = CPU.getCurrentThreadCpuTime();
    try {
      work.run();
    } finally {
      long cpuTime = CPU.getCurrentThreadCpuTime() - cpuTimeAtStart;
      boolean isContended = System.nanoTime() - lastQuickWorkAt < QUICK_WORK_WINDOW_NANOS;
      long pause = isContended ? Math.min(cpuTime * PAUSE_FACTOR, MAX_PAUSE_NANOS) : 0;
      CompletableFuture.delayedExecutor(pause, TimeUnit.NANOSECONDS, lane.threads())
          .execute(() -> lane.permits().release().ifPresent(Runnable::run));
    }
  }
}
