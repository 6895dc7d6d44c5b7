package io.signalbox.http.admission;

import io.signalbox.http.wire.Problem;
import io.signalbox.protocol.ErrorCode;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import kamon.Kamon;
import kamon.metric.Metric;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import scala.concurrent.ExecutionContext;

/**
 * Admission control for HTTP requests. While the node keeps up, every request starts immediately.
 * When work queues up inside the node, requests are admitted at the rate it can sustain, with a
 * fair share for each tenant, and the rest wait in bounded queues. Excess requests get a 503 with
 * Retry-After before memory runs out.
 */
public final class Admission {
  private static final Duration TICK = Duration.ofMillis(10);
  static final int PROBES = 10;

  /**
   * The number of windows of {@code PROBES} ticks after which an idle tenant is forgotten, which is
   * 10 s.
   */
  private static final int SILENT = 100;

  private static final int LOOK_AGAIN = 50;
  private static final Duration LATER = Duration.ofSeconds(5);

  private static final Metric.Counter TURNED_AWAY =
      Kamon.counter(
          "signalbox.http.turned.away",
          "Requests rejected with 503 because the node was overloaded");
  private static final Metric.Gauge WAITING =
      Kamon.gauge("signalbox.http.waiting", "Requests waiting for admission");
  private static final Metric.Timer STANDING =
      Kamon.timer(
          "signalbox.dispatcher.delay", "Sampled time that work waits for a dispatcher thread");

  private final AdmissionSettings settings;
  private final Executor threads;
  private final Supplier<Duration> journal;
  private final BooleanSupplier heap;
  private final DoubleSupplier processors = new ProcessorWatch();
  private final Shares<Waiter> shares;

  // All fields below are guarded by the lock of {@code shares}.
  private final long[] delays = new long[PROBES];
  private Rate rate = Rate.OPEN;
  private int tick;
  private int begun;
  private double perSecond;
  private int full;
  private long dealt = System.nanoTime();

  private record Waiter(CompletableFuture<Done> turn, long since) {}

  Admission(
      AdmissionSettings settings,
      Executor threads,
      Supplier<Duration> journal,
      BooleanSupplier heap) {
    this.settings = settings;
    this.threads = threads;
    this.journal = journal;
    this.heap = heap;
    this.shares = new Shares<>(settings.burst(), settings.waiting());
  }

  /**
   * Creates a controller and starts sampling the delay of the system's dispatcher.
   *
   * @param journal supplies the current latency of journal writes
   */
  public static Admission start(
      ActorSystem<?> system, AdmissionSettings settings, Supplier<Duration> journal) {
    ExecutionContext threads = system.executionContext();
    Admission admission =
        new Admission(settings, threads::execute, journal, new HeapWatch(settings.heap()));
    // The timer's own thread submits the task, so the measured time is the wait for a dispatcher
    // thread.
    Executor probe =
        task -> {
          long handed = System.nanoTime();
          threads.execute(
              () -> {
                admission.waited(System.nanoTime() - handed);
                task.run();
              });
        };
    var _ =
        system
            .scheduler()
            .scheduleAtFixedRate(
                TICK, TICK, admission::turn, scala.concurrent.ExecutionContext.fromExecutor(probe));
    return admission;
  }

  /**
   * Completes when the tenant's request may start.
   *
   * @param urgent whether the request must not wait, such as a decision or a cancellation
   * @throws Problem with status 503 if the queue is full or memory is low
   */
  public CompletionStage<Done> enter(String tenant, boolean urgent) {
    synchronized (shares) {
      if (urgent || (rate.isOpen() && full == 0)) {
        shares.seen(tenant);
        begun++;
        return Turn.AT_ONCE;
      }
      if (full > 0) {
        throw turnedAway("The gateway is short of memory. Retry later.", LATER);
      }
      if (shares.begin(tenant)) {
        begun++;
        return Turn.AT_ONCE;
      }
      Waiter waiter = new Waiter(new CompletableFuture<>(), System.nanoTime());
      if (shares.wait(tenant, waiter)) {
        return waiter.turn();
      }
      throw turnedAway(
          "Too many requests are waiting for admission. Retry later.", emptied(tenant));
    }
  }

  private static final class Turn {
    static final CompletionStage<Done> AT_ONCE =
        CompletableFuture.completedStage(Done.getInstance());
  }

  private Duration emptied(String tenant) {
    double share = rate.perSecond() / Math.max(1, shares.tenants());
    return Duration.ofSeconds(Math.clamp((long) (shares.waiting(tenant) / share), 1, 60));
  }

  static Problem turnedAway(String why, Duration later) {
    TURNED_AWAY.withoutTags().increment();
    return Problem.notReady(why, later).withCode(ErrorCode.OVERLOADED);
  }

  private void waited(long nanos) {
    STANDING.withoutTags().record(nanos);
    synchronized (shares) {
      delays[tick % PROBES] = nanos;
    }
  }

  void turn() {
    List<Waiter> next;
    List<Waiter> late;
    long now = System.nanoTime();
    synchronized (shares) {
      if (++tick % PROBES == 0) {
        look();
      }
      double share = rate.perSecond() * Math.min(1, (now - dealt) / 1e9);
      dealt = now;
      late = shares.drop(it -> now - it.since() > settings.patience().toNanos());
      next = rate.isOpen() ? shares.all() : shares.deal(share);
      begun += next.size();
    }
    next.forEach(it -> threads.execute(() -> it.turn().complete(Done.getInstance())));
    late.forEach(
        it ->
            threads.execute(
                () ->
                    it.turn()
                        .completeExceptionally(
                            turnedAway(
                                "The gateway is busy. Retry later.", Duration.ofSeconds(1)))));
  }

  /** Adjusts the admission rate from the measurements of the last window. */
  private void look() {
    double now = begun / (PROBES * TICK.toMillis() / 1e3);
    perSecond = perSecond == 0 ? now : 0.8 * perSecond + 0.2 * now;
    begun = 0;
    boolean crowd = shares.tenants() > 1;
    boolean late =
        median() > (crowd ? settings.delay() : settings.alone()).toNanos()
            || journal.get().compareTo(settings.journal()) > 0;
    double busy = processors.getAsDouble() / settings.busy();
    int waiting = shares.waiting();
    WAITING.withoutTags().update(waiting);
    double load = shares.uneven() ? busy : 0;
    rate = rate.after(new Rate.Window(late, load, perSecond, waiting > 0), settings.least());
    shares.forget(SILENT);
    memory();
  }

  private void memory() {
    if (!heap.getAsBoolean()) {
      full = 0;
    } else if (++full % LOOK_AGAIN == 0) {
      // While nothing is admitted, nothing would trigger the collection that shows that memory is
      // free again.
      Thread.ofVirtual().start(ManagementFactory.getMemoryMXBean()::gc);
    }
  }

  private long median() {
    long[] sorted = delays.clone();
    Arrays.sort(sorted);
    return sorted[PROBES / 2];
  }
}
