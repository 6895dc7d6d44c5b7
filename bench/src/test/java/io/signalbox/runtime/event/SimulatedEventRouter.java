package io.signalbox.runtime.event;

import io.signalbox.bench.simulation.EventQueue;
import io.signalbox.bench.simulation.SimulatedCluster;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.ListenEventApplier;
import io.signalbox.engine.run.state.RunEffect;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.definition.EventFilter;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.event.EventBacklog;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.runtime.event.EventDelivery.Lane;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Stands in for {@link EventRouter} and its tables, without their limits of time and count. The
 * runs' subscriptions, backlogs and answers, the matching and the meaning of each answer are the
 * real ones.
 */
public final class SimulatedEventRouter {
  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

  private final SimulatedCluster cluster;
  private final List<Published> inbox = new ArrayList<>();
  private final Map<Lane, Listener> listeners = new LinkedHashMap<>();
  private final List<CloudEvent> deadLetters = new ArrayList<>();
  private final Set<RunId> attempting = new HashSet<>();

  private record Published(CloudEvent event, Instant at) {}

  /** One subscription with its deliveries, which are named by their places in the inbox. */
  private static final class Listener {
    final TreeSet<Integer> pending = new TreeSet<>();
    final Map<Integer, Instant> takenAt = new HashMap<>();
    List<EventFilter> filters = List.of();
  }

  public SimulatedEventRouter(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  public List<CloudEvent> deadLetters() {
    return deadLetters;
  }

  public boolean isIdle() {
    return listeners.values().stream().allMatch(it -> it.pending.isEmpty());
  }

  public void publish(CloudEvent event) {
    inbox.add(new Published(event, cluster.queue.instant()));
    listeners.forEach(
        (lane, listener) -> {
          if (BacklogFinder.matches(listener.filters, event.toJson())) {
            listener.pending.add(inbox.size() - 1);
            attemptSoon(lane.run());
          }
        });
  }

  public void subscribe(RunId run, RunEffect.Subscribe effect) {
    Lane lane = new Lane(run, effect.subscription());
    Listener listener = listeners.computeIfAbsent(lane, _ -> new Listener());
    listener.filters = effect.filters();
    IntStream.range(0, inbox.size())
        .filter(it -> !listener.takenAt.containsKey(it) && isInBacklog(run, effect.backlog(), it))
        .forEach(listener.pending::add);
    attemptSoon(run);
  }

  public void unsubscribe(RunId run, String subscription) {
    Listener listener = listeners.get(new Lane(run, subscription));
    if (listener != null) {
      listener.filters = List.of();
      while (listener.pending.size() > 1) {
        listener.pending.removeLast();
      }
    }
  }

  private boolean isInBacklog(RunId run, EventBacklog backlog, int place) {
    Published published = inbox.get(place);
    boolean wasTaken =
        listeners.entrySet().stream()
            .filter(it -> it.getKey().run().equals(run))
            .anyMatch(
                it ->
                    it.getValue()
                        .takenAt
                        .getOrDefault(place, Instant.MAX)
                        .isBefore(backlog.listeningSince()));
    return !published.at.isBefore(backlog.since())
        && BacklogFinder.matches(backlog.filters(), published.event.toJson())
        && (!wasTaken || backlog.returned().contains(ListenEventApplier.eventKey(published.event)));
  }

  /** The subscriptions of one event batch take effect together. */
  private void attemptSoon(RunId run) {
    cluster.queue.after(Duration.ZERO, () -> attempt(run));
  }

  /** Attempts the run's earliest event, whichever task it is for. */
  private void attempt(RunId run) {
    listeners.entrySet().stream()
        .filter(it -> it.getKey().run().equals(run) && !it.getValue().pending.isEmpty())
        .min(Comparator.comparing(it -> it.getValue().pending.first()))
        .filter(_ -> attempting.add(run))
        .ifPresent(it -> attempt(it.getKey(), it.getValue()));
  }

  private void attempt(Lane lane, Listener listener) {
    int place = listener.pending.first();
    var delivery =
        new EventDelivery(lane.run(), lane.target(), inbox.get(place).event, Optional.empty());
    var input = new RunInput.Delivered(lane.target(), delivery.event());
    EventQueue queue = cluster.queue;
    queue.<RunReply>ask(
        input,
        to -> cluster.run(lane.run().id()).ask(input, to),
        reply -> {
          boolean isSettled =
              reply.isPresent()
                  && settle(listener, place, DeliveryAttempt.answered(delivery, reply.get()));
          if (isSettled) {
            listener.pending.remove(place);
          }
          queue.after(
              isSettled ? Duration.ZERO : RETRY_DELAY,
              () -> {
                attempting.remove(lane.run());
                attempt(lane.run());
              });
        });
  }

  private boolean settle(Listener listener, int place, DeliveryAttempt attempt) {
    switch (attempt) {
      case DeliveryAttempt.Taken _ -> listener.takenAt.put(place, cluster.queue.instant());
      case DeliveryAttempt.PermanentFailure it -> deadLetters.add(it.delivery().event());
      case DeliveryAttempt.Unwanted _ -> {}
      case DeliveryAttempt.Deferred _,
          DeliveryAttempt.Postponed _,
          DeliveryAttempt.RetryableFailure _ -> {
        return false;
      }
    }
    return true;
  }
}
