package io.signalbox.runtime.quota;

import io.signalbox.protocol.quota.QuotaAmounts;
import io.signalbox.protocol.quota.QuotaReply;
import io.signalbox.protocol.quota.ShareLease;
import io.signalbox.protocol.quota.ShareRecall;
import io.signalbox.runtime.modelcall.store.CallLogBarrier;
import io.signalbox.runtime.storage.Database;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out what the holders of a tenant's shares have used. No method blocks. */
record ShareHolders(String tenant, ActorSystem<?> system, Database database) {
  private static final Logger LOG = LoggerFactory.getLogger(ShareHolders.class);

  /** A request goes on without the report of a node that takes longer. */
  static final Duration RECALL_TIMEOUT = Duration.ofMillis(2500);

  /** Returns the IDs of the cluster's nodes. */
  Set<Long> nodes() {
    return members().map(ShareHolders::idOf).collect(Collectors.toSet());
  }

  /** Returns the node on which an actor lives. */
  Optional<Long> nodeOf(ActorRef<?> actor) {
    Address address =
        actor.path().address().hasLocalScope() ? system.address() : actor.path().address();
    return members().filter(it -> it.address().equals(address)).map(ShareHolders::idOf).findFirst();
  }

  /** Completes when the living holders have answered a {@link ShareRecall} or are late. */
  CompletableFuture<?> recall(
      List<ShareLease> leases, List<String> counters, Optional<String> budget) {
    Set<Long> holders = leases.stream().map(ShareLease::node).collect(Collectors.toSet());
    List<CompletableFuture<QuotaReply>> replies = new ArrayList<>();
    for (var member : members().filter(it -> holders.contains(idOf(it))).toList()) {
      String path = member.address() + "/system/" + BudgetLeaseService.RECEIVER;
      ActorRef<ShareRecall> holder = ActorRefResolver.get(system).resolveActorRef(path);
      CompletionStage<QuotaReply> reply =
          AskPattern.ask(
              holder,
              to -> new ShareRecall(tenant, counters, budget, to),
              RECALL_TIMEOUT,
              system.scheduler());
      replies.add(reply.toCompletableFuture());
    }
    return CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new))
        .handle((_, _) -> leases);
  }

  /**
   * Returns the call log's total for each share whose node has left the cluster and whose calls are
   * all in the totals. The result is empty if the database fails, so the shares stay held.
   */
  CompletionStage<Map<Long, QuotaAmounts>> readLost(List<ShareLease> leases) {
    Set<Long> living = nodes();
    Map<Long, List<Long>> lost =
        leases.stream()
            .filter(it -> it.loss().isPresent() || !living.contains(it.node()))
            .collect(
                Collectors.groupingBy(
                    ShareLease::node,
                    Collectors.mapping(it -> it.share().id(), Collectors.toList())));
    if (lost.isEmpty()) {
      return CompletableFuture.completedStage(Map.of());
    }
    return database
        .call(
            connection -> {
              List<Long> shares = new ArrayList<>();
              for (Map.Entry<Long, List<Long>> it : lost.entrySet()) {
                if (CallLogBarrier.isFinished(connection, it.getKey())) {
                  shares.addAll(it.getValue());
                }
              }
              return ShareUsageTable.find(connection, tenant, shares);
            })
        .exceptionally(
            failure -> {
              LOG.warn(
                  "The budget shares of a lost node cannot be settled yet: {}", failure.toString());
              return Map.of();
            });
  }

  private Stream<Member> members() {
    return StreamSupport.stream(Cluster.get(system).state().getMembers().spliterator(), false);
  }

  private static long idOf(Member member) {
    return member.uniqueAddress().longUid();
  }
}
