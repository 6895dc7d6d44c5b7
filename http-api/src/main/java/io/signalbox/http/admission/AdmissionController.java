package io.signalbox.http.admission;

import com.sun.management.GarbageCollectorMXBean;
import com.sun.management.GcInfo;
import com.sun.management.OperatingSystemMXBean;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.ErrorCode;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import kamon.Kamon;
import kamon.metric.Metric;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import scala.concurrent.ExecutionContext;

/**
 * Admission control for HTTP requests. While the node keeps up, every request starts immediately.
 * When work queues up inside the node, requests are admitted at the rate it can sustain, with a
 * fair share for each tenant and team, and the rest wait in bounded queues. Excess requests get a
 * 503 with Retry-After before memory runs out.
 *
 * <p>Model calls without a run must not queue up inside the node at all, so they start in rounds. A
 * round admits a few calls, and ends when a marker has followed them through the node's threads.
 * That takes microseconds on an idle node, and as long as the calls need on a busy one. The rounds
 * pause during an {@link AcceptBacklog}, so that the node accepts those connections first.
 */
public final class AdmissionController {
  private static final Duration TICK = Duration.ofMillis(10);
  static final int TICKS_PER_WINDOW = 10;
  static final int CALLS_PER_ROUND = 8 * Runtime.getRuntime().availableProcessors();

  /**
   * The number of windows of {@code TICKS_PER_WINDOW} ticks after which an idle tenant is
   * forgotten, which is 10 s.
   */
  private static final int IDLE_WINDOWS = 100;

  private static final int WINDOWS_BETWEEN_GCS = 50;
  private static final Duration LOW_MEMORY_RETRY_AFTER = Duration.ofSeconds(5);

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
  private final BooleanSupplier heapFull;
  private final LongSupplier nanoTime;
  private final DoubleSupplier cpuLoad = new CpuLoadMonitor();
  private final FairShareQueues<Waiter> queues;
  private final AtomicLong timerTicks = new AtomicLong();
  private volatile boolean isIdle;

  // All fields below are guarded by the lock of {@code queues}.
  private final FloodDetector flood;
  private final long[] delays = new long[TICKS_PER_WINDOW];
  private AdmissionRate rate = AdmissionRate.UNLIMITED;
  private int tick;
  private int nextSample;
  private int admitted;
  private double perSecond;
  private int heapFullWindows;
  private long lastDistributionNanos;
  private boolean isInRound;
  private boolean hasBacklog;

  /** Whether the processors, and not only the journal, have caused the current limit. */
  private boolean isShortOfCpu;

  /** How a request is treated under load. */
  public enum Kind {
    /** It never waits, like a decision or a cancellation. */
    URGENT,
    /** It needs no run, so a slow journal does not hold it back. It waits only briefly. */
    MODEL_CALL,
    ORDINARY
  }

  private record Waiter(CompletableFuture<Done> admitted, long enqueuedNanos, Kind kind) {}

  AdmissionController(
      AdmissionSettings settings,
      Executor dispatcher,
      Executor callThreads,
      Supplier<Duration> journalLatency,
      BooleanSupplier heapFull,
      LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.lastDistributionNanos = nanoTime.getAsLong();
    this.settings = settings;
    this.flood = new FloodDetector(settings, lastDistributionNanos);
    this.dispatcher = dispatcher;
    this.callThreads = callThreads;
    this.journalLatency = journalLatency;
    this.heapFull = heapFull;
    this.queues = new FairShareQueues<>(settings.burst(), settings.maxQueued());
  }

