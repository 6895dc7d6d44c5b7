package io.signalbox.runtime.quota;

import io.signalbox.protocol.quota.Bill;
import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.quota.QuotaAmounts;
import io.signalbox.protocol.quota.QuotaEventBatch;
import io.signalbox.protocol.quota.QuotaReply;
import io.signalbox.protocol.quota.ShareReport;
import io.signalbox.runtime.quota.QuotaRequestHandler.LeaseDecider;
import io.signalbox.runtime.storage.Sql;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;

/** Nodes and a quota entity that exchange reports only when a test delivers them. */
final class SimulatedLeaseCluster {
  static final int NODES = 3;

  /** One start of a node. */
  record Node(long id, ShareReporter reporter) {}

  /** A report on its way. */
  record Message(ShareReport report, CompletableFuture<QuotaReply> reply) {}

  final List<Node> nodes = new ArrayList<>();
  final List<Message> network = new ArrayList<>();
  final List<Runnable> delayed = new ArrayList<>();
  final List<QuotaEventBatch> journal = new ArrayList<>();
  List<Budget> budgets;
  QuotaState state = QuotaState.EMPTY;
  Instant now = Instant.parse("2026-01-02T03:00:00Z");
  boolean isDatabaseAway;
  Instant outageSince = now;
  int reports;
  private long starts;
  private int bills;

  SimulatedLeaseCluster(Budget... budgets) {
    this.budgets = List.of(budgets);
    while (nodes.size() < NODES) {
      startNode();
    }
  }

  static Budget budget(String json) {
    return Sql.parseJson(
        "{'onLimit': 'fail', %s}".formatted(json).replace('\'', '"'), Budget.class);
  }

  Bill bill(String person, long cost) {
    String key = "call" + ++bills;
    return new Bill("t", key, Map.of(Budget.KEY, person, Budget.RUN, key), cost(cost))
        .withEstimate(cost(cost / 2));
  }

  static QuotaAmounts cost(long micros) {
    return new QuotaAmounts(1, 0, micros, 0);
  }

  void startNode() {
    long id = ++starts;
    nodes.add(
        new Node(
            id,
            new ShareReporter(
                id,
                report -> {
                  reports++;
                  network.add(new Message(report, new CompletableFuture<>()));
                  return network.getLast().reply();
                },
                () ->
                    Optional.of(new NodeShares.Outage(outageSince, NODES))
                        .filter(_ -> isDatabaseAway),
                () -> now)));
  }

  <T> T decide(Function<QuotaDecider, T> request) {
    QuotaDecider decider =
        new QuotaDecider(budgets, new QuotaDecider.Bounds(10_000, Duration.ofDays(1)), state, now);
    T reply = request.apply(decider);
    journal.add(new QuotaEventBatch(now, "", decider.events()));
    state = decider.state();
    return reply;
  }

  void tell(Consumer<QuotaDecider> command) {
    decide(
        it -> {
          command.accept(it);
          return true;
        });
  }

  QuotaReply receive(ShareReport report) {
    return nodes.stream().anyMatch(it -> it.id() == report.node())
        ? decide(it -> new LeaseDecider(it, NODES, _ -> false).decide(report))
        : new QuotaReply.Busy(Duration.ZERO);
  }

  void deliverAll() {
    while (!network.isEmpty()) {
      Message message = network.removeFirst();
      message.reply().complete(receive(message.report()));
    }
  }

  void loseAll() {
    while (!network.isEmpty()) {
      network.removeFirst().reply().completeExceptionally(new TimeoutException());
    }
  }

  void recall(Collection<String> counters) {
    for (Node node : nodes) {
      var _ = node.reporter().flush(it -> it.giveBack(counters));
    }
    deliverAll();
  }

  CompletableFuture<ShareReporter.Result> ask(Node node, Bill bill, boolean recalled) {
    return node.reporter().reserve(ChargedCounter.leased(budgets, bill, now), bill, recalled);
  }

  /** Reserves a call while no message is lost, with at most one recall. */
  ShareReporter.Result reserve(Node node, Bill bill) {
    var result = ask(node, bill, false);
    deliverAll();
    if (result.resultNow().reply() instanceof QuotaReply.Contested it) {
      recall(it.counters());
      result = ask(node, bill, true);
      deliverAll();
    }
    return result.resultNow();
  }

  /** Delivers everything that is late or on its way. */
  void heal() {
    while (!delayed.isEmpty()) {
      delayed.removeFirst().run();
    }
    deliverAll();
  }

  /** Delivers, loses, delays or repeats a report or its reply. */
  void transmit(Message message, SplittableRandom random) {
    int dice = random.nextInt(12);
    if (dice < 2) {
      delayed.add(() -> receive(message.report()));
      message.reply().completeExceptionally(new TimeoutException());
    } else if (dice == 2) {
      message.reply().completeExceptionally(new TimeoutException());
    } else {
      QuotaReply reply = receive(message.report());
      switch (dice) {
        case 3 -> message.reply().completeExceptionally(new TimeoutException());
        case 4 -> delayed.add(() -> message.reply().complete(reply));
        case 5 -> {
          delayed.add(() -> receive(message.report()));
          message.reply().complete(reply);
        }
        default -> message.reply().complete(reply);
      }
    }
  }
}
