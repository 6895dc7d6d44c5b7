package io.signalbox.runtime.schedule;

import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.runtime.storage.Database;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;

/**
 * Starts scheduled workflows. Every node has a scheduler, and a row's lock and lease let only one
 * fire it at a time. Firing twice is harmless, because the run id derives from the definition and
 * the time. Firings that were missed while no node was running are collapsed into one.
 */
public final class WorkflowScheduler {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** The messages that the scheduler sends to itself. */
  public sealed interface Command {}

  private record Poll() implements Command {}

  private record Due(List<ScheduleFiring> firings) implements Command {}

  private record RunStarted(ScheduleFiring firing) implements Command {}

  private record FiringRecorded() implements Command {}

  private record Failed(String what, String why) implements Command {}

  private final ActorContext<Command> context;
  private final Database database;
  private final ScheduleSettings settings;
  private final ClusterSharding sharding;
  private boolean polling;

  private WorkflowScheduler(
      ActorContext<Command> context, Database database, ScheduleSettings settings) {
    this.context = context;
    this.database = database;
    this.settings = settings;
    this.sharding = ClusterSharding.get(context.getSystem());
  }

  /** Creates a node's scheduler. Sharding for runs must already be initialized. */
  public static Behavior<Command> create(Database database, ScheduleSettings settings) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  timers.startTimerWithFixedDelay(new Poll(), settings.interval());
                  WorkflowScheduler scheduler = new WorkflowScheduler(context, database, settings);
                  return Behaviors.receive(Command.class)
                      .onAnyMessage(scheduler::onCommand)
                      .build();
                }));
  }

  private Behavior<Command> onCommand(Command command) {
    switch (command) {
      case Poll _ -> poll();
      case Due due -> {
        polling = false;
        due.firings().forEach(this::fire);
      }
      case RunStarted started -> recordFiring(started.firing());
      case FiringRecorded _ -> {}
      case Failed failed -> {
        polling = false;
        context.getLog().warn("{}: {}", failed.what(), failed.why());
      }
    }
    return Behaviors.same();
  }

  private void poll() {
    if (polling) {
      return;
    }
    polling = true;
    context.pipeToSelf(
        database.call(connection -> ScheduleTable.claimDue(connection, settings)),
        (due, failure) ->
            failure == null
                ? new Due(due)
                : new Failed("Could not read the due schedules", failure.toString()));
  }

  /** Starts the run. Without a reply, the lease expires and some node starts the same run again. */
  private void fire(ScheduleFiring firing) {
    context.pipeToSelf(
        sharding
            .entityRefFor(RunCommand.KEY, firing.run().text())
            .<RunReply>ask(to -> new RunCommand.Start(firing.startCommand(), to), TIMEOUT),
        (reply, failure) -> {
          if (failure != null) {
            return new Failed(describe(firing), failure.toString());
          }
          return reply instanceof RunReply.Refused(Refusal reason)
                  && !(reason instanceof Refusal.Conflict)
              ? onRefused(firing, reason)
              : new RunStarted(firing);
        });
  }

  private Command onRefused(ScheduleFiring firing, Refusal reason) {
    if (reason instanceof Refusal.TooBusy) {
      return new Failed(describe(firing), reason.toString());
    }
    context.getLog().error("The scheduled run {} was refused: {}", describe(firing), reason);
    return new RunStarted(firing);
  }

  private static String describe(ScheduleFiring firing) {
    return "%s/%s due at %s"
        .formatted(firing.workflow().namespace(), firing.workflow().name(), firing.due());
  }

  private void recordFiring(ScheduleFiring firing) {
    context.pipeToSelf(
        database.call(
            connection -> {
              ScheduleTable.markFired(connection, firing);
              return true;
            }),
        (_, failure) ->
            failure == null
                ? new FiringRecorded()
                : new Failed(describe(firing), failure.toString()));
  }
}