  /**
   * Creates a controller and starts sampling the delay of the system's dispatcher.
   *
   * @param journalLatency supplies the current latency of journal writes
   */
  public static AdmissionController start(
      ActorSystem<?> system,
      AdmissionSettings settings,
      Supplier<Duration> journalLatency,
      AcceptBacklog backlog) {
    ExecutionContext dispatcher = system.executionContext();
    AdmissionController admission =
        new AdmissionController(
            settings,
            dispatcher::execute,
            Thread::startVirtualThread,
            journalLatency,
            new HeapPressureMonitor(settings.heap()),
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
                admission.onTick(backlog.sample(System.nanoTime()));
                scheduleNext.run();
              });
        };
    var probing = scala.concurrent.ExecutionContext.fromExecutor(probe);
    var _ = system.scheduler().scheduleAtFixedRate(TICK, TICK, () -> {}, probing);
    return admission;
  }

  /**
   * Completes when the party's request may start.
   *
   * @throws ProblemException with status 503 if the queue is full or memory is low
   */
  public CompletionStage<Done> admit(AdmissionParty party, Kind kind) {
    synchronized (queues) {
      isIdle = false;
      flood.recordRequest(kind == Kind.MODEL_CALL);
      boolean isLimited =
          kind == Kind.MODEL_CALL ? rate.isUnlimited() || isShortOfCpu : !rate.isUnlimited();
      if (kind == Kind.URGENT || (!isLimited && heapFullWindows == 0)) {
        queues.recordAdmission(party);
        admitted++;
        return Admitted.IMMEDIATELY;
      }
      if (heapFullWindows > 0) {
        throw reject("The gateway is short of memory. Retry later.", LOW_MEMORY_RETRY_AFTER);
      }
      if (queues.tryAcquire(party)) {
        admitted++;
        return Admitted.IMMEDIATELY;
      }
      Waiter waiter = new Waiter(new CompletableFuture<>(), nanoTime.getAsLong(), kind);
      if (!isFlooding(party) && queues.enqueue(party, waiter)) {
        startRound();
        return waiter.admitted();
      }
      throw reject(
          "Too many requests are waiting for admission. Retry later.", estimatedDrainTime(party));
    }
  }

  private static final class Admitted {
    static final CompletionStage<Done> IMMEDIATELY =
        CompletableFuture.completedStage(Done.getInstance());
  }

  private Duration estimatedDrainTime(AdmissionParty party) {
    double share = rate.perSecond() / Math.max(1, queues.parties());
    return Duration.ofSeconds(Math.clamp((long) (queues.waiting(party) / share), 1, 60));
  }

  static ProblemException reject(String reason, Duration retryAfter) {
    REJECTED.withoutTags().increment();
    return ProblemException.notReady(reason, retryAfter).withCode(ErrorCode.OVERLOADED);
  }

  private boolean isFlooding(AdmissionParty party) {
    return rate.isUnlimited()
        && queues.waiting(party) >= 2 * CALLS_PER_ROUND
        && flood.refuses(nanoTime.getAsLong(), queues.oldest(party).enqueuedNanos(), hasBacklog);
  }

  private void startRound() {
    if (!isInRound && !hasBacklog && rate.isUnlimited() && queues.waiting() > 0) {
      isInRound = true;
      dispatcher.execute(() -> callThreads.execute(this::endRound));
    }
  }

  private void endRound() {
    synchronized (queues) {
      isInRound = false;
      release(CALLS_PER_ROUND);
      startRound();
    }
  }

  private void release(double permits) {
    for (Waiter waiter : queues.distribute(permits)) {
      admitted++;
      dispatcher.execute(() -> waiter.admitted().complete(Done.getInstance()));
    }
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

  void onTick(OptionalInt acceptedFromBacklog) {
    List<Waiter> overdue;
    long now = nanoTime.getAsLong();
    synchronized (queues) {
      if (++tick % TICKS_PER_WINDOW == 0) {
        adjustRate();
      }
      hasBacklog = acceptedFromBacklog.isPresent() && rate.isUnlimited();
      // Many clients that connect at once are no flood, so their calls start as they are accepted.
      int accepted = hasBacklog && !flood.isRefusing(now) ? acceptedFromBacklog.orElseThrow() : 0;
      release(accepted + assuredRate() * Math.min(1, (now - lastDistributionNanos) / 1e9));
      startRound();
      lastDistributionNanos = now;
      // A few waiting requests are no excess, however slow the machine is.
      boolean isCrowded = queues.waiting() > settings.minRate();
      overdue =
          queues.removeExpired(it -> now - it.enqueuedNanos() > timeout(it, isCrowded).toNanos());
    }
    for (var it : overdue) {
      String detail = "The gateway is busy. Retry later.";
      dispatcher.execute(
          () -> it.admitted().completeExceptionally(reject(detail, Duration.ofSeconds(1))));
    }
  }

  /** While the rate is unlimited, only model calls wait, and their rounds add to the minimum. */
  private double assuredRate() {
    return rate.isUnlimited() ? settings.minRate() : rate.perSecond();
  }

  private Duration timeout(Waiter waiter, boolean isCrowded) {
    return isCrowded && waiter.kind() == Kind.MODEL_CALL
        ? settings.modelQueueTimeout()
        : settings.queueTimeout();
  }

  private Duration toleratedDelay() {
    return queues.tenants() > 1 ? settings.delay() : settings.singleTenantDelay();
  }

  /** Adjusts the admission rate from the measurements of the last window. */
  private void adjustRate() {
    double now = admitted / (TICKS_PER_WINDOW * TICK.toMillis() / 1e3);
    perSecond = perSecond == 0 ? now : 0.8 * perSecond + 0.2 * now;
    admitted = 0;
    boolean threadsAreLate = medianDelay() > toleratedDelay().toNanos();
    boolean journalIsLate = journalLatency.get().compareTo(settings.journalDelay()) > 0;
    // A database outage must not lower the limit of a node that serves model calls.
    boolean overdue = threadsAreLate || (journalIsLate && !flood.servesMostlyModelCalls());
    double busy = cpuLoad.getAsDouble() / settings.targetCpu();
    int waiting = queues.waiting();
    WAITING.withoutTags().update(waiting);
    double load = queues.isDemandUneven() ? busy : 0;
    rate =
        rate.adjust(
            new AdmissionRate.Window(overdue, load, perSecond, waiting > 0), settings.minRate());
    isShortOfCpu = !rate.isUnlimited() && (isShortOfCpu || threadsAreLate || load > 1);
    flood.decay();
    queues.decay(IDLE_WINDOWS);
    checkMemory();
    isIdle = queues.parties() == 0 && rate.isUnlimited() && heapFullWindows == 0;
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

  /** Reports whether too little heap remains free after a full collection. */
  static final class HeapPressureMonitor implements BooleanSupplier {
    /**
     * Only full collections count. After other collections much of the used memory is garbage, at
     * times most of it with G1.
     */
    private static final Set<String> FULL_COLLECTORS =
        Set.of("MarkSweepCompact", "PS MarkSweep", "G1 Old Generation", "ZGC Major Cycles");

    private final Optional<GarbageCollectorMXBean> collector;
    private final double maxFraction;

    /**
     * Creates a monitor, given the fraction of the old generation that may be in use, from 0 to 1.
     */
    HeapPressureMonitor(double maxFraction) {
      this.maxFraction = maxFraction;
      var collectors = ManagementFactory.getPlatformMXBeans(GarbageCollectorMXBean.class).stream();
      this.collector = collectors.filter(it -> FULL_COLLECTORS.contains(it.getName())).findFirst();
    }

    @Override
    public boolean getAsBoolean() {
      return collector.map(GarbageCollectorMXBean::getLastGcInfo).map(this::isFull).orElse(false);
    }

    private boolean isFull(GcInfo last) {
      return last.getMemoryUsageAfterGc().entrySet().stream()
          .filter(pool -> pool.getKey().matches(".*(Old|Tenured).*"))
          .anyMatch(pool -> isFull(pool.getValue()));
    }

    private boolean isFull(MemoryUsage usage) {
      return usage.getMax() > 0 && usage.getUsed() > maxFraction * usage.getMax();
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

  /**
   * Decides when model calls arrive so much faster than they are served that waiting is of no use.
   * A waiting call holds its connection, so its client opens more, which adds to the load. This
   * class is not thread-safe.
   */
  private static final class FloodDetector {
    private static final double DECAY_FACTOR = 0.8;

    private final double minCalls;
    private final long timeoutNanos;

    /** The recent model calls less the other recent requests. */
    private double modelCallLead;

    private long refusingUntilNanos;

    FloodDetector(AdmissionSettings settings, long nowNanos) {
      this.minCalls = settings.minRate();
      this.timeoutNanos = settings.modelQueueTimeout().toNanos();
      this.refusingUntilNanos = nowNanos;
    }

    void recordRequest(boolean isModelCall) {
      modelCallLead += isModelCall ? 1 : -1;
    }

    void decay() {
      modelCallLead *= DECAY_FACTOR;
    }

    boolean servesMostlyModelCalls() {
      return modelCallLead >= 1;
    }

    /** A flood lasts while it causes refusals, even if the queues clear for a moment. */
    boolean isRefusing(long nowNanos) {
      return refusingUntilNanos - nowNanos > 0;
    }

    /**
     * Decides whether to refuse a call whose team already has a long queue. The burst after a pause
     * of the process is no flood, because its calls wait no longer than the pause lasted.
     */
    boolean refuses(long nowNanos, long waitingSinceNanos, boolean hasBacklog) {
      boolean isNearTimeout = nowNanos - waitingSinceNanos > timeoutNanos * 3 / 4;
      boolean isFlood =
          modelCallLead > minCalls && (hasBacklog || isRefusing(nowNanos) || isNearTimeout);
      if (isFlood) {
        refusingUntilNanos = nowNanos + timeoutNanos;
      }
      return isFlood;
    }
  }
}
