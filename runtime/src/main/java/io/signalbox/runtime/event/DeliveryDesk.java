package io.signalbox.runtime.event;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.blob.Blobs;
import io.signalbox.protocol.definition.Definition;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.runtime.catalog.Definitions;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Queue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;

/**
 * Delivers events to runs with limited concurrency. Further deliveries wait in a bounded queue per
 * tenant, and tenants are served round-robin.
 */
final class DeliveryDesk {
  private final ActorContext<Object> context;
  private final Definitions definitions;
  private final Blobs blobs;
  private final EventSettings settings;
  private final ClusterSharding sharding;
  private final Map<String, Queue<Delivery>> lines = new LinkedHashMap<>();
  private int waiting;
  private int underWay;

  /** The result of one delivery attempt. */
  sealed interface Attempt {
    Delivery delivery();
  }

  /** The run has received the event or no longer needs it. */
  record Taken(Delivery delivery) implements Attempt {}

  /** The subscription did not want the event, but the run may wait for it in another one. */
  record Unwanted(Delivery delivery) implements Attempt {}

  /** The attempt failed, but a retry may succeed. */
  record NotTaken(Delivery delivery, String reason) implements Attempt {}

  /** The delivery can never succeed. */
  record Hopeless(Delivery delivery, String reason) implements Attempt {}

  DeliveryDesk(
      ActorContext<Object> context, Definitions definitions, Blobs blobs, EventSettings settings) {
    this.context = context;
    this.definitions = definitions;
    this.blobs = blobs;
    this.settings = settings;
    this.sharding = ClusterSharding.get(context.getSystem());
  }

  /** Queues the deliveries. Those that do not fit in the queue are later retried from the table. */
  void deliver(List<Delivery> deliveries) {
    for (Delivery d : deliveries) {
      String tenant = d.run().tenant();
      // Each tenant can always queue one delivery, however many the others have.
      if (waiting < settings.deliveriesHeld() || !lines.containsKey(tenant)) {
        lines.computeIfAbsent(tenant, _ -> new ArrayDeque<>()).add(d);
        waiting++;
      }
    }
    goOn();
  }

  /** Records that an attempt has finished. */
  void over() {
    underWay--;
    goOn();
  }

  /** Returns whether the queue can hold the result of one poll of the table. */
  boolean roomy() {
    return waiting + settings.deliveries() <= settings.deliveriesHeld();
  }

  private void goOn() {
    while (waiting > 0 && underWay < settings.deliveries()) {
      waiting--;
      underWay++;
      Iterator<Queue<Delivery>> tenants = lines.values().iterator();
      Queue<Delivery> line = tenants.next();
      tenants.remove();
      Delivery next = line.remove();
      if (!line.isEmpty()) {
        lines.put(next.run().tenant(), line); // The tenant moves to the end of the rotation.
      }
      begin(next);
    }
  }

  private void begin(Delivery d) {
    CompletionStage<RunReply> reply =
        d.starts()
            ? definitions.byDigest(d.run().tenant(), d.target()).thenCompose(it -> start(d, it))
            : blobs.checkIn(d.run().tenant(), d.event()).thenCompose(event -> tell(d, event));
    context.pipeToSelf(reply, (answer, failure) -> attempt(d, answer, failure));
  }

  /** Sends the event. A large event has been stored as a blob and travels as a reference. */
  private CompletionStage<RunReply> tell(Delivery d, CloudEvent event) {
    return sharding
        .entityRefFor(RunCommand.KEY, d.run().text())
        .ask(
            replyTo -> new RunCommand.Deliver(d.target(), event, replyTo),
            settings.deliveryPatience());
  }

  private CompletionStage<RunReply> start(Delivery d, Definition definition) {
    return blobs
        .checkIn(d.run().tenant(), d.input().orElseThrow())
        .thenCompose(input -> start(d, definition, input));
  }

  private CompletionStage<RunReply> start(Delivery d, Definition definition, JsonNode input) {
    return sharding
        .entityRefFor(RunCommand.KEY, d.run().text())
        .ask(
            replyTo ->
                new RunCommand.Start(
                    new StartRun(
                        definition.ref(),
                        definition.digest(),
                        input,
                        Map.of("event", d.event().id()),
                        "event:" + d.event().source(),
                        false),
                    replyTo),
            settings.deliveryPatience());
  }

  private static Attempt attempt(Delivery d, RunReply answer, Throwable failure) {
    if (failure != null) {
      Throwable cause =
          failure instanceof CompletionException && failure.getCause() != null
              ? failure.getCause()
              : failure;
      return cause instanceof NoSuchElementException
          ? new Hopeless(d, String.valueOf(cause.getMessage()))
          : new NotTaken(d, cause.toString());
    }
    if (!(answer instanceof RunReply.Refused(Refusal why))) {
      return new Taken(d);
    }
    return switch (why) {
      // For a retry, it is unknown whether the run has already received the event.
      case Refusal.Conflict _ when !d.starts() && !d.again() -> new Unwanted(d);
      // The run no longer exists, or this same event already started it.
      case Refusal.NotFound _, Refusal.Conflict _ -> new Taken(d);
      case Refusal.TooBusy busy -> new NotTaken(d, busy.detail());
      case Refusal.Invalid no -> new Hopeless(d, no.detail());
      case Refusal.NotAllowed no -> new Hopeless(d, no.detail());
    };
  }
}
