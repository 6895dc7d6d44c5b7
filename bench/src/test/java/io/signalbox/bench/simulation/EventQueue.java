package io.signalbox.bench.simulation;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The virtual clock, the network and the only source of chance in a simulation. Everything happens
 * on one thread and in the order of this queue, so a seed repeats exactly.
 */
public final class EventQueue implements InstantSource {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  private static final Duration ASK_TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_EVENTS = 200_000;

  /** A dense history has the faults below this rate twice as often. */
  private static final double RARE = 0.15;

  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private final Set<SimulatedFault> faults = EnumSet.noneOf(SimulatedFault.class);
  private final Map<Object, Long> counts = new HashMap<>();
  private final List<String> story = new ArrayList<>();
  private final boolean tellsStory;
  private final boolean isDense;
  private SplittableRandom random;
  private long millis;
  private long scheduled;
  private int outages;

  private record Event(long millis, long order, Runnable action) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      return millis == other.millis
          ? Long.compare(order, other.order)
          : Long.compare(millis, other.millis);
    }
  }

  EventQueue(long seed, Set<SimulatedFault> faults, boolean tellsStory) {
    this.random = new SplittableRandom(seed);
    this.faults.addAll(faults);
    this.tellsStory = tellsStory;
    this.isDense = DenseHistories.isDense(seed);
  }

  @Override
  public Instant instant() {
    return START.plusMillis(millis);
  }

  @Override
  public long millis() {
    return START.toEpochMilli() + millis;
  }

  /** Restarts the random numbers, so that a step keeps its luck when earlier steps are removed. */
  void reseed(long seed) {
    random = new SplittableRandom(seed);
  }

  /** Returns a random number from 0 up to, but without, the bound. */
  public int nextInt(int bound) {
    return random.nextInt(bound);
  }

  /** Returns whether the fault occurs at this opportunity. */
  public boolean injects(SimulatedFault fault, Object target) {
    double rate = isDense && fault.rate < RARE ? 2 * fault.rate : fault.rate;
    if (!faults.contains(fault) || random.nextDouble() >= rate) {
      return false;
    }
    count(fault);
    if (fault != SimulatedFault.SNAPSHOT_STORED) {
      note(() -> fault + ": " + (target instanceof Record ? nameOf(target) : target));
    }
    return true;
  }

  private static String nameOf(Object message) {
    return message.getClass().getSimpleName();
  }

  void stopFaults() {
    faults.clear();
  }

  /** Counts an input by its class, or a fault by its constant. */
  public void count(Object kind) {
    counts.merge(kind, 1L, Long::sum);
  }

  Map<Object, Long> counts() {
    return counts;
  }

  /** Adds a line to the story, if one is being told. */
  public void note(Supplier<String> line) {
    if (tellsStory) {
      story.add("%4d.%03d s  %s".formatted(millis / 1000, millis % 1000, line.get()));
    }
  }

  List<String> story() {
    return story;
  }

  public void after(Duration delay, Runnable action) {
    if (++scheduled > MAX_EVENTS) {
      throw new IllegalStateException("The gateway does not come to rest.");
    }
    events.add(new Event(millis + Math.max(0, delay.toMillis()), scheduled, action));
  }

  /** Runs the action after a random time of at most this many milliseconds. */
  public void within(int maxMillis, Runnable action) {
    after(Duration.ofMillis(random.nextInt(maxMillis + 1)), action);
  }

  /** Loses every message that is on its way, as the end of all nodes does. */
  void dropMessages() {
    outages++;
  }

  private Runnable unlessDropped(Runnable delivery) {
    int before = outages;
    return () -> {
      if (outages == before) {
        delivery.run();
      }
    };
  }

  /** Sends a message between entities, which may be lost, delayed or repeated. */
  public void send(Object message, Runnable delivery) {
    sendOnce(message, delivery);
    if (injects(SimulatedFault.MESSAGE_REPEATED, message)) {
      within(random.nextBoolean() ? 50 : 20_000, unlessDropped(delivery));
    }
  }

  private void sendOnce(Object message, Runnable delivery) {
    if (!injects(SimulatedFault.MESSAGE_LOST, message)) {
      boolean isDelayed = injects(SimulatedFault.MESSAGE_DELAYED, message);
      within(!isDelayed ? 5 : random.nextInt(4) > 0 ? 3_000 : 90_000, unlessDropped(delivery));
    }
  }

  /**
   * Sends a request, and passes on its reply or, after a timeout, nothing. Both may be lost or
   * delayed, so a request that has timed out may still take effect.
   */
  public <T> void ask(Object request, Consumer<Consumer<T>> handler, Consumer<Optional<T>> caller) {
    boolean[] isAnswered = {false};
    Consumer<Optional<T>> once =
        reply -> {
          if (!isAnswered[0]) {
            isAnswered[0] = true;
            caller.accept(reply);
          }
        };
    after(ASK_TIMEOUT, () -> once.accept(Optional.empty()));
    sendOnce(
        request,
        () -> handler.accept(reply -> sendOnce("a reply", () -> once.accept(Optional.of(reply)))));
  }

  /** Lets this much time pass. */
  void runFor(Duration time) {
    long end = millis + time.toMillis();
    while (!events.isEmpty() && events.peek().millis() <= end) {
      runNext();
    }
    millis = end;
  }

  /** Runs the next event, which must exist. */
  void runNext() {
    Event next = events.remove();
    millis = next.millis();
    next.action().run();
  }
}
