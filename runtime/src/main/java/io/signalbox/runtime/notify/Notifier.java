package io.signalbox.runtime.notify;

import io.signalbox.protocol.Backoff;
import io.signalbox.protocol.notify.Errand;
import io.signalbox.protocol.notify.Errand.Report;
import io.signalbox.protocol.notify.LinkCommand;
import io.signalbox.runtime.storage.Database;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Sends notifications until they are accepted or become dead letters, and manages the links in
 * them. Every node has a notifier. They share one table, in which each message is leased to one
 * node at a time.
 */
public final class Notifier {
  private static final Duration TRIM_EVERY = Duration.ofMinutes(10);

  private final ActorContext<Object> context;
  private final Database database;
  private final NotifySettings settings;
  private final InstantSource clock;
  private final ActorRef<Errand> courier;
  private final ActorRef<Report> reports;
  private final Links links;
  private final Preparing preparing;

  private final Map<String, Preparing.Ready> underWay = new HashMap<>();
  private boolean looking;

  private record Look() {}

  private record Trim() {}

  private record Found(List<Preparing.Ready> ready) {}

  private record Noted(String what, boolean lookAgain) {}

  private record Answer(ActorRef<LinkCommand.Reply> to, LinkCommand.Reply reply) {}

  private Notifier(
      ActorContext<Object> context,
      Database database,
      NotifySettings settings,
      InstantSource clock,
      ActorRef<Errand> courier) {
    this.context = context;
    this.database = database;
    this.settings = settings;
    this.clock = clock;
    this.courier = courier;
    this.reports = context.messageAdapter(Report.class, it -> it);
    this.links = new Links(settings, new SecureRandom());
    this.preparing = new Preparing(settings, links, reports);
  }

  /** Creates a node's notifier. */
  public static Behavior<LinkCommand> create(
      Database database, NotifySettings settings, InstantSource clock, ActorRef<Errand> courier) {
    return Behaviors.<Object>setup(
            context ->
                Behaviors.withTimers(
                    timers ->
                        new Notifier(context, database, settings, clock, courier).begin(timers)))
        .narrow();
  }

  private Behavior<Object> begin(TimerScheduler<Object> timers) {
    timers.startTimerWithFixedDelay(new Look(), settings.lookInterval());
    timers.startTimerWithFixedDelay(new Trim(), TRIM_EVERY);
    return Behaviors.receiveMessage(
        message -> {
          switch (message) {
            case Look _ -> look();
            case Found it -> found(it.ready());
            case Report it -> reported(it);
            case LinkCommand it -> link(it);
            case Answer it -> it.to().tell(it.reply());
            case Trim _ -> {
              work(
                  c -> {
                    Outbox.trim(c, settings.keep());
                    return false;
                  },
                  "Could not delete old notifications");
            }
            case Noted it -> {
              if (it.lookAgain()) {
                look();
              }
            }
            default ->
                throw new IllegalArgumentException(
                    "The notifier received an unknown message: " + message);
          }
          return Behaviors.same();
        });
  }

  private void look() {
    Instant now = clock.instant();
    // These leases expired without a result, so any node may take the messages again.
    underWay.values().removeIf(it -> it.errand().leaseUntil().isBefore(now));
    int room = settings.atOnce() - underWay.size();
    if (looking || room < 1) {
      return;
    }
    looking = true;
    context.pipeToSelf(
        database.call(c -> preparing.prepare(c, Outbox.take(c, room, settings.lease()), now)),
        (ready, failure) -> {
          if (failure != null) {
            context.getLog().debug("Could not read the due notifications: {}", failure.toString());
          }
          return new Found(failure == null ? ready : List.of());
        });
  }

  private void found(List<Preparing.Ready> ready) {
    looking = false;
    for (Preparing.Ready it : ready) {
      underWay.put(it.due().id(), it);
      courier.tell(it.errand());
    }
  }

  private void reported(Report report) {
    switch (report) {
      case Report.Delivered(String id, var reference) -> {
        Preparing.Ready ready = underWay.remove(id);
        if (ready != null) {
          work(
              c -> {
                Outbox.done(c, ready.due().tenant(), id, reference);
                return true;
              },
              "Could not mark a notification as delivered, so it may be sent again");
        }
      }
      case Report.Failed(String id, String why, boolean forGood) -> {
        Preparing.Ready ready = underWay.remove(id);
        if (ready != null) {
          failed(ready.due(), why, forGood);
        }
      }
    }
  }

  private void failed(Outbox.Due due, String why, boolean forGood) {
    boolean over = forGood || due.attempts() >= settings.attempts();
    context
        .getLog()
        .warn(
            "{} for approval {} through {} (attempt {}): {}",
            over ? "Giving up on the notification" : "Will retry the notification",
            due.approvalId(),
            due.channelName(),
            due.attempts(),
            why);
    Duration pause = pause(due.attempts());
    work(
        c -> {
          if (over) {
            Outbox.bury(c, due, why);
          } else {
            Outbox.later(c, due, why, pause);
          }
          return true;
        },
        "Could not record a failed notification, so it is retried when its lease expires");
  }

  private Duration pause(int attempts) {
    return new Backoff(settings.retryShortest(), settings.retryLongest()).after(attempts);
  }

  private void link(LinkCommand command) {
    Instant now = clock.instant();
    switch (command) {
      case LinkCommand.Open it -> answer(it.replyTo(), c -> links.open(c, it.token(), now));
      case LinkCommand.Use it -> answer(it.replyTo(), c -> links.use(c, it.token(), it.decision()));
    }
  }

  private void answer(ActorRef<LinkCommand.Reply> to, Database.Work<LinkCommand.Reply> work) {
    context.pipeToSelf(
        database.call(work),
        (reply, failure) -> {
          if (failure != null) {
            context.getLog().warn("Could not read an approval link: {}", failure.toString());
          }
          return new Answer(to, failure == null ? reply : new LinkCommand.Reply.Away());
        });
  }

  private void work(Database.Work<Boolean> work, String otherwise) {
    context.pipeToSelf(
        database.call(work),
        (again, failure) -> {
          if (failure != null) {
            context.getLog().warn("{}: {}", otherwise, failure.toString());
          }
          return new Noted(otherwise, failure == null && again);
        });
  }
}
