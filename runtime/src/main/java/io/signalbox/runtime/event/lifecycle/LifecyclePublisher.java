package io.signalbox.runtime.event.lifecycle;

import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.support.concurrent.BackgroundLoops;
import io.signalbox.protocol.support.concurrent.ExponentialBackoff;
import io.signalbox.protocol.support.net.OutboundClient;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.event.lifecycle.LifecycleEventMapper.TypedEvent;
import io.signalbox.runtime.event.lifecycle.LifecycleSettings.Sink;
import io.signalbox.runtime.event.lifecycle.LifecycleSinkTable.Page;
import io.signalbox.runtime.event.lifecycle.LifecycleSinkTable.Position;
import io.signalbox.runtime.event.lifecycle.LifecycleSinkTable.Row;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.PolledQuery;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the lifecycle events of all runs to one sink, in journal order and at least once. Every
 * node has a publisher for each sink, and a lease ensures that only one serves a sink at a time. A
 * rejected event is retried with backoff. After the last attempt it is logged and stored in {@code
 * lifecycle_dead_letter}, and delivery continues with the next event.
 */
public final class LifecyclePublisher {
  private static final Logger LOG = LoggerFactory.getLogger(LifecyclePublisher.class);

  /**
   * The event that the sink has not accepted.
   *
   * @param skip the number of events in its row that need not be sent again
   */
  private record Retry(String event, int attempts, int skip) {
    static final Retry NONE = new Retry("", 0, 0);
  }

  private final Database database;
  private final ContentKeyStore keys;
  private final LifecycleSettings settings;
  private final Sink sink;
  private final OutboundClient client = new OutboundClient(HttpClient.newBuilder());
  private final String holder = UUID.randomUUID().toString();
  private Retry retry = Retry.NONE;
  private boolean hasLease;

  private LifecyclePublisher(
      Database database, ContentKeyStore keys, LifecycleSettings settings, Sink sink) {
    this.database = database;
    this.keys = keys;
    this.settings = settings;
    this.sink = sink;
  }

  /** Starts a node's publishers. */
  public static void start(ActorSystem<?> system, Database database, LifecycleSettings settings) {
    ContentKeyStore keys = ContentKeyStore.of(system.classicSystem());
    BackgroundLoops loops = new BackgroundLoops(system);
    for (Sink sink : settings.sinks()) {
      LifecyclePublisher publisher = new LifecyclePublisher(database, keys, settings, sink);
      var _ = system.getWhenTerminated().thenRun(publisher.client::close);
      String onFailure = "Delivery to " + sink + " failed and will be retried";
      String sql = LifecycleSinkTable.anyUnsent(sink.name());
      PolledQuery unsent = database.poller().register("sink", settings.interval(), sql);
      // The holder goes on after an election, because no other node could until the lease ends.
      BooleanSupplier isDue = () -> publisher.hasLease ? unsent.mayHaveRows() : unsent.isDue();
      loops.repeat(
          Duration.ZERO, sink.longest(), onFailure, unsent.when(isDue, publisher::deliver));
    }
  }

  /**
   * Sends the events that the sink has not received, up to the first that it does not accept, and
   * returns the pause before the next round.
   */
  private Duration deliver() throws SQLException, InterruptedException {
    // After a failure or a lost lease, progress within the row is unknown, so the row is repeated.
    Retry previous = retry;
    retry = Retry.NONE;
    Duration withoutLease = settings.lease().dividedBy(2);
    hasLease =
        database.callBlocking(
            it -> LifecycleSinkTable.acquireLease(it, sink.name(), holder, settings.lease()));
    if (!hasLease) {
      return withoutLease;
    }
    Page next =
        database.callBlocking(
            it -> LifecycleSinkTable.readNext(it, keys, sink.name(), settings.batch()));
    int skip = previous.skip();
    for (Row row : next.rows()) {
      List<TypedEvent> events =
          row.batches().stream()
              .flatMap(it -> LifecycleEventMapper.of(settings.source(), it).stream())
              .filter(it -> sink.accepts(it.type()))
              .toList();
      for (int i = skip; i < events.size(); i++) {
        CloudEvent event = events.get(i).event();
        Optional<Failure> refusal = send(event);
        if (refusal.isPresent()) {
          int attempts = previous.event().equals(event.id()) ? previous.attempts() + 1 : 1;
          return onRefused(event, refusal.get(), new Retry(event.id(), attempts, i));
        }
      }
      skip = 0;
      if (!saveProgress(row.position())) {
        return withoutLease;
      }
    }
    if (next.lastPosition().isPresent() && !saveProgress(next.lastPosition().get())) {
      return withoutLease;
    }
    return next.full() ? Duration.ZERO : settings.interval();
  }

  /** An event that was refused for a passing reason is always sent a second time. */
  private Duration onRefused(CloudEvent event, Failure refusal, Retry next) throws SQLException {
    if (!refusal.permanent() && next.attempts() < Math.max(2, sink.attempts())) {
      LOG.warn(
          "{} did not accept event {} (attempt {}): {}",
          sink,
          event.id(),
          next.attempts(),
          refusal.reason());
      retry = next;
      return new ExponentialBackoff(sink.shortest(), sink.longest()).after(next.attempts());
    }
    database.callBlocking(
        it -> LifecycleSinkTable.insertDeadLetter(it, sink.name(), event, refusal.reason()));
    LOG.error("{} will never receive event {}: {}", sink, event.id(), refusal.reason());
    retry = new Retry("", 0, next.skip() + 1);
    return Duration.ZERO;
  }

  private boolean saveProgress(Position place) throws SQLException {
    return database.callBlocking(
        it -> LifecycleSinkTable.saveProgress(it, sink.name(), holder, place, settings.lease()));
  }

  /**
   * The reason why an event was not accepted. If {@code permanent} is true, a retry would not help.
   */
  private record Failure(String reason, boolean permanent) {}

  /**
   * Sends an event with the CloudEvents HTTP binding, and returns nothing if the sink accepted it.
   */
  private Optional<Failure> send(CloudEvent event) throws InterruptedException {
    try {
      HttpResponse<Void> response =
          client.send(request(event), HttpResponse.BodyHandlers.discarding());
      int status = response.statusCode();
      boolean retryable = status >= 500 || status == 408 || status == 425 || status == 429;
      return status >= 200 && status < 300
          ? Optional.empty()
          : Optional.of(new Failure("the sink answered " + status, !retryable));
    } catch (IOException e) {
      return Optional.of(new Failure("the sink does not answer: " + e.getMessage(), false));
    }
  }

  private HttpRequest request(CloudEvent event) {
    HttpRequest.Builder request = HttpRequest.newBuilder(sink.endpoint()).timeout(sink.timeout());
    sink.headers().forEach(request::setHeader);
    if (!sink.binary()) {
      return request
          .setHeader("Content-Type", "application/cloudevents+json")
          .POST(HttpRequest.BodyPublishers.ofString(event.toJson().toString()))
          .build();
    }
    request
        .setHeader("Content-Type", "application/json")
        .setHeader("ce-specversion", "1.0")
        .setHeader("ce-id", event.id())
        .setHeader("ce-source", event.source())
        .setHeader("ce-type", event.type())
        .setHeader("ce-time", event.time().toString());
    event.subject().ifPresent(subject -> request.setHeader("ce-subject", subject));
    return request.POST(HttpRequest.BodyPublishers.ofString(event.data().toString())).build();
  }
}
