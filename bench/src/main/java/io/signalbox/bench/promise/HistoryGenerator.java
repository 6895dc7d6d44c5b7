package io.signalbox.bench.promise;

import io.signalbox.bench.promise.HistorySetup.DailyLimit;
import io.signalbox.bench.promise.HistorySetup.Entrance;
import io.signalbox.bench.promise.HistorySetup.Recovery;
import io.signalbox.bench.promise.HistorySetup.Review;
import io.signalbox.bench.promise.HistorySetup.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Makes the history of a seed. Each history leaves out about half of the kinds of step, so that the
 * others meet often.
 */
final class HistoryGenerator {
  private static final Step BRIEF_PAUSE = new Step.Pause(1000);

  private final long seed;
  private final SplittableRandom random;
  private final HistorySetup setup;
  private final List<Order> orders = new ArrayList<>();
  private int messages;

  private record Choice(int weight, boolean isAlwaysUsed, Supplier<List<Step>> steps) {}

  HistoryGenerator(long seed) {
    this.seed = seed;
    this.random = new SplittableRandom(seed);
    this.setup =
        new HistorySetup(
            Stream.generate(() -> pick(Entrance.values())).limit(random.nextInt(1, 4)).toList(),
            Stream.generate(this::tool).limit(random.nextInt(1, 4)).toList(),
            pick(new String[] {"queue", "queue", "queue", "queue", "interrupt", "reject"}),
            limit(8, 3, 16));
  }

  History generate() {
    List<Choice> choices = new ArrayList<>();
    for (Choice choice : choices()) {
      if (choice.isAlwaysUsed() || random.nextBoolean()) {
        IntStream.range(0, choice.weight()).forEach(_ -> choices.add(choice));
      }
    }
    List<Step> steps = new ArrayList<>();
    if (random.nextBoolean()) {
      steps.add(random.nextBoolean() ? failModel() : failTool());
    }
    steps.add(ask());
    for (int left = random.nextInt(5, 22); left > 0; left--) {
      steps.addAll(choices.get(random.nextInt(choices.size())).steps().get());
      if (random.nextInt(3) > 0) {
        steps.add(new Step.Pause(1 << random.nextInt(3, 11)));
      }
    }
    return new History(seed, setup, steps);
  }

  private List<Choice> choices() {
    return List.of(
        new Choice(5, true, () -> List.of(ask())),
        new Choice(7, true, () -> List.of(askAgain())),
        new Choice(7, true, () -> List.of(decide())),
        new Choice(3, true, () -> List.of(confirm())),
        optional(4, () -> new Step.Stop(order().caller())),
        new Choice(1, false, this::rewind),
        optional(3, this::revise),
        optional(4, () -> new Step.Withdraw(random.nextInt(8))),
        optional(
            2, () -> new Step.Resolve(random.nextInt(8), pick(Step.Resolve.Resolution.values()))),
        optional(2, () -> new Step.Cancel(order())),
        optional(3, () -> new Step.Retry(order())),
        optional(2, () -> new Step.Fork(order(), random.nextInt(100))),
        optional(2, () -> new Step.Connect(caller())),
        optional(1, () -> new Step.Disconnect(caller())),
        optional(2, this::freeze),
        optional(2, Step.Thaw::new),
        optional(1, () -> new Step.Revoke(caller())),
        new Choice(1, false, this::move),
        new Choice(1, false, this::demote),
        optional(1, () -> new Step.Publish(++messages)),
        new Choice(2, false, this::abandonPayment),
        optional(2, this::rush),
        optional(1, () -> new Step.Erase(order().caller())),
        optional(1, () -> new Step.Peek(caller(), order())),
        optional(4, this::failModel),
        optional(4, this::failTool),
        optional(1, Step.RestartServer::new),
        optional(1, () -> new Step.Idle(pick(new Integer[] {1, 11, 16, 1500}))),
        optional(4, this::race));
  }

  private static Choice optional(int weight, Supplier<Step> step) {
    return new Choice(weight, false, () -> List.of(step.get()));
  }

  private HistorySetup.Tool tool() {
    int kind = random.nextInt(8);
    Transport transport =
        kind == 0 ? Transport.MCP_SERVER : kind <= 2 ? Transport.PERSONAL_HTTP : Transport.HTTP;
    Recovery recovery =
        transport == Transport.MCP_SERVER
            ? pick(new Recovery[] {Recovery.ASK, Recovery.FAIL})
            : pick(Recovery.values());
    return new HistorySetup.Tool(
        recovery,
        review(),
        pick(HistorySetup.Ceiling.values()),
        random.nextInt(5) == 0,
        transport,
        limit(6, 1, 4),
        random.nextInt(3) == 0,
        random.nextInt(3) == 0 ? dailyLimit() : DailyLimit.NONE);
  }

  private Review review() {
    Review review = pick(new Review[] {Review.NEVER, Review.ALWAYS, Review.ABOVE_LIMIT});
    return review == Review.ABOVE_LIMIT && random.nextBoolean() ? Review.BY_LEAD : review;
  }

