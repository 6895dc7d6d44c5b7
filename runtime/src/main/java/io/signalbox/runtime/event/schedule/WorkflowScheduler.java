package io.signalbox.runtime.event.schedule;

import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.audit.RefusalQueue;
import io.signalbox.protocol.freeze.CopyFreeze;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.protocol.support.concurrent.BackgroundLoops;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.runtime.storage.Database;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts scheduled workflows. A row's lock and lease let only one node fire it at a time. Firing
 * twice is harmless, because the run id derives from the definition and the time. Firings that were
 * missed while no node was running are collapsed into one.
 */
public record WorkflowScheduler(
    Database database,
    ScheduleSettings settings,
    ClusterSharding sharding,
    RefusalQueue refusals,
    CopyFreeze copy) {
  private static final Logger LOG = LoggerFactory.getLogger(WorkflowScheduler.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** Starts a node's scheduler. Sharding for runs must already be initialized. */
  public void start(BackgroundLoops loops) {
    var due = database.poller().register("schedules", settings.interval(), ScheduleTable.ANY_DUE);
    due.repeat(loops, "Could not read the due schedules", this::poll);
  }

  private void poll() throws SQLException {
    for (ScheduleFiring firing :
        database.callBlocking(it -> ScheduleTable.claimDue(it, settings))) {
      Thread.startVirtualThread(() -> fire(firing));
    }
  }

  /** Starts the run. Without a reply, the lease expires and some node starts the same run again. */
  private void fire(ScheduleFiring firing) {
    String name =
        "%s/%s due at %s"
            .formatted(firing.workflow().namespace(), firing.workflow().name(), firing.due());
    EntityRef<RunCommand> run = sharding.entityRefFor(RunCommand.KEY, firing.run().text());
    // The original may have run beside its frozen copy, and fired whatever was due until the
    // resume.
    Optional<Instant> resumedAt = copy.copy().flatMap(CopyFreeze.Copy::resumedAt);
    StartRun start =
        firing.startCommand().withDoubt(resumedAt.filter(firing.due()::isBefore).isPresent());
    try {
      RunReply reply =
          Blocking.join(run.<RunReply>ask(to -> new RunCommand.Start(start, to), TIMEOUT));
      if (reply instanceof RunReply.Refused(Refusal.TooBusy reason)) {
        LOG.warn("{}: {}", name, reason);
        if (firing.isRepeated()) {
          report(firing);
        }
        return;
      }
      if (reply instanceof RunReply.Refused(Refusal reason)
          && !(reason instanceof Refusal.Conflict)) {
        LOG.error("The scheduled run {} was refused: {}", name, reason);
        report(firing);
      }
      database.callBlocking(
          connection -> {
            ScheduleTable.markFired(connection, firing);
            return true;
          });
    } catch (SQLException | RuntimeException e) {
      LOG.warn("{}: {}", name, e.toString());
    }
  }

  /** No caller sees the refusal, so it becomes a problem. */
  private void report(ScheduleFiring firing) {
    Owner schedule = Owner.of(firing.startCommand().startedBy());
    refusals.addOfSender(firing.tenant(), schedule, RefusalQueue.START_REFUSED);
  }
}
