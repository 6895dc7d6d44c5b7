package io.signalbox.http.admission;

import com.sun.management.OperatingSystemMXBean;
import io.signalbox.http.admission.FairShareQueues.TeamQueue;
import io.signalbox.http.admission.FairShareQueues.Waiter;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.ErrorCode;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import kamon.Kamon;
import kamon.metric.Metric;
import org.apache.pekko.actor.typed.ActorSystem;
import scala.concurrent.ExecutionContext;

/**
 * Admission control for HTTP requests. A request that the node cannot start yet waits in {@link
 * FairShareQueues}, where it costs little. It gets a 503 with Retry-After only if it could not
 * start within its timeout, or if its queue or the memory is full.
 *
 * <p>Requests start in rounds. A round admits a few, and ends when a marker has followed them
 * through the node's threads. That takes microseconds on an idle node, and as long as the requests
 * compute on a busy one. The processors therefore stay busy while little work queues up inside the
 * node, and a request that waits for a model or a person does not count.
 *
 * <p>Where the settings ask for idle processors or a faster journal, an {@link AdmissionRate} holds
 * requests back further. Another one holds back only new runs while the views are behind.
 */
public final class AdmissionController {
  private static final Duration TICK = Duration.ofMillis(10);
  static final int TICKS_PER_WINDOW = 10;

  /** New connections and urgent requests wait for the round in progress, so rounds are small. */
  static final int ROUND_SIZE = 2 * Runtime.getRuntime().availableProcessors();

  /** A round that takes longer shows that the node cannot even serve its base rate. */
  private static final Duration SLOW_ROUND = Duration.ofMillis(100);

  /** Further refusals are delayed, or clients that retry at once would use up the processors. */
  static final int REFUSALS_PER_SECOND = 250 * ROUND_SIZE;

  private static final Duration REFUSAL_DELAY = Duration.ofSeconds(1);

  /** The server reads up to this much of a body by itself. The rest stays in the socket. */
  static final long READ_AHEAD_BYTES = 64 * 1024;

  /**
   * The number of windows of {@code TICKS_PER_WINDOW} ticks after which an idle tenant is
   * forgotten, which is 10 s.
   */
  private static final int IDLE_WINDOWS = 100;

  private static final int WINDOWS_BETWEEN_GCS = 50;
  private static final String SLOWED =
      "New runs are slowed down, because the gateway's lists and notifications are behind its journal (signalbox.http.admission.view-lag). Retry later.";

  private static final Duration LOW_MEMORY_RETRY_AFTER = Duration.ofSeconds(5);
  private static final CompletionStage<Duration> AT_ONCE =
      CompletableFuture.completedStage(Duration.ZERO);

  private static final Metric.Counter REJECTED =
      Kamon.counter(
          "signalbox.http.rejected", "Requests rejected with 503 because the node was overloaded");
  private static final Metric.Gauge WAITING =
      Kamon.gauge("signalbox.http.waiting", "Requests waiting for admission");
  private static final Metric.Timer DISPATCHER_DELAY =
      Kamon.timer(
          "signalbox.dispatcher.delay", "Sampled time that work waits for a dispatcher thread");

  private final AdmissionSettings settings;
  private final Executor dispatcher;
  private final Executor callThreads;
  private final Supplier<Duration> journalLatency;
  private final BooleanSupplier viewsBehind;
  private final BooleanSupplier heapFull;
  private final LongSupplier nanoTime;
  private final DoubleSupplier cpuLoad = new CpuLoadMonitor();
  private final FairShareQueues queues;
  private final AtomicLong timerTicks = new AtomicLong();
  private volatile boolean isIdle;
  private volatile boolean slowsNewRuns;

  // All fields below are guarded by the lock of {@code queues}.
  private final long[] delays = new long[TICKS_PER_WINDOW];
  private final RateLimit processors = new RateLimit();
  private final RateLimit journal = new RateLimit();
  private final RateLimit newRuns = new RateLimit();
  private final Deque<DelayedRefusal> delayedRefusals = new ArrayDeque<>();
  private double refusalPermits = REFUSALS_PER_SECOND / 2.0;
  private int roundPermits = ROUND_SIZE;
  private boolean isInRound;
  private long roundStartNanos;
  private int tick;
  private int nextSample;
  private int admitted;
  private double perSecond;
  private int heapFullWindows;
  private long lastTickNanos;