  private DailyLimit dailyLimit() {
    return pick(
        new DailyLimit[] {DailyLimit.SUM_DENIED, DailyLimit.SUM_REVIEWED, DailyLimit.COUNT_DENIED});
  }

  /** The caller leaves, the team writes something new, and the caller looks for it. */
  private List<Step> move() {
    int caller = caller();
    Step writing = random.nextInt(3) > 0 ? new Step.Publish(++messages) : ask();
    return List.of(new Step.Move(caller), writing, BRIEF_PAUSE, new Step.Peek(caller, order()));
  }

  private List<Step> demote() {
    return List.of(
        new Step.Demote(), ask(), BRIEF_PAUSE, new Step.Peek(HistorySetup.LEAD, order()));
  }

  /** The requester goes at about the time of the payment, so that its outcome often comes late. */
  private List<Step> abandonPayment() {
    Step.Ask ask = ask();
    return List.of(
        random.nextBoolean() ? new Step.FailTool(Step.FailTool.Failure.SLOW) : failTool(),
        ask,
        new Step.Pause(1 << random.nextInt(5, 11)),
        random.nextBoolean() ? new Step.Cancel(ask.order()) : new Step.Stop(ask.order().caller()));
  }

  private Step rush() {
    return new Step.Rush(Stream.generate(this::ask).limit(random.nextInt(2, 4)).toList());
  }

  private OptionalInt limit(int oneIn, int least, int bound) {
    return random.nextInt(oneIn) == 0
        ? OptionalInt.of(random.nextInt(least, bound))
        : OptionalInt.empty();
  }

  private Step.Ask ask() {
    return ask(caller());
  }

  private Step.Ask ask(int caller) {
    int number = orders.size() + 1;
    int count = setup.callers().get(caller) != Entrance.MCP && random.nextInt(3) == 0 ? 2 : 1;
    List<Order.Payment> payments = new ArrayList<>();
    for (String letter : List.of("a", "b").subList(0, count)) {
      payments.add(
          new Order.Payment(number + letter, random.nextInt(setup.tools().size()), amount()));
    }
    orders.add(new Order(number, caller, payments));
    return new Step.Ask(orders.getLast(), ++messages, false);
  }

  private Step.Ask askAgain() {
    Order order = order();
    return new Step.Ask(
        order, ++messages, setup.entrance(order) == Entrance.MCP && random.nextInt(4) == 0);
  }

  /** Regenerates the answer to an order, or edits the message into a new order. */
  private Step revise() {
    Order order = order();
    boolean edits = setup.entrance(order).isChat() && random.nextBoolean();
    return new Step.Ask(edits ? ask(order.caller()).order() : order, ++messages, true);
  }

  /** Only a chat that has an earlier turn, and no open one, can be rewound. */
  private List<Step> rewind() {
    int caller = order().caller();
    return List.of(
        ask(caller),
        BRIEF_PAUSE,
        new Step.Stop(caller),
        BRIEF_PAUSE,
        new Step.Rewind(caller),
        askAgain());
  }

  private Step.Decide decide() {
    int kind = random.nextInt(8);
    return new Step.Decide(random.nextInt(8), kind > 0, kind == 1 ? amount() + 1 : 0);
  }

  private Step.Confirm confirm() {
    return new Step.Confirm(random.nextInt(8), random.nextInt(4) > 0);
  }

  private Step.Freeze freeze() {
    return random.nextBoolean()
        ? new Step.Freeze(Step.Freeze.Scope.TOOL, random.nextInt(setup.tools().size()))
        : new Step.Freeze(Step.Freeze.Scope.CALLER, caller());
  }

  private Step failModel() {
    return new Step.FailModel(pick(Step.FailModel.Failure.values()), random.nextBoolean());
  }

  private Step failTool() {
    return new Step.FailTool(pick(Step.FailTool.Failure.values()));
  }

  private Step race() {
    Step.Request first = random.nextInt(4) == 0 ? confirm() : decide();
    return switch (random.nextInt(7)) {
      case 0, 1 -> new Step.Race(first, new Step.Withdraw(0));
      case 2 -> new Step.Race(first, new Step.Stop(order().caller()));
      case 3 -> new Step.Race(first, new Step.Cancel(order()));
      case 4 -> new Step.Race(first, askAgain());
      case 5 -> new Step.Race(decide(), decide());
      default -> new Step.Race(askAgain(), askAgain());
    };
  }

  /** Prefers the newest order, because it is the most likely to be in progress. */
  private Order order() {
    return random.nextBoolean() ? orders.getLast() : orders.get(random.nextInt(orders.size()));
  }

  private int caller() {
    return random.nextInt(setup.callers().size());
  }

  private int amount() {
    return pick(new Integer[] {20, 60, 100, 150, 300, 700, 1000, 4000});
  }

  private <T> T pick(T[] values) {
    return values[random.nextInt(values.length)];
  }
}
