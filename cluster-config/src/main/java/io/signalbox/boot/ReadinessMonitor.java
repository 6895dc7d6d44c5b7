package io.signalbox.boot;

import io.signalbox.boot.database.DatabasePathRepairer;
import io.signalbox.boot.database.WriteProbe;
import io.signalbox.boot.telemetry.NodeMetrics;
import io.signalbox.http.HealthCheck;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.outage.DatabaseOutage;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.outage.OutageDetector;
import io.signalbox.protocol.outage.OutageSettings;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.concurrent.ClientPolicy;
import io.signalbox.protocol.view.Views;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically checks the dependencies of readiness, so that the latest result is available without
 * waiting.
 */
final class ReadinessMonitor implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ReadinessMonitor.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final Duration INTERVAL_WHILE_DOWN = Duration.ofMillis(100);
  private static final Duration INTERVAL_WHILE_UP = Duration.ofSeconds(1);
  private static final Duration REPORT_INTERVAL = Duration.ofMillis(200);
  private static final HealthCheck VIEWS_WAITING =
      new HealthCheck("views", false, "wait for the database");

  private final ActorSystem<?> system;
  private final WriteProbe probe;
  private final DatabaseOutage outage;
  private final ViewLagMeter viewLag = new ViewLagMeter();
  private final CompletableFuture<List<HealthCheck>> ready = new CompletableFuture<>();
  private final AtomicReference<Optional<Views>> views = new AtomicReference<>(Optional.empty());
  private final AtomicReference<List<HealthCheck>> latest =
      new AtomicReference<>(List.of(new HealthCheck("database", false, "not reached yet")));

  // A probe that waited behind busy virtual threads would look like an outage.
  private final ScheduledExecutorService scheduler =
      Executors.newScheduledThreadPool(
          3, Thread.ofPlatform().daemon().name("health-", 1).factory());

  private volatile Supplier<Set<String>> continuingTenants = Set::of;
  private volatile HealthCheck probed = new HealthCheck("database", false, "not reached yet");
  private volatile HealthCheck viewsChecked = VIEWS_WAITING;
  private volatile Duration maxViewLag = Duration.ZERO;
  private volatile boolean areViewsBehind;
  private long lastHealthyNanos;
  private boolean wasUp;
  private boolean wasClockRight = true;

  ReadinessMonitor(ActorSystem<?> system, WriteProbe probe, DatabasePathRepairer repairer) {
    this.system = system;
    this.probe = probe;
    this.outage = DatabaseOutage.of(system);
    scheduleNext(Duration.ZERO);
    // The probe and the repairs can each block for seconds, and must not delay the report.
    for (Runnable task : List.<Runnable>of(this::report, repairer::repair)) {
      long millis = REPORT_INTERVAL.toMillis();
      var _ = scheduler.scheduleWithFixedDelay(task, millis, millis, TimeUnit.MILLISECONDS);
    }
  }

  List<HealthCheck> latest() {
    return latest.get();
  }

  /** Returns whether the views lag so far that new runs must be slowed down. */
  boolean areViewsBehind() {
    return areViewsBehind;
  }

  /** Completes the first time that all checks pass. */
  CompletionStage<List<HealthCheck>> ready() {
    return ready;
  }

  /** Records that all modules have started and that the views can be queried. */
  void modulesStarted(Views started, Supplier<Set<String>> continuing, Duration maxLag) {
    maxViewLag = maxLag;
    continuingTenants = continuing;
    views.set(Optional.of(started.withPolicy(ClientPolicy.STANDARD.withTimeout(TIMEOUT))));
  }

  @Override
  public void close() {
    scheduler.shutdownNow();
  }

  private void poll() {
    Duration pause = INTERVAL_WHILE_DOWN;
    try {
      pause = runChecks();
    } catch (RuntimeException e) {
      log.warn("Could not check the health of this node.", e);
    }
    scheduleNext(pause);
  }

  private Duration runChecks() {
    probed = checkDatabase();
    // Waiting for the views of a database that is away would only delay the next probe.
    viewsChecked = outage.isAway() ? VIEWS_WAITING : checkViews();
    return report() ? INTERVAL_WHILE_UP : INTERVAL_WHILE_DOWN;
  }

  /** Publishes the latest results, and returns whether the node is healthy. It does not block. */
  private synchronized boolean report() {
    var current = outage.detector().outage().filter(_ -> probed.up());
    HealthCheck database =
        current.map(it -> new HealthCheck("database", false, it.symptom())).orElse(probed);
    HealthCheck lists = database.up() ? viewsChecked : VIEWS_WAITING;
    if (lists.up()) {
      lastHealthyNanos = System.nanoTime();
    }
    List<HealthCheck> checks =
        toleratesOutage()
            ? List.of(database.tolerated(), checkCluster(), lists.tolerated())
            : List.of(database, checkCluster(), lists);
    checks.forEach(check -> NodeMetrics.recordReadiness(check.name(), check.up()));
    latest.set(
        Stream.concat(checks.stream(), Stream.concat(Stream.of(checkClock()), checkSlowdown()))
            .toList());
    boolean up = checks.stream().allMatch(HealthCheck::up);
    if (wasUp && !up) {
      log.warn(
          "Readiness checks of this node fail: {}",
          checks.stream().filter(check -> !check.up()).toList());
    } else if (up && !wasUp) {
      log.info("ready");
      ready.complete(checks);
    }
    wasUp = up;
    return up;
  }

  /** The node uses the database's time, so it serves requests whatever its own clock shows. */
  private HealthCheck checkClock() {
    Duration offset = NodeClock.SOURCE.machineOffset();
    NodeMetrics.recordClockOffset(offset);
    boolean isRight = offset.abs().compareTo(NodeClock.TOLERANCE) <= 0;
    long seconds = Math.round(offset.abs().toMillis() / 1e3);
    String direction = offset.isNegative() ? "behind" : "ahead of";
    String detail =
        isRight
            ? "agrees with the database's clock"
            : "is %d s %s the database's clock".formatted(seconds, direction);
    if (wasClockRight && !isRight) {
      log.warn(
          "The clock of this machine {}. The node uses the database's time. Correct the clock that is wrong.",
          detail);
    } else if (isRight && !wasClockRight) {
      log.info("The clock of this machine {} again.", detail);
    }
    wasClockRight = isRight;
    return new HealthCheck("clock", isRight, detail).tolerated();
  }

  private void noteLag(Duration lag) {
    boolean isBehind = lag.compareTo(maxViewLag) > 0;
    if (isBehind && !areViewsBehind) {
      log.warn("{}", describeSlowdown());
    } else if (areViewsBehind && !isBehind) {
      log.info("The views have caught up, so new runs are no longer slowed down.");
    }
    areViewsBehind = isBehind;
    NodeMetrics.recordSlowdown(isBehind);
  }

  /** Every node sees the same lag, so none leaves its load balancer for it. */
  private Stream<HealthCheck> checkSlowdown() {
    return areViewsBehind
        ? Stream.of(new HealthCheck("admission", false, describeSlowdown()).tolerated())
        : Stream.empty();
  }

  private String describeSlowdown() {
    return "The views are more than %d s behind the journal, so new runs are slowed down. See the alert SignalboxViewsBehind."
        .formatted(maxViewLag.toSeconds());
  }

  /** A load balancer must keep sending the model calls that continue or are meant to wait. */
  private boolean toleratesOutage() {
    OutageSettings settings = outage.settings();
    Duration unhealthy = Duration.ofNanos(System.nanoTime() - lastHealthyNanos);
    return ready.isDone()
        && ((settings.staysReady() && unhealthy.compareTo(settings.maxWait()) < 0)
            || (!continuingTenants.get().isEmpty()
                && unhealthy.compareTo(settings.continueFor()) < 0));
  }

  private void scheduleNext(Duration pause) {
    try {
      var _ = scheduler.schedule(this::poll, pause.toMillis(), TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      log.debug("Health checks have stopped.", e);
    }
  }

  private HealthCheck checkDatabase() {
    OutageDetector detector = outage.detector();
    boolean isUp = probed.up();
    long startedAt = detector.begin(OutageDetector.Path.PROBE);
    try {
      HealthCheck check = probe.check(detector.takeDiskFull());
      // Closing this monitor interrupts the probe, which says nothing about the database.
      isUp = scheduler.isShutdown() ? isUp : check.up();
      return check;
    } finally {
      detector.end(OutageDetector.Path.PROBE, startedAt, isUp);
    }
  }

  private HealthCheck checkCluster() {
    MemberStatus status = Cluster.get(system).selfMember().status();
    return new HealthCheck("cluster", status.equals(MemberStatus.up()), "this node is " + status);
  }

  private HealthCheck checkViews() {
    Optional<Views> started = views.get();
    if (started.isEmpty()) {
      return new HealthCheck("views", false, "starting");
    }
    try {
      Views.Backlog backlog = Blocking.join(started.get().backlog());
      NodeMetrics.recordBacklog(backlog.rows(), backlog.unsettled(), backlog.age());
      noteLag(viewLag.observe(backlog.read(), backlog.written(), System.nanoTime()));
      return new HealthCheck("views", true, backlog.rows() + " rows behind");
    } catch (RefusalException e) {
      return new HealthCheck("views", false, e.refusal().detail());
    } catch (CompletionException e) {
      log.debug("The views do not answer.", e);
      return new HealthCheck("views", false, "do not answer");
    }
  }
}