  /**
   * The failure of a request that was not admitted. It has no stack trace, and the stages behind it
   * pass it on without wrapping it in an exception that has one.
   */
  public static final class NotAdmittedException extends CompletionException {
    NotAdmittedException(String reason, Duration retryAfter) {
      super(reason, reject(reason, retryAfter));
    }

    @Override
    public synchronized Throwable fillInStackTrace() {
      return this;
    }
  }

  private record DelayedRefusal(long sinceNanos, Runnable send) {}

  /** A rate and its permits. While the rate is unlimited, they are those of the base rate. */
  private final class RateLimit {
    AdmissionRate rate = AdmissionRate.UNLIMITED;
    double permits;

    void adjust(boolean isLate, double load, int minRate) {
      var window = new AdmissionRate.Window(isLate, load, perSecond, queues.waiting() > 0);
      rate = rate.adjust(window, minRate);
    }

    /** A request that starts without a permit leaves a debt. */
    void charge() {
      permits = Math.max(-settings.burst(), permits - 1);
    }
  }

  AdmissionController(
      AdmissionSettings settings,
      long maxQueuedBytes,
      Executor dispatcher,
      Executor callThreads,
      Supplier<Duration> journalLatency,
      BooleanSupplier viewsBehind,
      BooleanSupplier heapFull,
      LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.lastTickNanos = nanoTime.getAsLong();
    this.settings = settings;
    this.dispatcher = dispatcher;
    this.callThreads = callThreads;
    this.journalLatency = journalLatency;
    this.viewsBehind = viewsBehind;
    this.heapFull = heapFull;
    this.queues = new FairShareQueues(settings.burst(), settings.maxQueued(), maxQueuedBytes);
  }

  /**
   * Creates a controller and starts sampling the delay of the system's dispatcher.
   *
   * @param maxQueuedBytes the memory that waiting requests may hold
   * @param journalLatency supplies the current latency of journal writes
   */
  public static AdmissionController start(
      ActorSystem<?> system,
      AdmissionSettings settings,
      long maxQueuedBytes,
      Supplier<Duration> journalLatency,
      BooleanSupplier viewsBehind) {
    ExecutionContext dispatcher = system.executionContext();
    AdmissionController admission =
        new AdmissionController(
            settings,
            maxQueuedBytes,
            dispatcher::execute,
            Thread::startVirtualThread,
            journalLatency,
            viewsBehind,
            HeapPressureMonitor.ofThisProcess(settings.heap()),
            System::nanoTime);
    // The timer's own thread submits the task, so the measured time is the wait for a dispatcher
    // thread. Running the timer's task only schedules the next tick.
    Executor probe =
        scheduleNext -> {
          if (admission.skipsTick()) {
            scheduleNext.run();
            return;
          }
          long submittedNanos = System.nanoTime();
          dispatcher.execute(
              () -> {
                admission.recordDelay(System.nanoTime() - submittedNanos);
                admission.onTick();
                scheduleNext.run();
              });
        };
    var probing = scala.concurrent.ExecutionContext.fromExecutor(probe);
    var _ = system.scheduler().scheduleAtFixedRate(TICK, TICK, () -> {}, probing);
    return admission;
  }

  /** Returns whether requests that start a run must be told from the others. It takes no lock. */
  public boolean slowsNewRuns() {
    return slowsNewRuns;
  }

