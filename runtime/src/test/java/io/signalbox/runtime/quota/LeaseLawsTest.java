package io.signalbox.runtime.quota;

import static io.signalbox.runtime.quota.SimulatedLeaseCluster.budget;
import static io.signalbox.runtime.quota.SimulatedLeaseCluster.cost;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.signalbox.protocol.quota.Bill;
import io.signalbox.protocol.quota.QuotaAmounts;
import io.signalbox.protocol.quota.QuotaCapacity;
import io.signalbox.protocol.quota.QuotaCommand.End;
import io.signalbox.protocol.quota.QuotaEventBatch;
import io.signalbox.protocol.quota.QuotaReply;
import io.signalbox.runtime.quota.QuotaRequestHandler.LeaseDecider;
import io.signalbox.runtime.quota.SimulatedLeaseCluster.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Plays seeded histories of three nodes that crash and whose messages are lost, late or repeated.
 * An independent list of all calls shows that no limit is passed, that the counters end up exact,
 * and that the last millionth of a dollar can be spent.
 */
class LeaseLawsTest {
  private static final long SEED = Long.getLong("proof.seed", 20261228L);
  private static final List<String> PEOPLE = List.of("user:ada", "user:bob");

  @Test
  void limitsHoldThroughCrashesAndLostMessages() {
    play(60);
  }

  @Test
  @Tag("long")
  void limitsHoldInManyHistories() {
    play(Integer.getInteger("proof.cases", 1000));
  }

  private static void play(int cases) {
    Multiset<String> seen = HashMultiset.create();
    for (int i = 0; i < cases; i++) {
      try {
        new History(SEED + i, seen).play();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("The history of seed " + (SEED + i) + " failed.", e);
      }
    }
    assertThat(List.of("local", "Granted", "Refused", "Contested", "Busy", "lost"))
        .allSatisfy(it -> assertThat(seen.count(it)).as(it).isGreaterThan(cases / 2));
  }

  /** A call that was sent. It counts its maximum until it ends. */
  private static final class Call {
    final Node node;
    final Bill bill;
    final Optional<NodeShares.Hold> hold;
    final Instant at;
    final List<String> counters;
    QuotaAmounts counted;

    Call(Node node, Bill bill, Optional<NodeShares.Hold> hold, Instant at, List<String> counters) {
      this.node = node;
      this.bill = bill;
      this.hold = hold;
      this.at = at;
      this.counters = counters;
      this.counted = bill.most();
    }
  }

  private static final class History {
    private final SplittableRandom random;
    private final Multiset<String> seen;
    private final SimulatedLeaseCluster cluster = new SimulatedLeaseCluster();
    private final List<Call> calls = new ArrayList<>();
    private final List<Call> open = new ArrayList<>();
    private final List<CompletableFuture<?>> checks = new ArrayList<>();
    private final Map<Long, QuotaAmounts> log = new HashMap<>();
    private final int burst;
    private final int concurrency;
    private long total;

    History(long seed, Multiset<String> seen) {
      this.random = new SplittableRandom(seed);
      this.seen = seen;
      this.burst = 1 + random.nextInt(60);
      this.concurrency = 1 + random.nextInt(30);
      changeBudgets();
    }

    private void changeBudgets() {
      total = random.nextInt(4000);
      cluster.budgets =
          List.of(
              budget("'name': 'total', 'scope': {}, 'costMicros': " + total),
              budget(
                  "'name': 'each', 'scope': {'key': 'user:*'}, 'period': 'PT20S', 'costMicros': 900, 'allowances': {'user:bob': 300}"),
              budget(
                  "'name': 'pace', 'scope': {}, 'concurrency': %d, 'rate': {'calls': 1, 'per': 'PT1S', 'burst': %d}"
                      .formatted(concurrency, burst)));
    }

    void play() {
      for (int i = 0; i < 500; i++) {
        long bound = Math.max(total, exposure());
        step();
        assertThat(exposure()).isLessThanOrEqualTo(bound);
      }
      cluster.heal();
      checks.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
      List.copyOf(open).forEach(this::end);
      settleLost();
      cluster.now = cluster.now.plusSeconds(3600);

      long left = total - calls.stream().mapToLong(it -> it.counted.costMicros()).sum();
      Node node = pick(cluster.nodes);
      assertThat(cluster.reserve(node, cluster.bill("service:x", Math.max(0, left) + 1)).reply())
          .isInstanceOf(QuotaReply.Refused.class);
      if (left >= 0) {
        node.reporter()
            .settle(
                cluster.reserve(node, cluster.bill("service:x", left)).hold().orElseThrow(),
                QuotaAmounts.NONE);
      }
      cluster.recall(cluster.state.counters().keySet());
      cluster
          .state
          .counters()
          .forEach(
              (id, counter) -> {
                assertThat(counter.committed()).as(id).isEqualTo(counted(id));
                assertThat(cluster.state.leases().held(id)).isEqualTo(QuotaCapacity.NONE);
              });
      QuotaState recovered = QuotaState.EMPTY;
      for (QuotaEventBatch row : cluster.journal) {
        recovered = recovered.apply(row);
      }
      assertThat(recovered).isEqualTo(cluster.state);
    }

    /** Returns the total if every node spent all that it holds. */
    private long exposure() {
      String id = new QuotaCounterId("total", "", "").text();
      return cluster
          .state
          .counter(id)
          .committed()
          .plus(cluster.state.leases().held(id).amounts())
          .costMicros();
    }

