package io.signalbox.bench.simulation;

import io.signalbox.bench.promise.Evidence;
import io.signalbox.bench.promise.Evidence.Attempt;
import io.signalbox.bench.promise.Evidence.Reply;
import io.signalbox.bench.promise.Evidence.Status;
import io.signalbox.bench.promise.History;
import io.signalbox.bench.promise.HistorySetup;
import io.signalbox.bench.promise.Order;
import io.signalbox.bench.promise.OutsideWorld;
import io.signalbox.bench.promise.ProgressRule;
import io.signalbox.bench.promise.Step;
import io.signalbox.bench.promise.Violation;
import io.signalbox.runtime.action.ActionTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
    }
    steps.addAll(
        List.of(
            new EndFaults(),
            new Step.Ask(order, NUMBER, false),
            new Step.Ask(order, NUMBER + 1, false)));
    return base.withSteps(steps);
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