  /**
   * Completes when the party's request may start, with the time that it has waited. It fails with a
   * {@link NotAdmittedException} if the request is refused.
   */
  public CompletionStage<Duration> admit(AdmissionParty party, AdmissionKind kind, long bodyBytes) {
    synchronized (queues) {
      isIdle = false;
      TeamQueue team = queues.arrive(party);
      if (kind == AdmissionKind.URGENT) {
        admitted++;
        return AT_ONCE;
      }
      if (heapFullWindows > 0) {
        return refuse("The gateway is short of memory. Retry later.", LOW_MEMORY_RETRY_AFTER);
      }
      if (!mayStart(kind) && (isSlowed(kind) || !team.takePermit())) {
        long now = nanoTime.getAsLong();
        long timeout = timeoutNanos(kind);
        // A pause distorts the pace, so no queue is expected to move slower than the base rate.
        int lowestRate = isSlowed(kind) ? settings.slowedRate() : settings.baseRate();
        long longest = TimeUnit.SECONDS.toNanos(queues.waiting()) / lowestRate;
        long wait = Math.min(longest, team.predictWaitNanos(kind, now, timeout / 10));
        long bytes = Math.min(bodyBytes, READ_AHEAD_BYTES);
        if (wait <= timeout && team.hasRoom(bytes)) {
          return team.add(kind, bytes, now).turn();
        }
        if (mayRefuse(kind, team.longestWaitNanos(now))) {
          return refuse(
              isSlowed(kind) ? SLOWED : "Too many requests are waiting for admission. Retry later.",
              Duration.ofSeconds(Math.clamp(TimeUnit.NANOSECONDS.toSeconds(wait), 1, 60)));
        }
      }
      charge(kind);
      sendMarker();
      return AT_ONCE;
    }
  }

  private CompletionStage<Duration> refuse(String reason, Duration retryAfter) {
    var refusal = new NotAdmittedException(reason, retryAfter);
    if (refusalPermits >= 1) {
      refusalPermits--;
      return CompletableFuture.failedStage(refusal);
    }
    CompletableFuture<Duration> turn = new CompletableFuture<>();
    delayedRefusals.add(
        new DelayedRefusal(nanoTime.getAsLong(), () -> turn.completeExceptionally(refusal)));
    return turn;
  }

  /**
   * A short queue or timeout does not make a node overloaded. Until requests wait longer than the
   * tolerated delay, one that cannot wait starts instead, unless it is a model call.
   */
  private boolean mayRefuse(AdmissionKind kind, long waitedNanos) {
    return kind == AdmissionKind.MODEL_CALL
        || isLimited()
        || isSlowed(kind)
        || waitedNanos > toleratedDelay().toNanos();
  }

  private boolean isSlowed(AdmissionKind kind) {
    return kind == AdmissionKind.NEW_RUN && slowsNewRuns;
  }

  private boolean isLimited() {
    return !processors.rate.isUnlimited() || !journal.rate.isUnlimited();
  }

  /** Counts a refusal that is due to overload, and returns its problem. */
  public static ProblemException reject(String reason, Duration retryAfter) {
    REJECTED.withoutTags().increment();
    return ProblemException.notReady(reason, retryAfter).withCode(ErrorCode.OVERLOADED);
  }

  private boolean mayStart(AdmissionKind kind) {
    return hasProcessor()
        && (!isSlowed(kind) || newRuns.permits >= 1)
        && (kind == AdmissionKind.MODEL_CALL || journal.rate.isUnlimited() || journal.permits >= 1);
  }

  private boolean hasProcessor() {
    return processors.permits >= 1 || (processors.rate.isUnlimited() && roundPermits > 0);
  }

  private void charge(AdmissionKind kind) {
    admitted++;
    roundPermits = Math.max(0, roundPermits - 1);
    processors.charge();
    if (kind != AdmissionKind.MODEL_CALL) {
      journal.charge();
    }
    if (isSlowed(kind)) {
      newRuns.charge();
    }
  }

  private void sendMarker() {
    if (roundPermits == 0 && !isInRound) {
      isInRound = true;
      roundStartNanos = nanoTime.getAsLong();
      dispatcher.execute(() -> callThreads.execute(this::endRound));
    }
  }

  private void endRound() {
    synchronized (queues) {
      isInRound = false;
      roundPermits = ROUND_SIZE;
      release(nanoTime.getAsLong());
    }
  }

  private void release(long nowNanos) {
    while (hasProcessor()) {
      Optional<Waiter> next = queues.poll(it -> mayStart(it.kind()));
      if (next.isEmpty()) {
        break;
      }
      resume(next.get(), nowNanos);
    }
    sendMarker();
  }