    private void step() {
      int dice = random.nextInt(200);
      Node node = pick(cluster.nodes);
      if (dice < 50) {
        callFromShare(node);
      } else if (dice < 56) {
        callInRun(node);
      } else if (dice < 95) {
        take(open).ifPresent(this::end);
      } else if (dice < 150) {
        take(cluster.network).ifPresent(it -> cluster.transmit(it, random));
      } else if (dice < 165) {
        take(cluster.delayed).ifPresent(Runnable::run);
      } else if (dice < 175) {
        List<String> recalled =
            cluster.state.counters().keySet().stream()
                .sorted()
                .filter(_ -> random.nextInt(4) == 0)
                .toList();
        if (random.nextBoolean()) {
          node.reporter().want(ChargedCounter.foreseeable(cluster.budgets, cluster.now));
        }
        var _ = node.reporter().flush(it -> it.giveBack(recalled));
      } else if (dice < 192) {
        cluster.now = cluster.now.plusMillis(random.nextInt(2000));
      } else if (dice < 197) {
        settleLost();
      } else if (dice < 199) {
        crash(node);
      } else {
        cluster.heal(); // A call that was promised under the old limit may still be made.
        changeBudgets();
      }
    }

    private void callFromShare(Node node) {
      Bill bill = cluster.bill(pick(PEOPLE), random.nextInt(100));
      var result = cluster.ask(node, bill, random.nextBoolean());
      seen.add(result.isDone() ? "local" : "asked");
      checks.add(
          result.thenAccept(
              it -> {
                seen.add(it.reply().getClass().getSimpleName());
                if (it.hold().isPresent() && cluster.nodes.contains(node)) {
                  send(
                      new Call(
                          node,
                          bill,
                          it.hold(),
                          cluster.now,
                          List.copyOf(it.hold().get().shares().keySet())));
                }
              }));
    }

    private void callInRun(Node node) {
      Bill bill = cluster.bill(pick(PEOPLE), random.nextInt(400));
      if (cluster.decide(it -> it.reserve(bill, Instant.MAX, false, Optional.of(node.id())))
          instanceof QuotaReply.Granted) {
        send(
            new Call(
                node,
                bill,
                Optional.empty(),
                cluster.now,
                ChargedCounter.of(cluster.budgets, bill, cluster.now).stream()
                    .map(it -> it.id().text())
                    .toList()));
      }
    }

    private void send(Call call) {
      calls.add(call);
      open.add(call);
      assertThat(open.size()).isLessThanOrEqualTo(concurrency);
      assertThat(call.counters).hasSize(3);
      for (String id : call.counters) {
        assertThat(counted(id).costMicros())
            .as(id)
            .isLessThanOrEqualTo(id.contains("bob") ? 300 : id.contains("ada") ? 900 : total);
      }
      long largestBurst =
          IntStream.range(0, calls.size())
              .mapToLong(
                  i -> calls.size() - i - Duration.between(calls.get(i).at, call.at).toSeconds())
              .max()
              .orElseThrow();
      assertThat(largestBurst).isLessThanOrEqualTo(burst);
    }

    private QuotaAmounts counted(String counter) {
      return calls.stream()
          .filter(it -> it.counters.contains(counter))
          .map(it -> it.counted)
          .reduce(QuotaAmounts.NONE, QuotaAmounts::plus);
    }

    private void end(Call call) {
      boolean failed = random.nextInt(6) == 0;
      log(call, failed ? QuotaAmounts.NONE : cost(random.nextLong(call.counted.costMicros() + 1)));
      call.hold.ifPresentOrElse(
          it -> call.node.reporter().settle(it, call.counted),
          () ->
              cluster.tell(
                  it ->
                      it.settle(
                          call.bill.key(),
                          failed ? End.FAILED : End.DONE,
                          Optional.of(call.counted))));
    }

    private void log(Call call, QuotaAmounts amounts) {
      open.remove(call);
      call.counted = amounts;
      call.hold.ifPresent(
          it ->
              it.shares().values().forEach(share -> log.merge(share, amounts, QuotaAmounts::plus)));
    }

    private void crash(Node node) {
      cluster.nodes.remove(node);
      cluster.startNode();
      for (Call call : open.stream().filter(it -> it.node.equals(node)).toList()) {
        seen.add("lost");
        log(call, call.bill.estimate().orElseThrow());
      }
    }

    private void settleLost() {
      Set<Long> living = cluster.nodes.stream().map(Node::id).collect(Collectors.toSet());
      Map<Long, QuotaAmounts> totals =
          cluster
              .state
              .leases()
              .all()
              .filter(it -> !living.contains(it.node()))
              .map(it -> it.share().id())
              .collect(Collectors.toMap(it -> it, it -> log.getOrDefault(it, QuotaAmounts.NONE)));
      cluster.tell(
          it -> {
            new LeaseDecider(it, living.size(), _ -> false).settleLost(totals);
            it.abandonCallsOutside(living);
          });
    }

    private <T> T pick(List<T> items) {
      return items.get(random.nextInt(items.size()));
    }

    private <T> Optional<T> take(List<T> items) {
      return items.isEmpty()
          ? Optional.empty()
          : Optional.of(items.remove(random.nextInt(items.size())));
    }
  }
}
