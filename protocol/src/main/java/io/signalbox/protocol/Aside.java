package io.signalbox.protocol;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionId;

/**
 * Runs CPU-intensive work on half of the node's processors and serves tenants round-robin. While
 * latency-sensitive work is active, the scheduler pauses after each task so that such work finds a
 * free processor. It never interrupts a task, so each task must enforce its own limits.
 */
public final class Aside implements Extension {
  private static final ExtensionId<Aside> ID =
      new ExtensionId<>() {
        @Override
        public Aside createExtension(ExtendedActorSystem system) {
          return new Aside(Runtime.getRuntime().availableProcessors());
        }
      };

  /**
   * The length of the pause as a multiple of the task's CPU time. It is large because a task also
   * causes work on other threads.
   */
  private static final int REST = 9;

  private static final long LONGEST_REST = Duration.ofSeconds(1).toNanos();

  /** How long after latency-sensitive work the scheduler expects more of it. */
  private static final long SOON = Duration.ofMillis(500).toNanos();

  private static final ThreadMXBean CPU = ManagementFactory.getThreadMXBean();

  private final Line first;
  private final Line any;
  private volatile long quick = System.nanoTime() - SOON;

  private record Line(Places places, ExecutorService threads) {
    static Line of(String name, int most) {
      return new Line(
          new Places(most, Integer.MAX_VALUE),
          Executors.newFixedThreadPool(
              most, Thread.ofPlatform().daemon().name("signalbox-" + name + "-", 0).factory()));
    }
  }

  /** Creates a scheduler that uses half of the given number of processors. */
  public Aside(int processors) {
    int most = Math.max(1, processors / 2);
    this.first = Line.of("first", most);
    this.any = Line.of("aside", most);
  }

  public static Aside of(ActorSystem system) {
    return ID.get(system);
  }

  /** Records that latency-sensitive work is running elsewhere on this node. */
  public void quick() {
    quick = System.nanoTime();
  }

  /**
   * Runs the work when it is the tenant's turn. Exceptions that it throws are not reported to the
   * caller.
   */
  public void execute(String tenant, Runnable work) {
    execute(any, tenant, work);
  }

  /**
   * Runs work that may turn out to be short. It has its own lane, so it does not wait behind long
   * work.
   */
  public void tryOut(String tenant, Runnable work) {
    execute(first, tenant, work);
  }

  private void execute(Line line, String tenant, Runnable work) {
    Runnable begin = () -> line.threads().execute(() -> work(line, work));
    if (line.places().take(tenant, begin) == Places.Place.FREE) {
      begin.run();
    }
  }

  private void work(Line line, Runnable work) {
    long began = CPU.getCurrentThreadCpuTime();
    try {
      work.run();
    } finally {
      long took = CPU.getCurrentThreadCpuTime() - began;
      long rest = System.nanoTime() - quick < SOON ? Math.min(took * REST, LONGEST_REST) : 0;
      CompletableFuture.delayedExecutor(rest, TimeUnit.NANOSECONDS, line.threads())
          .execute(() -> line.places().leave().ifPresent(Runnable::run));
    }
  }
}