  private void resume(Waiter waiter, long nowNanos) {
    charge(waiter.kind());
    Duration waited = Duration.ofNanos(nowNanos - waiter.sinceNanos());
    dispatcher.execute(() -> waiter.turn().complete(waited));
  }

  /** An idle node needs only one tick a second. This method takes no lock. */
  boolean skipsTick() {
    return isIdle && timerTicks.incrementAndGet() % (1000 / TICK.toMillis()) != 0;
  }

  void recordDelay(long nanos) {
    DISPATCHER_DELAY.withoutTags().record(nanos);
    synchronized (queues) {
      delays[nextSample] = nanos;
      nextSample = (nextSample + 1) % delays.length;
    }
  }

  void onTick() {
    synchronized (queues) {
      if (++tick % TICKS_PER_WINDOW == 0) {
        adjustRates();
      }
      long now = nanoTime.getAsLong();
      double elapsed = Math.min(1, (now - lastTickNanos) / 1e9);
      refusalPermits =
          Math.min(REFUSALS_PER_SECOND / 2.0, refusalPermits + elapsed * REFUSALS_PER_SECOND);
      // Time earns no permits while work piles up, unless the operator insists on a minimum rate.
      boolean isBehind = isInRound && now - roundStartNanos > SLOW_ROUND.toNanos();
      double seconds = isBehind && settings.minRate().isEmpty() ? 0 : elapsed;
      lastTickNanos = now;
      processors.permits += seconds * assured(processors.rate.perSecond());
      journal.permits += seconds * assured(journal.rate.perSecond());
      newRuns.permits += seconds * assured(newRuns.rate.perSecond());
      queues.refill(
          seconds * assured(Math.min(processors.rate.perSecond(), journal.rate.perSecond())));
      release(now);
      // Only teams save permits for later, and new runs, of which a few at once do no harm.
      processors.permits = Math.min(1, processors.permits);
      journal.permits = Math.min(1, journal.permits);
      newRuns.permits = Math.min(settings.burst(), newRuns.permits);
      queues
          .removeExpired(it -> now - it.sinceNanos() > timeoutNanos(it.kind()))
          .forEach(it -> expire(it, now));
      while (!delayedRefusals.isEmpty()
          && now - delayedRefusals.getFirst().sinceNanos() >= REFUSAL_DELAY.toNanos()) {
        dispatcher.execute(delayedRefusals.removeFirst().send());
      }
    }
  }

  private void expire(Waiter waiter, long nowNanos) {
    if (mayRefuse(waiter.kind(), nowNanos - waiter.sinceNanos())) {
      var busy =
          isSlowed(waiter.kind())
              ? new NotAdmittedException(SLOWED, settings.queueTimeout())
              : new NotAdmittedException(
                  "The gateway is busy. Retry later.", Duration.ofSeconds(1));
      dispatcher.execute(() -> waiter.turn().completeExceptionally(busy));
    } else {
      resume(waiter, nowNanos);
    }
  }

  private double assured(double rate) {
    return Double.isInfinite(rate) ? settings.baseRate() : rate;
  }

  private long timeoutNanos(AdmissionKind kind) {
    return settings
        .modelQueueTimeout()
        .filter(_ -> kind == AdmissionKind.MODEL_CALL && queues.waiting() > settings.baseRate())
        .orElse(settings.queueTimeout())
        .toNanos();
  }

  private Duration toleratedDelay() {
    return queues.tenants() > 1 ? settings.delay() : settings.singleTenantDelay();
  }

