package io.signalbox.bench.partitions;

import io.signalbox.bench.partitions.InjectedFault.Link;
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
record FaultSchedule(List<ScheduledFault> faults) {
  private static final int MIN_DURATION_MILLIS = 1_000;
  private static final int MAX_DURATION_MILLIS = 15_000;
  private static final int MIN_GAP_MILLIS = 2_000;
  private static final int MAX_GAP_MILLIS = 12_000;

  /** One fault with its start and end, measured from the start of the test. */
  record ScheduledFault(InjectedFault createFault, Duration from, Duration until) {}

  /** Kinds of faults. */
  enum FaultKind {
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

  FaultSchedule {
    faults = List.copyOf(faults);
  }

  /**
   * Generates a schedule. Each kind occurs once before any kind repeats, and faults may overlap.
   */
  static FaultSchedule generate(long seed, Duration length, List<FaultKind> kinds) {
    Random random = new Random(seed);
    List<ScheduledFault> faults = new ArrayList<>();
    List<FaultKind> remainingKinds = new ArrayList<>();
    long end = length.toMillis();
    for (long at = MIN_GAP_MILLIS;
        at + MIN_DURATION_MILLIS < end;
        at += between(random, MIN_GAP_MILLIS, MAX_GAP_MILLIS)) {
      if (remainingKinds.isEmpty()) {
        remainingKinds.addAll(kinds);
        Collections.shuffle(remainingKinds, random);
      }
      InjectedFault fault = createFault(remainingKinds.removeLast(), random);
      long until = Math.min(end, at + between(random, MIN_DURATION_MILLIS, MAX_DURATION_MILLIS));
      faults.add(new ScheduledFault(fault, Duration.ofMillis(at), Duration.ofMillis(until)));
    }
    return new FaultSchedule(faults);
  }

  private static InjectedFault createFault(FaultKind kind, Random random) {
    VirtualHost node = pick(VirtualHost.nodes().toList(), random);
    return switch (kind) {
      case SPLIT -> split(node);
      case ISOLATION -> new InjectedFault.Partition(links(node, Stream.of(VirtualHost.values())));
      case ONE_WAY -> oneWay(node, random);
      case NO_DATABASE -> new InjectedFault.Partition(links(node, Stream.of(VirtualHost.DATABASE)));
      case NO_OUTSIDE ->
          new InjectedFault.Partition(links(VirtualHost.OUTSIDE, VirtualHost.nodes()));
      case LOSS ->
          new InjectedFault.PacketLoss(
              links(node, Stream.of(VirtualHost.values())), between(random, 5, 40));
      case KILL -> new InjectedFault.Kill(node);
      case STOP -> new InjectedFault.Stop(node);
      case CLOCK ->
          new InjectedFault.ClockJump(
              node, between(random, 5, 300) * (random.nextBoolean() ? 1 : -1));
      case KILL_DATABASE -> new InjectedFault.KillDatabase();
    };
  }

  /** Returns a fault that partitions this node from the other nodes only. */
  static InjectedFault split(VirtualHost node) {
    return new InjectedFault.Partition(links(node, VirtualHost.nodes()));
  }

  private static List<Link> links(VirtualHost one, Stream<VirtualHost> others) {
    return others
        .filter(other -> other != one)
        .flatMap(other -> Stream.of(new Link(one, other), new Link(other, one)))
        .toList();
  }

  private static InjectedFault oneWay(VirtualHost node, Random random) {
    VirtualHost other =
        pick(
            Stream.of(VirtualHost.values())
                .filter(it -> it != node && it != VirtualHost.CLIENTS)
                .toList(),
            random);
    return new InjectedFault.Partition(
        List.of(random.nextBoolean() ? new Link(node, other) : new Link(other, node)));
  }

  private static VirtualHost pick(List<VirtualHost> hosts, Random random) {
    return hosts.get(random.nextInt(hosts.size()));
  }

  private static int between(Random random, int min, int max) {
    return min + random.nextInt(max - min + 1);
  }
}
