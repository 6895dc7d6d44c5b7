package io.signalbox.bench.partitions;

import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.BenchmarkUsageException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the command line asks of a test.
 *
 * @param length the time of all rounds together, without an upgrade
 * @param round how long traffic and faults last before they are judged
 * @param callers the number of histories that are played at once
 * @param kills the least number of kills, if the test is to fail below it
 * @param only the kinds of faults that were named, each of which must fire
 * @param history the seed of the only history to play
 */
record PartitionTestPlan(
    long seed,
    Duration length,
    Duration round,
    int nodes,
    int callers,
    Optional<Integer> kills,
    Optional<Set<FaultKind>> only,
    Optional<Long> history) {

  static PartitionTestPlan of(BenchmarkOptions options) {
    int minutes = options.number("minutes", options.quick() ? 3 : 30);
    PartitionTestPlan plan =
        new PartitionTestPlan(
            seed(options, "seed").orElseGet(System::nanoTime),
            Duration.ofSeconds(options.number("seconds", minutes * 60)),
            Duration.ofSeconds(options.number("round", 300)),
            options.number("nodes", 3),
            options.number("callers", options.quick() ? 4 : 6),
            options.text("kills").map(_ -> options.number("kills", 0)),
            options.text("only").map(PartitionTestPlan::kinds),
            seed(options, "history"));
    require(plan.nodes == 1 || plan.nodes == 3, "--nodes takes 1 or 3.");
    require(plan.callers > 0 && plan.round.isPositive(), "--callers and --round take 1 or more.");
    require(
        plan.length.isPositive() || options.text("from").isPresent(),
        "Only a test with --from can have a length of zero.");
    require(
        !options.flag("rollback") || options.text("from").isPresent(),
        "--rollback needs --from with the earlier release.");
    require(!options.flag("discovery") || options.flag("from"), "--discovery needs --from.");
    require(
        !options.flag("pgbouncer") || !(options.flag("from") || options.flag("url")),
        "--pgbouncer excludes --from and --url.");
    require(
        plan.nodes > 1 || !plan.only.orElse(Set.of()).contains(FaultKind.SPLIT),
        "The fault split needs three nodes.");
    return plan;
  }

  static void require(boolean condition, String message) {
    if (!condition) {
      throw new BenchmarkUsageException(message);
    }
  }

  private static Optional<Long> seed(BenchmarkOptions options, String name) {
    try {
      return options.text(name).map(Long::parseLong);
    } catch (NumberFormatException e) {
      throw new BenchmarkUsageException("--" + name + " takes a number.");
    }
  }

  private static Set<FaultKind> kinds(String names) {
    Set<FaultKind> kinds = EnumSet.noneOf(FaultKind.class);
    if (!names.equals("none")) {
      Stream.of(names.split(",", -1)).map(PartitionTestPlan::kind).forEach(kinds::add);
    }
    return kinds;
  }

  private static FaultKind kind(String name) {
    return Stream.of(FaultKind.values())
        .filter(it -> it.text().equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                new BenchmarkUsageException(
                    "There is no fault '%s'. --only takes none, or some of %s."
                        .formatted(
                            name,
                            Stream.of(FaultKind.values())
                                .map(FaultKind::text)
                                .collect(Collectors.joining(",")))));
  }
}
