package io.signalbox.boot.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.signalbox.boot.TestDatabase;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.transport.UndeliverableMessages;
import io.signalbox.runtime.storage.Sql;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.DeadLetter;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.HashCodeMessageExtractor;
import org.apache.pekko.cluster.sharding.typed.ShardingEnvelope;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests joining and downing with real actor systems on PostgreSQL. */
@Tag("long")
@Timeout(240)
class ClusterMembershipTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();
  private static final String SECRET = "only the nodes know this";
  private static final Duration POLL = Duration.ofMillis(100);

  /** This is longer than a heartbeat counts, and than a partition needs for a decision. */
  private static final Duration OUTAGE = Duration.ofSeconds(17);

  private final List<LightNode> nodes = new ArrayList<>();

  @AfterEach
  void stopAll() throws Exception {
    nodes.forEach(it -> it.system.terminate());
    nodes.forEach(LightNode::close);
    var _ = DATABASE.database().callBlocking(it -> Sql.update(it, "delete from cluster_node"));
  }

  @RepeatedTest(20)
  void threeNodesThatStartAtOnceFormOneCluster() throws Exception {
    startAtOnce(3);
  }

  @ParameterizedTest
  @CsvSource({"2, 0", "2, 1", "3, 0", "3, 1", "3, 2"})
  void anyNodeSurvivesAllOthers(int size, int index) throws Exception {
    startAtOnce(size);
    LightNode survivor = nodes.get(index);
    for (LightNode node : nodes) {
      if (!node.equals(survivor)) {
        node.kill(nodes);
      }
    }
    awaitCluster(List.of(survivor));
  }

  @Test
  void aNodeIsNoMemberBeforeItIsReadyAndNeedsTheSecret() throws Exception {
    LightNode founder = add(SECRET);
    founder.joiner.findCluster();
    LightNode next = add(SECRET);
    next.joiner.findCluster();
    Future<?> third = inBackground(add(SECRET)::join);
    assertThat(Blocking.awaitDone(third, Duration.ofSeconds(5)))
        .as("the founder is not ready")
        .isFalse();
    founder.joiner.join();
    awaitCluster(List.of(founder, nodes.getLast()));
    next.joiner.join();
    awaitCluster(nodes);
    assertThatThrownBy(add("")::join).hasMessageContaining("discovery.secret");
    assertThatThrownBy(add("the secret of another cluster")::join)
        .hasMessageContaining("discovery.secret");
  }

  @Test
  void anOutageDownsNobodyEvenWithAPartitionAndALaterPartitionIsDecided() throws Exception {
    startAtOnce(3);
    List<LightNode> three = List.copyOf(nodes);
    LightNode lowest = nodes.getFirst();
    for (LightNode node : three) {
      node.setDatabase(false);
      lowest.setLink(node, false);
    }
    assertNobodyStops(OUTAGE);
    assertThat(lowest.membership.unreachable()).hasSize(2);
    three.forEach(it -> lowest.setLink(it, true));

    // A new node reaches the database first, and must not found a second cluster.
    Future<?> late = inBackground(add(SECRET)::join);
    assertThat(Blocking.awaitDone(late, Duration.ofSeconds(3))).isFalse();
    for (LightNode node : three) {
      node.setDatabase(true);
    }
    assertNobodyStops(Duration.ofSeconds(12));
    awaitCluster(nodes);

    nodes.forEach(it -> lowest.setLink(it, false));
    awaitCluster(nodes.subList(1, 4));
    await(lowest::isStopping);
  }

  @Test
  void theLastNodeWithTheDatabaseGoesOnAndTheMajorityStopsWhenItReturns() throws Exception {
    startAtOnce(3);
    LightNode last = nodes.getLast();
    for (LightNode node : nodes.subList(0, 2)) {
      node.setDatabase(false);
      last.setLink(node, false);
    }
    awaitCluster(List.of(last));
    for (LightNode node : nodes.subList(0, 2)) {
      node.setDatabase(true);
      await(node::isStopping);
    }
    assertThat(last.isStopping()).isFalse();
  }

  @Test
  void anOutageThatEndsUnevenlyCostsNoNodeAndANodeThatAloneLosesTheDatabaseStops()
      throws Exception {
    startAtOnce(2);
    LightNode leader = nodes.getFirst();
    LightNode other = nodes.getLast();
    leader.setDatabase(false);
    other.setDatabase(false);
    assertNobodyStops(OUTAGE);
    other.setDatabase(true);
    assertNobodyStops(OUTAGE);
    leader.setDatabase(true);
    assertNobodyStops(OUTAGE);

    leader.setDatabase(false);

    awaitCluster(List.of(other));
    assertThat(leader.isStopping()).isTrue();
  }

  @Test
  void aCutBetweenTheLeaderAndAnotherNodeCostsOnlyOneOfThem() throws Exception {
    startAtOnce(3);
    nodes.get(0).setLink(nodes.get(1), false);
    await(() -> nodes.stream().anyMatch(LightNode::isStopping));
    awaitCluster(List.of(nodes.get(nodes.get(0).isStopping() ? 1 : 0), nodes.get(2)));
  }

  @ParameterizedTest
  @CsvSource({"keep-majority, 1, 3", "lease-majority, 0, 1"})
  void theStrategyDecidesWhetherASlowMajorityGoesOn(String strategy, int from, int to)
      throws Exception {
    Config quick =
        ConfigFactory.parseString("signalbox.cluster.split-brain = " + strategy)
            .withFallback(LightNode.config(SECRET));
    Config slow =
        ConfigFactory.parseString("signalbox.cluster.stable-after = 12s").withFallback(quick);
    for (Config config : List.of(quick, slow, slow)) {
      nodes.add(new LightNode(DATABASE, config).join());
    }
    awaitCluster(nodes);
    nodes.subList(1, 3).forEach(it -> nodes.getFirst().setLink(it, false));
    awaitCluster(nodes.subList(from, to));
  }

  @Test
  void aNewcomerDoesNotEvictTheNodeThatWasServing() throws Exception {
    Config slow =
        ConfigFactory.parseString("signalbox.cluster.stable-after = 12s")
            .withFallback(LightNode.config(SECRET));
    nodes.add(new LightNode(DATABASE, slow).join());
    add(SECRET).join();
    awaitCluster(nodes);

    nodes.getFirst().setLink(nodes.getLast(), false);

    awaitCluster(nodes.subList(0, 1));
  }

  @Test
  void aNewNodeFoundsTheClusterAfterAllWereKilled() throws Exception {
    startAtOnce(1);
    nodes.getFirst().kill(nodes);
    awaitCluster(List.of(add(SECRET).join()));
  }

  @Test
  void aRequestThatAMovingShardDropsIsSentAgainAndANoticeIsNot() throws Exception {
    LightNode node = add(SECRET);
    UndeliverableMessages.watch(node.system);
    TestProbe<RunCommand> entity = TestProbe.create(node.system);
    TestProbe<DeadLetter> drops = TestProbe.create(node.system);
    node.system
        .classicSystem()
        .eventStream()
        .subscribe(Adapter.toClassic(drops.ref()), DeadLetter.class);
    var region =
        ClusterSharding.get(node.system)
            .init(
                Entity.of(
                    RunCommand.KEY,
                    _ -> Behaviors.monitor(RunCommand.class, entity.ref(), Behaviors.ignore())));
    RunCommand request = new RunCommand.Get(node.system.ignoreRef());
    // The region buffers both messages, because its node has not joined.
    region.tell(new ShardingEnvelope<>("a", new RunCommand.Wake(1)));
    region.tell(new ShardingEnvelope<>("a", request));
    region
        .unsafeUpcast()
        .tell(
            Class.forName("org.apache.pekko.cluster.sharding.ShardCoordinator$Internal$HandOff")
                .getConstructor(String.class)
                .newInstance(new HashCodeMessageExtractor<>(100).shardId("a")));
    drops.receiveSeveralMessages(2, OUTAGE);
    node.join();
    entity.expectMessage(OUTAGE, request);
  }

  private LightNode add(String secret) throws Exception {
    nodes.add(new LightNode(DATABASE, LightNode.config(secret)));
    return nodes.getLast();
  }

  /** Forms a cluster, whose nodes are listed in the order of their addresses. */
  private void startAtOnce(int size) throws Exception {
    Config config = LightNode.config(SECRET);
    CyclicBarrier start = new CyclicBarrier(size);
    List<Future<?>> joins = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      LightNode node = new LightNode(DATABASE, config);
      nodes.add(node);
      joins.add(
          inBackground(
              () -> {
                start.await();
                return node.join();
              }));
    }
    for (Future<?> join : joins) {
      join.get();
    }
    nodes.sort(Comparator.comparing(it -> it.system.address().getPort().orElseThrow()));
    awaitCluster(nodes);
  }

  private void assertNobodyStops(Duration time) {
    assertThat(Blocking.pollUntil(time, POLL, () -> nodes.stream().anyMatch(LightNode::isStopping)))
        .isFalse();
  }

  private static void awaitCluster(List<LightNode> members) {
    Set<String> expected = members.stream().map(LightNode::address).collect(Collectors.toSet());
    for (LightNode node : members) {
      await(
          () ->
              node.upMembers().equals(expected)
                  && ClusterFormation.members(node.system).equals(expected));
      assertThat(node.isStopping()).isFalse();
    }
  }

  private static void await(BooleanSupplier condition) {
    assertThat(Blocking.pollUntil(Duration.ofSeconds(60), POLL, condition)).isTrue();
  }

  private static Future<?> inBackground(Callable<?> work) {
    FutureTask<?> task = new FutureTask<>(work);
    Thread.ofPlatform().daemon().start(task);
    return task;
  }
}