  /** Adjusts the rates from the measurements of the last window. */
  private void adjustRates() {
    double now = admitted / (TICKS_PER_WINDOW * TICK.toMillis() / 1e3);
    perSecond = perSecond == 0 ? now : 0.8 * perSecond + 0.2 * now;
    admitted = 0;
    double busy = cpuLoad.getAsDouble() / settings.targetCpu();
    processors.adjust(
        medianDelay() > toleratedDelay().toNanos(),
        queues.isDemandUneven() ? busy : 0,
        settings.baseRate());
    journal.adjust(
        journalLatency.get().compareTo(settings.journalDelay()) > 0, 0, settings.baseRate());
    newRuns.adjust(viewsBehind.getAsBoolean(), 0, settings.slowedRate());
    slowsNewRuns = !newRuns.rate.isUnlimited();
    WAITING.withoutTags().update(queues.waiting());
    queues.decay(IDLE_WINDOWS);
    checkMemory();
    isIdle = queues.tenants() == 0 && !isLimited() && !slowsNewRuns && heapFullWindows == 0;
  }

  private void checkMemory() {
    if (!heapFull.getAsBoolean()) {
      heapFullWindows = 0;
    } else if (++heapFullWindows % WINDOWS_BETWEEN_GCS == 0) {
      // While nothing is admitted, nothing would trigger the collection that shows that memory is
      // free again.
      Thread.ofVirtual().start(ManagementFactory.getMemoryMXBean()::gc);
    }
  }

  private long medianDelay() {
    long[] sorted = delays.clone();
    Arrays.sort(sorted);
    return sorted[TICKS_PER_WINDOW / 2];
  }

  /**
   * Reports the load of the CPUs available to this node, from 0 to 1, as a moving average of recent
   * samples.
   */
  private static final class CpuLoadMonitor implements DoubleSupplier {
    private static final double SMOOTHING_FACTOR = 0.4;

    private final OperatingSystemMXBean system =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    private double load;

    @Override
    public double getAsDouble() {
      double sample = system.getCpuLoad();
      if (sample >= 0) { // A negative value means that the load is not available.
        load += SMOOTHING_FACTOR * (sample - load);
      }
      return load;
    }
  }

  /**
   * The number of requests that may start per second. The rate is unlimited while the node keeps
   * up. Otherwise it decreases while work queues up inside the node and increases while none does
   * (additive increase, multiplicative decrease, driven by the standing delay as in CoDel, RFC
   * 8289). Requests that cannot start wait in admission queues, where waiting is cheapest and can
   * be made fair.
   *
   * <p>If tenants' demand is uneven, the rate follows the CPU load instead, up to a bound below 1,
   * so that the requests of a light tenant find a free CPU.
   *
   * @param perSecond the rate, which is infinite while all requests are admitted
   * @param calmWindows the number of consecutive windows in which no request had to wait
   */
  record AdmissionRate(double perSecond, int calmWindows) {
    static final AdmissionRate UNLIMITED = new AdmissionRate(Double.POSITIVE_INFINITY, 0);

    private static final double DECREASE_FACTOR = 0.85;
    private static final double INCREASE_FACTOR = 1.04;
    private static final double INCREASE_STEP = 1;
    private static final int CALM_WINDOWS_TO_RESET = 50;

    /**
     * The measurements of one window.
     *
     * @param delayed whether work inside the node waited longer than the target for a sustained
     *     time
     * @param load the CPU load, where 1 is the allowed maximum, or 0 if the load is not considered
     * @param admittedPerSecond the number of requests admitted per second
     * @param waiting whether any request is waiting for admission
     */
    record Window(boolean delayed, double load, double admittedPerSecond, boolean waiting) {}

    boolean isUnlimited() {
      return Double.isInfinite(perSecond);
    }

    AdmissionRate adjust(Window window, double minRate) {
      double factor =
          window.delayed()
              ? DECREASE_FACTOR
              : Math.clamp(1 / window.load(), DECREASE_FACTOR, INCREASE_FACTOR);
      if (factor < 1) {
        return new AdmissionRate(
            Math.max(minRate, (isUnlimited() ? window.admittedPerSecond() : perSecond) * factor),
            0);
      }
      if (isUnlimited()) {
        return this;
      }
      if (window.waiting()) {
        return new AdmissionRate(perSecond * factor + INCREASE_STEP, 0);
      }
      return calmWindows + 1 >= CALM_WINDOWS_TO_RESET
          ? UNLIMITED
          : new AdmissionRate(perSecond, calmWindows + 1);
    }
  }
}
