package io.signalbox.runtime.catalog;

import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.runtime.definition.DefinitionReader;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The node's catalog actor. It handles a bounded number of queries and changes at once, and checks
 * every second for changes made by other nodes.
 */
final class CatalogActor {
  private static final Duration LOOK_EVERY = Duration.ofSeconds(1);
  private static final int MOST_AT_ONCE = 256;

  private final ActorContext<Object> context;
  private final Desk desk;
  private int underWay;
  private boolean looking;
  private boolean warmed;

  private enum Own {
    LOOK,
    LOOKED
  }

  private record Answered(ActorRef<CatalogReply> replyTo, CatalogReply reply) {}

  private CatalogActor(ActorContext<Object> context, Desk desk) {
    this.context = context;
    this.desk = desk;
  }

  static Behavior<CatalogCommand> create(Desk desk) {
    return Behaviors.<Object>setup(
            context ->
                Behaviors.withTimers(
                    timers -> {
                      timers.startTimerWithFixedDelay(Own.LOOK, LOOK_EVERY);
                      return new CatalogActor(context, desk).behavior();
                    }))
        .narrow();
  }

  private Behavior<Object> behavior() {
    return Behaviors.receive(Object.class)
        .onMessage(CatalogCommand.class, this::take)
        .onMessage(Answered.class, this::answered)
        .onMessageEquals(Own.LOOK, this::look)
        .onMessageEquals(
            Own.LOOKED,
            () -> {
              looking = false;
              return Behaviors.same();
            })
        .build();
  }

  private Behavior<Object> take(CatalogCommand command) {
    if (underWay >= MOST_AT_ONCE) {
      command.replyTo().tell(busy("The catalog has too many requests in progress. Retry later."));
      return Behaviors.same();
    }
    CompletableFuture<CatalogReply> answer = desk.answer(command).toCompletableFuture();
    if (answer.state() == Future.State.SUCCESS) {
      command.replyTo().tell(answer.resultNow()); // The reply came from memory.
      return Behaviors.same();
    }
    underWay++;
    context.pipeToSelf(
        answer,
        (reply, failure) -> {
          if (failure == null) {
            return new Answered(command.replyTo(), reply);
          }
          context.getLog().warn("The catalog could not answer a request.", failure);
          return new Answered(
              command.replyTo(), busy("The database does not answer. Retry later."));
        });
    return Behaviors.same();
  }

  private Behavior<Object> answered(Answered answered) {
    underWay--;
    answered.replyTo().tell(answered.reply());
    return Behaviors.same();
  }

  private Behavior<Object> look() {
    if (!looking) {
      looking = true;
      warm();
      context.pipeToSelf(
          desk.catalogs().look(),
          (_, failure) -> {
            if (failure != null) {
              context.getLog().warn("The catalog may be out of date: {}", failure.toString());
            }
            return Own.LOOKED;
          });
    }
    return Behaviors.same();
  }

  /** Loads the schema shortly after startup, so that the first deployment does not wait for it. */
  private void warm() {
    if (!warmed) {
      warmed = true;
      desk.database().threads().execute(DefinitionReader::warm);
    }
  }

  private static CatalogReply busy(String why) {
    return new CatalogReply.Refused(new Refusal.TooBusy(why, Duration.ofSeconds(2)));
  }
}
