package io.signalbox.bench.simulation;

import com.google.common.base.Throwables;
import io.signalbox.bench.promise.Evidence;
import io.signalbox.bench.promise.History;
import io.signalbox.bench.promise.HistoryPlayer;
import io.signalbox.bench.promise.HistoryResources;
import io.signalbox.bench.promise.HistoryShrinker;
import io.signalbox.bench.promise.OutsideWorld;
import io.signalbox.bench.promise.PromiseChecker;
import io.signalbox.bench.promise.Step;
import io.signalbox.bench.promise.Violation;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One history, and the faults and defaults under which it is played. Playing it again gives the
 * same result.
 */
record Simulation(History history, Set<SimulatedFault> faults, boolean hasSafeDefaults) {
  /** How long the gateway may take to finish its work once the faults have stopped. */
  private static final Duration SETTLE_TIMEOUT = Duration.ofMinutes(5);

  /** A call that may have taken effect is retried for about two hours before a person is asked. */
  private static final Duration LONGEST_BACKOFF = Duration.ofHours(3);

  /** One history in this many is played to its end. */
  private static final int WHOLE_ONE_IN = 12;

  private static final int MIN_STEPS = 3;
  private static final int MAX_SHORT_STEPS = 8;

  /** One seed in this many has the taint analysis, which adds approvals but is slow. */
  private static final int TAINT_ONE_IN = 4;

  /** Histories without a theme get as many seeds as this many themes. */
  private static final int PLAIN_SHARES = 1;

  /**
   * What a simulation found.
   *
   * @param evidence absent if the gateway or the checker threw an exception
   * @param counts how often each input and each fault occurred
   */
  record Result(
      Optional<Evidence> evidence,
      List<Violation> violations,
      Map<Object, Long> counts,
      List<String> story) {}

  /** Creates a simulation without the safe defaults. */
  Simulation(History history, Set<SimulatedFault> faults) {
    this(history, faults, false);
  }

  /**
   * Returns the simulation of a seed. Half of the seeds have the safe defaults. {@code
   * -Dsimulation.theme=CLASS} gives every seed that theme.
   */
  static Simulation of(long seed) {
    return of(
        seed,
        Optional.ofNullable(System.getProperty("simulation.theme")).map(Simulation::findTheme));
  }

  /** Returns a seed's simulation with this theme, whatever share the theme has. */
  static Simulation of(long seed, Theme theme) {
    return of(seed, Optional.of(theme));
  }

  private static Simulation of(long seed, Optional<Theme> theme) {
    Simulation plain = plain(seed);
    var random = new SplittableRandom(seed).split();
    int share = random.nextInt(Theme.ALL.size() + PLAIN_SHARES);
    boolean isSafe = new SplittableRandom(seed).split().split().nextBoolean();
    return theme
        .or(() -> Theme.ALL.stream().skip(share).findFirst())
        .map(it -> new Simulation(it.vary(plain.history, random), plain.faults, isSafe))
        .orElse(new Simulation(plain.history, plain.faults, isSafe));
  }

