package io.signalbox.bench.simulation;

import io.signalbox.bench.promise.Evidence;
import io.signalbox.bench.promise.Evidence.Attempt;
import io.signalbox.bench.promise.Evidence.Reply;
import io.signalbox.bench.promise.Evidence.Status;
import io.signalbox.bench.promise.History;
import io.signalbox.bench.promise.HistorySetup;
import io.signalbox.bench.promise.HistorySetup.DailyLimit;
import io.signalbox.bench.promise.Order;
import io.signalbox.bench.promise.OutsideWorld;
import io.signalbox.bench.promise.ProgressRule;
import io.signalbox.bench.promise.Step;
import io.signalbox.bench.promise.Violation;
import io.signalbox.runtime.run.claim.ActionTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Lets a caller place a new order after the faults have ended and all work has settled. Whatever
 * happened before, the order is paid if the rules permit it. The caller asks twice, because the
 * first answer may be the notice of an outcome that it has missed.
 */
final class AftermathTheme implements Theme {

  /** No generated order or message has such a number. */
  private static final int NUMBER = 900;

  /** Ends the faults. {@link Simulation} lets all work settle before each later step. */
  record EndFaults() implements Step.Themed {}

  @Override
  public History vary(History base, SplittableRandom random) {
    Order earlier = base.orders().get(random.nextInt(base.orders().size()));
    int number = NUMBER + random.nextInt(2);
    var payment =
        new Order.Payment(
            number + "a",
            earlier.payments().getFirst().tool(),
            random.nextBoolean() ? 20 : HistorySetup.DAILY_SUM);
    var order = new Order(number, earlier.caller(), List.of(payment));
    List<Step> steps = new ArrayList<>(base.steps());
    if (random.nextBoolean()) {
      // The caller leaves during a slow payment, and so misses its outcome.
      int first =
          steps.indexOf(
              steps.stream().filter(Step.Ask.class::isInstance).findFirst().orElseThrow());
      Order left = base.orders().getFirst();
      steps.addAll(
          first + 1,
          List.of(
              new Step.Decide(0, true, 0),
              new Step.Pause(100),
              random.nextBoolean() ? new Step.Cancel(left) : new Step.Stop(left.caller())));
      steps.add(first, new Step.FailTool(Step.FailTool.Failure.SLOW));
    } else if (random.nextBoolean()) {
      return withAftermath(refusedPayment(base, order, random), order);
    }
    return withAftermath(base.withSteps(steps), order);
  }

  private static History withAftermath(History history, Order order) {
    Stream<Step> aftermath =
        Stream.of(
            new EndFaults(),
            new Step.Ask(order, NUMBER, false),
            new Step.Ask(order, NUMBER + 1, false));
    return history.withSteps(Stream.concat(history.steps().stream(), aftermath).toList());
  }

  /**
   * Returns a history in which the service refuses a payment that would count against the later
   * order, by its identity or in a daily sum. It has no other payment, because one that succeeds
   * would be a reason to hold that order.
   */
  private static History refusedPayment(History base, Order later, SplittableRandom random) {
    HistorySetup setup = base.setup();
    int index = later.payments().getFirst().tool();
    List<DailyLimit> limits =
        List.of(DailyLimit.NONE, DailyLimit.SUM_DENIED, DailyLimit.SUM_REVIEWED);
    DailyLimit limit = limits.get(random.nextInt(limits.size()));
    List<HistorySetup.Tool> tools = new ArrayList<>(setup.tools());
    HistorySetup.Tool tool = tools.get(index);
    tools.set(
        index,
        new HistorySetup.Tool(
            tool.recovery(),
            tool.review(),
            tool.ceiling(),
            false,
            tool.transport(),
            OptionalInt.empty(),
            limit == DailyLimit.NONE || tool.hasIdentity(),
            limit));
    // Orders whose numbers differ by two pay the same invoice.
    int number = later.number() - 2;
    var payment = new Order.Payment(number + "a", index, HistorySetup.DAILY_SUM);
    return new History(
        base.seed(),
        new HistorySetup(setup.callers(), tools, setup.whenBusy(), setup.modelBudget()),
        List.of(
            new Step.Connect(later.caller()),
            new Step.FailTool(Step.FailTool.Failure.REFUSED),
            new Step.Ask(new Order(number, later.caller(), List.of(payment)), 1, false),
            new Step.Pause(1000),
            new Step.Decide(0, true, 0),
            new Step.Pause(1000)));
  }

  @Override
  public boolean owns(Step.Themed step) {
    return step instanceof EndFaults;
  }

  @Override
  public Player open(SimulatedCluster cluster, OutsideWorld world, History history) {
    return new Judge(cluster.queue, cluster.actions);
  }

  private record Judge(EventQueue queue, SimulatedActions actions) implements Player {
    @Override
    public void handle(Step.Themed step, Consumer<Reply> replyTo) {
      // A delayed message or claim can still start work that no row shows yet.
      // A claim whose journal write has failed counts until it expires.
      queue.after(
          Duration.ofMinutes(2)
              .plus(actions.hasUnwrittenClaim() ? ActionTable.CLAIM_LIFETIME : Duration.ZERO),
          () -> replyTo.accept(new Reply(Status.ACCEPTED, "", "")));
    }

    @Override
    public List<Violation> check(Evidence evidence) {
      List<Order> asked =
          evidence.attempts().stream()
              .map(Attempt::request)
              .flatMap(
                  it ->
                      it instanceof Step.Ask ask && ask.message() >= NUMBER
                          ? Stream.of(ask.order())
                          : Stream.empty())
              .toList();
      return asked.size() == 2
          ? ProgressRule.checkAfterFaults(evidence, asked.getFirst())
          : List.of();
    }
  }
}
