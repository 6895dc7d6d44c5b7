package io.signalbox.bench.partitions;

import io.signalbox.bench.partitions.Fault.Way;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * The faults of a test and their times. The same seed produces the same schedule, and every fault
 * ends by the end of the test.
 */
record Plan(List<Trouble> troubles) {
  private static final int SHORTEST = 1_000;
  private static final int LONGEST = 15_000;
  private static final int SOONEST = 2_000;
  private static final int LATEST = 12_000;

  /** One fault with its start and end, measured from the start of the test. */
  record Trouble(Fault fault, Duration from, Duration until) {}

  /** Kinds of faults. */
  enum Kind {
    /** One node is partitioned from the other nodes but reaches all other hosts. */
    SPLIT,
    /** One node is partitioned from all hosts. */
    ISOLATION,
    /** One direction between two hosts is cut. */
    ONE_WAY,
    /** One node is partitioned from the database. */
    NO_DATABASE,
    /** No node reaches the external service. */
    NO_OUTSIDE,
    /** One node has packet loss on all of its links. */
    LOSS,
    KILL,
    STOP,
    CLOCK,
    KILL_DATABASE
  }

  Plan {
    troubles = List.copyOf(troubles);
  }

  /**
   * Generates a schedule. Each kind occurs once before any kind repeats, and faults may overlap.
   */
  static Plan of(long seed, Duration length, List<Kind> kinds) {
    Random random = new Random(seed);
    List<Trouble> troubles = new ArrayList<>();
    List<Kind> deck = new ArrayList<>();
    long end = length.toMillis();
    for (long at = SOONEST; at + SHORTEST < end; at += between(random, SOONEST, LATEST)) {
      if (deck.isEmpty()) {
        deck.addAll(kinds);
        Collections.shuffle(deck, random);
      }
      Fault fault = fault(deck.removeLast(), random);
      long until = Math.min(end, at + between(random, SHORTEST, LONGEST));
      troubles.add(new Trouble(fault, Duration.ofMillis(at), Duration.ofMillis(until)));
    }
    return new Plan(troubles);
  }

  private static Fault fault(Kind kind, Random random) {
    Place node = any(Place.nodes().toList(), random);
    return switch (kind) {
      case SPLIT -> split(node);
      case ISOLATION -> new Fault.Cut(ways(node, Stream.of(Place.values())));
      case ONE_WAY -> oneWay(node, random);
      case NO_DATABASE -> new Fault.Cut(ways(node, Stream.of(Place.DATABASE)));
      case NO_OUTSIDE -> new Fault.Cut(ways(Place.OUTSIDE, Place.nodes()));
      case LOSS -> new Fault.Loss(ways(node, Stream.of(Place.values())), between(random, 5, 40));
      case KILL -> new Fault.Kill(node);
      case STOP -> new Fault.Stop(node);
      case CLOCK -> new Fault.Jump(node, between(random, 5, 300) * (random.nextBoolean() ? 1 : -1));
      case KILL_DATABASE -> new Fault.KillDatabase();
    };
  }

  /** Returns a fault that partitions this node from the other nodes only. */
  static Fault split(Place node) {
    return new Fault.Cut(ways(node, Place.nodes()));
  }

  private static List<Way> ways(Place one, Stream<Place> others) {
    return others
        .filter(other -> other != one)
        .flatMap(other -> Stream.of(new Way(one, other), new Way(other, one)))
        .toList();
  }

  private static Fault oneWay(Place node, Random random) {
    Place other =
        any(
            Stream.of(Place.values()).filter(it -> it != node && it != Place.CLIENTS).toList(),
            random);
    return new Fault.Cut(
        List.of(random.nextBoolean() ? new Way(node, other) : new Way(other, node)));
  }

  private static Place any(List<Place> places, Random random) {
    return places.get(random.nextInt(places.size()));
  }

  private static int between(Random random, int least, int most) {
    return least + random.nextInt(most - least + 1);
  }
}
