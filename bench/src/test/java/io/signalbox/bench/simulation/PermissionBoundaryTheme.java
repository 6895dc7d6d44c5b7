package io.signalbox.bench.simulation;

import io.signalbox.bench.promise.History;
import io.signalbox.bench.promise.HistorySetup;
import io.signalbox.bench.promise.HistorySetup.Ceiling;
import io.signalbox.bench.promise.HistorySetup.DailyLimit;
import io.signalbox.bench.promise.HistorySetup.Entrance;
import io.signalbox.bench.promise.HistorySetup.Review;
import io.signalbox.bench.promise.Order;
import io.signalbox.bench.promise.OutsideWorld;
import io.signalbox.bench.promise.Step;
import io.signalbox.bench.promise.Step.FailTool.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Takes payments to the point at which their permission ends: a budget runs out while an outcome is
 * unknown, or a caller withdraws a call just as it is permitted. Random histories seldom get there.
 * The theme has no steps of its own, so the general rules judge its histories.
 */
final class PermissionBoundaryTheme implements Theme {
  private static final Step PAUSE = new Step.Pause(2000);
  private static final Step.Request APPROVE = new Step.Decide(0, true, 0);
  private static final List<Entrance> ENTRANCES = List.of(Entrance.values());
  private static final List<Entrance> CHATS =
      Stream.of(Entrance.values()).filter(Entrance::isChat).toList();

  @Override
  public History vary(History base, SplittableRandom random) {
    return random.nextBoolean() ? exhaustedBudget(base, random) : lateWithdrawals(base, random);
  }

  /**
   * Asks for one payment more than the budget allows, after one that took effect without a clear
   * answer. Each has its own caller, because an unknown outcome may hold a caller's later writes.
   */
  private static History exhaustedBudget(History base, SplittableRandom random) {
    int budget = random.nextInt(1, 3);
    List<Entrance> callers = new ArrayList<>();
    List<Step> steps = new ArrayList<>();
    steps.add(
        new Step.FailTool(random.nextBoolean() ? Failure.ANSWER_LOST : Failure.ERROR_AFTER_EFFECT));
    for (int caller = 0; caller <= budget; caller++) {
      callers.add(ENTRANCES.get(random.nextInt(ENTRANCES.size())));
      steps.addAll(
          List.of(new Step.Connect(caller), ask(caller + 1, caller), PAUSE, APPROVE, PAUSE));
    }
    return history(base, callers, tool(base, Review.NEVER, false, OptionalInt.of(budget)), steps);
  }

  /** Withdraws each call of a chat at the moment of its approval or confirmation. */
  private static History lateWithdrawals(History base, SplittableRandom random) {
    boolean confirms = random.nextInt(3) == 0;
    Step race = new Step.Race(confirms ? new Step.Confirm(0, true) : APPROVE, new Step.Withdraw(0));
    List<Step> steps = new ArrayList<>(List.of(new Step.Connect(0)));
    int orders = random.nextInt(2, 5);
    for (int number = 1; number <= orders; number++) {
      steps.addAll(List.of(ask(number, 0), PAUSE, race, PAUSE));
    }
    return history(
        base,
        List.of(CHATS.get(random.nextInt(CHATS.size()))),
        tool(base, confirms ? Review.NEVER : Review.ALWAYS, confirms, OptionalInt.empty()),
        steps);
  }

  /** The amounts differ, so that no payment looks like the repetition of another. */
  private static Step ask(int number, int caller) {
    var payment = new Order.Payment(number + "a", 0, 20 * number);
    return new Step.Ask(new Order(number, caller, List.of(payment)), number, false);
  }

  /** Returns the seed's first tool, with no other rules than these. */
  private static HistorySetup.Tool tool(
      History base, Review review, boolean confirms, OptionalInt budget) {
    HistorySetup.Tool tool = base.setup().tools().getFirst();
    return new HistorySetup.Tool(
        tool.recovery(),
        review,
        Ceiling.NONE,
        confirms,
        tool.transport(),
        budget,
        false,
        DailyLimit.NONE);
  }

  private static History history(
      History base, List<Entrance> callers, HistorySetup.Tool tool, List<Step> steps) {
    var setup =
        new HistorySetup(callers, List.of(tool), base.setup().whenBusy(), OptionalInt.empty());
    return new History(base.seed(), setup, steps);
  }

  @Override
  public boolean owns(Step.Themed step) {
    return false;
  }

  @Override
  public Player open(SimulatedCluster cluster, OutsideWorld world, History history) {
    throw new IllegalStateException("This theme has no steps of its own.");
  }
}