  private static Theme findTheme(String name) {
    return Theme.ALL.stream()
        .filter(it -> it.getClass().getSimpleName().equals(name))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("Theme.ALL has no theme " + name + "."));
  }

  /**
   * Returns a seed's simulation without a theme. A quarter of the ordinary ones have no faults, and
   * all others half.
   */
  static Simulation plain(long seed) {
    var random = new SplittableRandom(~seed);
    Set<SimulatedFault> faults = EnumSet.noneOf(SimulatedFault.class);
    if (DenseHistories.isDense(seed) || random.nextInt(4) > 0) {
      EnumSet.allOf(SimulatedFault.class).stream()
          .filter(_ -> random.nextBoolean())
          .forEach(faults::add);
    }
    if (DenseHistories.isDense(seed)) {
      return new Simulation(shorten(DenseHistories.of(seed), Integer.MAX_VALUE), faults);
    }
    History whole = History.of(seed);
    return new Simulation(
        random.nextInt(WHOLE_ONE_IN) == 0
            ? whole
            : shorten(whole, random.nextInt(MIN_STEPS, MAX_SHORT_STEPS + 1)),
        faults);
  }

  /**
   * Keeps the first steps, because a short history costs a third of a whole one. A pause follows
   * them, so that the faults also reach the work of the last step.
   */
  private static History shorten(History whole, int steps) {
    return whole.withSteps(
        Stream.concat(whole.steps().stream().limit(steps), Stream.of(new Step.Pause(1000)))
            .toList());
  }

  Result play(boolean tellsStory) {
    var queue = new EventQueue(history.seed(), faults, tellsStory);
    var resources = new HistoryResources("h", history.setup(), "http://127.0.0.1:1");
    var world = new OutsideWorld(resources, () -> queue.millis() * 1000);
    Duration grace =
        faults.contains(SimulatedFault.REQUEST_DELAYED)
            ? SimulatedExecutor.MAX_TRANSIT.plusMillis(10)
            : Duration.ofMillis(10);
    var cluster = new SimulatedCluster(queue, world, hasSafeDefaults);
    queue.count(
        hasSafeDefaults ? "history with the safe defaults" : "history without the safe defaults");
    if (history.seed() % TAINT_ONE_IN != 0) {
      cluster.catalog.ignoreTaint();
    }
    var gateway = new SimulatedGateway(cluster, world, history.seed(), grace);
    var player = new HistoryPlayer(history, world, gateway);
    Evidence evidence;
    try {
      gateway.openThemes(history);
      List<Step> underFaults =
          history.steps().stream()
              .takeWhile(it -> !(it instanceof AftermathTheme.EndFaults))
              .toList();
      player.play(underFaults);
      gateway.stopFaults();
      settle(player, gateway);
      for (Step step : history.steps().subList(underFaults.size(), history.steps().size())) {
        player.play(List.of(step));
        settle(player, gateway);
      }
      evidence = player.collect();
      if (history.steps().stream().anyMatch(RestoreTheme::restores)) {
        // The general rules assume that the journal keeps what it has stored.
        return new Result(
            Optional.of(evidence), gateway.checkThemes(evidence), queue.counts(), queue.story());
      }
      cluster.violations.addAll(PromiseChecker.check(evidence));
      cluster.violations.addAll(WriteOrderRule.check(cluster));
      cluster.requests.checkAnnouncements();
      cluster.violations.addAll(gateway.checkThemes(evidence));
    } catch (RuntimeException | AssertionError | StackOverflowError e) {
      var crash =
          new Violation(
              Violation.Rule.NOTHING_LOST,
              "exception-" + e.getClass().getSimpleName(),
              Throwables.getStackTraceAsString(e));
      return new Result(Optional.empty(), List.of(crash), queue.counts(), queue.story());
    }
    return new Result(Optional.of(evidence), cluster.violations, queue.counts(), queue.story());
  }

  private static void settle(HistoryPlayer player, SimulatedGateway gateway) {
    if (!player.settle(SETTLE_TIMEOUT) && (gateway.sweepApprovals() || gateway.isBackingOff())) {
      player.settle(LONGEST_BACKOFF);
    }
  }

  /** Returns a simulation with as few faults and steps as still cause such a violation. */
  Simulation shrink(Violation violation) {
    Predicate<Simulation> fails =
        it ->
            it.play(false).violations().stream()
                .anyMatch(other -> other.name().equals(violation.name()));
    Simulation best = this;
    for (Simulation previous = null; !best.equals(previous); ) {
      previous = best;
      Set<SimulatedFault> kept = best.withFewerFaults(fails).faults;
      best =
          new Simulation(
              HistoryShrinker.shrink(
                  best.history, it -> fails.test(new Simulation(it, kept, hasSafeDefaults))),
              kept,
              hasSafeDefaults);
    }
    return best;
  }

  private Simulation withFewerFaults(Predicate<Simulation> fails) {
    Simulation best = this;
    for (SimulatedFault fault : faults) {
      Set<SimulatedFault> fewer = EnumSet.copyOf(best.faults);
      fewer.remove(fault);
      var candidate = new Simulation(history, fewer, hasSafeDefaults);
      best = fails.test(candidate) ? candidate : best;
    }
    return best;
  }
}
