package io.signalbox.boot.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.boot.TestDatabase;
import io.signalbox.boot.postgres.RetryPause;
import java.io.IOException;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class NodeRegistryTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  private static NodeRegistry enter(String address, String... members) throws IOException {
    return NodeRegistry.register(
        () -> DriverManager.getConnection(DATABASE.url(), DATABASE.user(), DATABASE.password()),
        new NodeRegistry.Node(address, address + "#1"),
        () -> Set.of(members),
        () -> {});
  }

  private static NodeRegistry joined(
      String address, AtomicReference<Set<String>> members, CompletableFuture<String> apart)
      throws IOException {
    return NodeRegistry.register(
        () -> DriverManager.getConnection(DATABASE.url(), DATABASE.user(), DATABASE.password()),
        new NodeRegistry.Node(address, address + "#1"),
        members::get,
        () -> apart.complete(address),
        Duration.ZERO);
  }

  @Test
  void afterASplitTheSideWithTheOldestNodeSurvives() throws Exception {
    CompletableFuture<String> apart = new CompletableFuture<>();
    Set<String> all = Set.of("d:1", "d:2", "d:3");
    var first = new AtomicReference<>(all);
    var others = new AtomicReference<>(all);
    try (NodeRegistry one = joined("d:1", first, apart);
        NodeRegistry two = joined("d:2", others, apart)) {
      assertThat(List.of(one, two)).doesNotContainNull();
      first.set(Set.of("d:1"));
      others.set(Set.of("d:2", "d:3"));
      assertThat(apart.get(15, TimeUnit.SECONDS)).isEqualTo("d:2");
    }
  }

  @Test
  void aNodeThatIsWithTheOldestOrHasNotJoinedIsNotSplitOff() {
    var oldest = new NodeRegistry.Peer("a:1", true, true);
    var younger = new NodeRegistry.Peer("a:2", true, false);
    assertThat(NodeRegistry.isInWrongCluster(List.of(oldest, younger), Set.of("a:1", "a:3")))
        .isFalse();
    assertThat(NodeRegistry.isInWrongCluster(List.of(younger), Set.of("a:1"))).isFalse();
    assertThat(NodeRegistry.isInWrongCluster(List.of(oldest), Set.of())).isFalse();
    assertThat(NodeRegistry.isInWrongCluster(List.of(oldest), Set.of("a:3"))).isTrue();
  }

  @Test
  @Tag("long")
  void aNodeOfAnotherClusterIsRefusedUntilThatClusterIsGone() throws Exception {
    NodeRegistry first = enter("a:1", "a:1");
    try (NodeRegistry fellow = enter("a:2", "a:1", "a:2")) {
      assertThat(fellow).isNotNull();
    }
    assertThatThrownBy(() -> enter("b:1", "b:1"))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("Another cluster works on this database: a:1");
    CompletableFuture<NodeRegistry> waits = new CompletableFuture<>();
    Thread.ofVirtual()
        .start(
            () -> {
              try {
                waits.complete(enter("b:1", "b:1"));
              } catch (IOException e) {
                waits.completeExceptionally(e);
              }
            });
    first.close();
    waits.get(5, TimeUnit.SECONDS).close();
  }

  @Test
  @Timeout(30)
  @Tag("long")
  void aNodeWhoseConnectionClosesCountsAsStopped() throws Exception {
    try (NodeRegistry one = enter("c:1", "c:1", "c:2")) {
      NodeRegistry other = enter("c:2", "c:1", "c:2");
      Set<String> both = Set.of("c:1#1", "c:2#1");
      assertThat(one.findTerminated(both)).isEmpty();
      other.close();
      while (one.findTerminated(both).isEmpty()) {
        RetryPause.of(Duration.ofMillis(50));
      }
      assertThat(one.findTerminated(both)).containsExactly("c:2#1");
    }
  }

  @Test
  void theFirstSeedFoundsNoClusterWhileAnotherNodeWorksOrMayWork() throws Exception {
    Address other = AddressFromURIString.parse("pekko://signalbox@127.0.0.1:2");
    List<Address> seeds =
        List.of(AddressFromURIString.parse("pekko://signalbox@127.0.0.1:1"), other);
    FirstSeedJoiner joiner =
        new FirstSeedJoiner(
            seeds,
            () ->
                DriverManager.getConnection(DATABASE.url(), DATABASE.user(), DATABASE.password()));
    assertThat(joiner.findContacts()).isEqualTo(seeds);
    try (var _ = enter(other.toString())) {
      assertThat(joiner.findContacts()).as("the other node waits for this one").isEqualTo(seeds);
    }
    try (var _ = enter(other.toString(), other.toString())) {
      assertThat(joiner.findContacts()).containsExactly(other);
    }
    NodeRegistry.ConnectionSource away =
        () -> {
          throw new SQLException("The connection was refused.", "08001");
        };
    assertThat(new FirstSeedJoiner(seeds, away).findContacts()).containsExactly(other);
  }

  @Test
  void theOlderOfTwoStartingNodesFormsTheCluster() {
    var older = new NodeRegistry.Peer("a:1", false, true);
    var younger = new NodeRegistry.Peer("b:1", false, false);
    assertThat(NodeRegistry.blockingPeers(List.of(younger), Set.of("a:1"))).isEmpty();
    assertThat(NodeRegistry.blockingPeers(List.of(older), Set.of("b:1"))).containsExactly("a:1");
  }

  @Test
  void aStalledNodeDoesNotBlockJoiningItsCluster() {
    var hung = new NodeRegistry.Peer("a:1", true, true);
    var fellow = new NodeRegistry.Peer("a:2", true, true);
    assertThat(NodeRegistry.blockingPeers(List.of(hung, fellow), Set.of("a:2", "a:3"))).isEmpty();
  }
}
