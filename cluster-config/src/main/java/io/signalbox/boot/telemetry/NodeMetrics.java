package io.signalbox.boot.telemetry;

import com.sun.management.UnixOperatingSystemMXBean;
import io.signalbox.protocol.support.platform.BuildInfo;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import kamon.Kamon;
import kamon.metric.Counter;
import kamon.metric.Gauge;
import kamon.metric.MeasurementUnit;
import kamon.metric.Metric;
import kamon.tag.TagSet;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;

/** The metrics of the process, and of the cluster as this node sees it. */
public final class NodeMetrics {
  private static final Metric.Gauge READY =
      Kamon.gauge("signalbox.ready", "Status of each readiness check: 1 if up, 0 if down");
  private static final Gauge CLOCK_OFFSET =
      Kamon.gauge(
              "signalbox.clock.offset",
              "Difference between the clocks of this machine and of the database",
              MeasurementUnit.time().seconds())
          .withoutTags();
  private static final Gauge VIEW_LAG =
      Kamon.gauge("signalbox.views.lag", "Journal rows that the views have not processed yet")
          .withoutTags();

  private static final Gauge VIEW_AGE =
      Kamon.gauge(
              "signalbox.views.age",
              "Age of the first journal row that the views have not processed yet",
              MeasurementUnit.time().seconds())
          .withoutTags();
  private static final Gauge SLOWDOWN =
      Kamon.gauge(
              "signalbox.views.slowdown", "1 while new runs are slowed down because the views lag")
          .withoutTags();
  private static final Gauge UNSETTLED =
      Kamon.gauge(
              "signalbox.runs.unsettled",
              "Runs that wait for a person to resolve an unknown outcome")
          .withoutTags();

  /**
   * Kamon never removes an auto-update, so a process registers them once and points them at its
   * newest gateway.
   */
  private static final AtomicReference<Optional<Cluster>> WATCHED =
      new AtomicReference<>(Optional.empty());

  private NodeMetrics() {}

  /** Registers the gauges. Each value is read whenever metrics are collected. */
  public static void watch(ActorSystem<?> system) {
    if (WATCHED.getAndSet(Optional.of(Cluster.get(system))).isPresent()) {
      return;
    }
    watch(
        Kamon.gauge("signalbox.cluster.members", "Members that are up, as this node sees it"),
        () -> countUpMembers(WATCHED.get().orElseThrow().state()));
    watch(
        Kamon.gauge("signalbox.cluster.unreachable", "Members that this node cannot reach"),
        () -> WATCHED.get().orElseThrow().state().getUnreachable().size());
    Consumer<Gauge> one = gauge -> gauge.update(1);
    var _ =
        Kamon.gauge("signalbox.build.info", "Always 1, with the node's version and commit")
            .withTags(
                TagSet.of("version", BuildInfo.VERSION)
                    .withTag("commit", BuildInfo.COMMIT.orElse("unknown")))
            .autoUpdate(one);
    MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
    watch(
        Kamon.gauge(
            "signalbox.jvm.heap.used", "Heap in use", MeasurementUnit.information().bytes()),
        () -> memory.getHeapMemoryUsage().getUsed());
    watch(
        Kamon.gauge(
            "signalbox.jvm.heap.max", "Maximum heap size", MeasurementUnit.information().bytes()),
        () -> memory.getHeapMemoryUsage().getMax());
    watch(
        Kamon.gauge("signalbox.jvm.threads", "Platform threads"),
        () -> ManagementFactory.getThreadMXBean().getThreadCount());
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
      watch(
          Kamon.gauge("signalbox.files.open", "Open files and connections"),
          unix::getOpenFileDescriptorCount);
      watch(
          Kamon.gauge("signalbox.files.max", "Maximum number of open files and connections"),
          unix::getMaxFileDescriptorCount);
    }
    AtomicLong reported = new AtomicLong();
    Consumer<Counter> pauses =
        counter -> {
          long spent = totalGcMillis();
          var _ = counter.increment(Math.max(0, spent - reported.getAndSet(spent)));
        };
    var unit = MeasurementUnit.time().milliseconds();
    var counter = Kamon.counter("signalbox.jvm.pauses", "Time spent in garbage collection", unit);
    var _ = counter.withoutTags().autoUpdate(pauses);
  }

  /** Records the result of one readiness check. */
  public static void recordReadiness(String check, boolean up) {
    var _ = READY.withTag("check", check).update(up ? 1 : 0);
  }

  /** Records by how much this machine's clock differs from the database's, in either direction. */
  public static void recordClockOffset(Duration offset) {
    var _ = CLOCK_OFFSET.update(offset.abs().toMillis() / 1e3);
  }

  /** Records the cluster-wide backlog that the views report. */
  public static void recordBacklog(long rows, long unsettled, Duration age) {
    var _ = VIEW_AGE.update(age.toMillis() / 1e3);
    var _ = UNSETTLED.update((double) unsettled);
    var _ = VIEW_LAG.update((double) rows);
  }

  /** Records whether new runs are slowed down. */
  public static void recordSlowdown(boolean isActive) {
    var _ = SLOWDOWN.update(isActive ? 1 : 0);
  }

  private static void watch(Metric.Gauge metric, DoubleSupplier value) {
    Consumer<Gauge> update = gauge -> gauge.update(value.getAsDouble());
    var _ = metric.withoutTags().autoUpdate(update);
  }

  private static int countUpMembers(CurrentClusterState state) {
    return state.members().count(it -> it.status().equals(MemberStatus.up()));
  }

  private static long totalGcMillis() {
    List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
    return collectors.stream().mapToLong(GarbageCollectorMXBean::getCollectionTime).sum();
  }
}
