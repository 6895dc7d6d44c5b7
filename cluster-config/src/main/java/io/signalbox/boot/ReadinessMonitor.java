package io.signalbox.boot;

import io.signalbox.boot.database.JournalLatency;
import io.signalbox.boot.database.WriteProbe;
import io.signalbox.boot.telemetry.NodeMetrics;
import io.signalbox.http.HealthCheck;
import io.signalbox.protocol.view.ViewQuery;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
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

  private final ActorSystem<?> system;
  private final WriteProbe probe;
  private final CompletableFuture<List<HealthCheck>> ready = new CompletableFuture<>();
  private final AtomicReference<Optional<ActorRef<ViewQuery>>> views =
      new AtomicReference<>(Optional.empty());
  private final AtomicReference<List<HealthCheck>> latest =
      new AtomicReference<>(List.of(new HealthCheck("database", false, "not reached yet")));
  private final ScheduledExecutorService scheduler =
      Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().name("health").factory());

  ReadinessMonitor(ActorSystem<?> system, WriteProbe probe) {
    this.system = system;
    this.probe = probe;
    scheduleNext(Duration.ZERO);
  }

  List<HealthCheck> latest() {
    return latest.get();
  }

  /** Completes the first time that all checks pass. */
  CompletionStage<List<HealthCheck>> ready() {
    return ready;
  }

  /** Records that all modules have started and that the views can be queried. */
  void modulesStarted(ActorRef<ViewQuery> viewsActor) {
    views.set(Optional.of(viewsActor));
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
    HealthCheck database = checkDatabase();
    // Waiting for the views of a database that is away would only delay the report.
    List<HealthCheck> checks =
        List.of(
            database,
            checkCluster(),
            database.up()
                ? checkViews()
                : new HealthCheck("views", false, "wait for the database"));
    checks.forEach(check -> NodeMetrics.recordReadiness(check.name(), check.up()));
    boolean up = checks.stream().allMatch(HealthCheck::up);
    boolean wasUp = latest.getAndSet(checks).stream().allMatch(HealthCheck::up);
    if (wasUp && !up) {
      log.warn(
          "This node is no longer ready: {}",
          checks.stream().filter(check -> !check.up()).toList());
    } else if (up && !wasUp) {
      log.info("ready");
      ready.complete(checks);
    }
    return up ? INTERVAL_WHILE_UP : INTERVAL_WHILE_DOWN;
  }

  private void scheduleNext(Duration pause) {
    try {
      var _ = scheduler.schedule(this::poll, pause.toMillis(), TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      log.debug("Health checks have stopped.", e);
    }
  }

  private HealthCheck checkDatabase() {
    return probe.check(JournalLatency.of(system).takeDiskFull());
  }

  private HealthCheck checkCluster() {
    MemberStatus status = Cluster.get(system).selfMember().status();
    return new HealthCheck("cluster", status.equals(MemberStatus.up()), "this node is " + status);
  }

  private HealthCheck checkViews() {
    Optional<ActorRef<ViewQuery>> viewsActor = views.get();
    if (viewsActor.isEmpty()) {
      return new HealthCheck("views", false, "starting");
    }
    CompletionStage<ViewQuery.Reply> reply =
        AskPattern.ask(viewsActor.get(), ViewQuery.GetLag::new, TIMEOUT, system.scheduler());
    try {
      return switch (reply.toCompletableFuture().join()) {
        case ViewQuery.Reply.Backlog backlog -> {
          NodeMetrics.recordBacklog(backlog.rows(), backlog.unsettled());
          yield new HealthCheck("views", true, backlog.rows() + " rows behind");
        }
        case ViewQuery.Reply.Refused refused ->
            new HealthCheck("views", false, refused.refusal().detail());
        case ViewQuery.Reply.Runs _,
            ViewQuery.Reply.Approvals _,
            ViewQuery.Reply.Events _,
            ViewQuery.Reply.Schedules _,
            ViewQuery.Reply.Namespaces _,
            ViewQuery.Reply.Owners _,
            ViewQuery.Reply.Sessions _,
            ViewQuery.Reply.Searches _,
            ViewQuery.Reply.Summary _,
            ViewQuery.Reply.Diagnosed _,
            ViewQuery.Reply.Changed _,
            ViewQuery.Reply.AffectedRuns _,
            ViewQuery.Reply.Dismissed _,
            ViewQuery.Reply.Spans _ ->
            new HealthCheck("views", false, "returned an unexpected reply");
      };
    } catch (CompletionException e) {
      log.debug("The views do not answer.", e);
      return new HealthCheck("views", false, "do not answer");
    }
  }
}
