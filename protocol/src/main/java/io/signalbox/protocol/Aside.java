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
 * Where a node does what takes a processor for long: on half of the processors, the tenants in
 * turn, and with a rest after each piece while quick work is about, so that this finds a processor
 * free. Nothing is broken off here: each piece has bounds of its own.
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
   * How many times longer than a piece its rest is: what it leaves to others takes work as well.
   */
  private static final int REST = 9;

  private static final long LONGEST_REST = Duration.ofSeconds(1).toNanos();

  /** How long after quick work more of it is expected. */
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

  /** On half of so many processors. */
  public Aside(int processors) {
    int most = Math.max(1, processors / 2);
    this.first = Line.of("first", most);
    this.any = Line.of("aside", most);
  }

  public static Aside of(ActorSystem system) {
    return ID.get(system);
  }

  /** Quick work is being done elsewhere. */
  public void quick() {
    quick = System.nanoTime();
  }

  /** Does this once it is the tenant's turn; what it throws is lost. */
  public void execute(String tenant, Runnable work) {
    execute(any, tenant, work);
  }

  /** The same for work that may turn out to be quick: it does not wait behind what is not. */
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
