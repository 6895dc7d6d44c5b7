package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.bench.promise.ClusterAccess;
import io.signalbox.bench.promise.Evidence;
import io.signalbox.bench.promise.History;
import io.signalbox.bench.promise.HistorySetup;
import io.signalbox.bench.promise.HistorySetup.DailyLimit;
import io.signalbox.bench.promise.HistorySetup.Entrance;
import io.signalbox.bench.promise.HistoryStory;
import io.signalbox.bench.promise.LiveHistory;
import io.signalbox.bench.promise.OpenWait;
import io.signalbox.bench.promise.Order;
import io.signalbox.bench.promise.PromiseChecker;
import io.signalbox.bench.promise.StandInServer;
import io.signalbox.bench.promise.Step;
import io.signalbox.boot.TestDatabase;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Sends fifty requests at once through every entrance of three nodes, and kills a node while the
 * first payment is made.
 */
@Tag("long")
class FiftyCallersJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();
  private static final int REQUESTS = 50;
  private static final List<Entrance> ENTRANCES = List.of(Entrance.values());
  private static final String SETTINGS = "settings.conf";
  private static final int AMOUNT = 400;
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final List<ServerProcess> nodes = new ArrayList<>();
  private final AtomicReference<Optional<ServerProcess>> victim =
      new AtomicReference<>(Optional.empty());

  @AfterEach
  void stopNodes() throws InterruptedException {
    for (ServerProcess node : nodes) {
      node.kill();
    }
  }

  @Test
  @Timeout(30 * 60)
  void anOrderIsRefundedOnceAndADailySumHolds() throws Exception {
    Path data = TestDataFolders.make("fifty");
    // A node that starts on a busy machine must not be given up for its late heartbeats.
    Files.writeString(data.resolve(SETTINGS), "signalbox.cluster.acceptable-pause = 20s");
    int port = Ports.forThreeNodes();
    for (int index = 1; index <= 3; index++) {
      start(data, port, index);
    }
    Client admin = nodes.getFirst().ready();
    List<URI> addresses = List.of(admin.gateway(), nodes.get(1).address(), nodes.get(2).address());
    var cluster = new ClusterAccess(() -> addresses, admin.key());
    awaitThreeMembers(admin);
    cluster.separateTeams();
    var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (var standIns =
        StandInServer.start(loopback, Optional.empty(), (moment, _) -> killAt(moment))) {
      refundOneOrder(LiveHistory.setUp(cluster, standIns, rush(REQUESTS, true, DailyLimit.NONE)));
      start(data, port, 3).ready();
      awaitThreeMembers(admin);
      exhaustDailySums(
          LiveHistory.setUp(
              cluster, standIns, rush(ENTRANCES.size(), false, DailyLimit.SUM_DENIED)));
    }
    stopNodes();
    TestDataFolders.delete(data);
  }

  private void refundOneOrder(LiveHistory history) throws Exception {
    victim.set(Optional.of(nodes.get(2)));
    history.play();
    // The request that pays may be one whose reply timed out, so the next wait does not cover it.
    Eventually.get("the first payment", TIMEOUT, history::payments, it -> !it.isEmpty());
    // A request that the killed node has not acknowledged may be lost.
    Eventually.get(
        "the acknowledged requests without a payment or an approval",
        TIMEOUT,
        () -> findUnaccounted(history),
        Set::isEmpty);
    assertThat(history.payments()).hasSize(1);
    assertThat(history.waits())
        .filteredOn(it -> it.kind() == OpenWait.Kind.APPROVAL)
        .hasSizeGreaterThan(REQUESTS / 2);
    judge(history);
  }

  private static Set<String> findUnaccounted(LiveHistory history) {
    List<OpenWait> waits = history.waits();
    return history.attempts().stream()
        .filter(it -> it.isAccepted() || it.ended() == Long.MAX_VALUE)
        .map(it -> ((Step.Ask) it.request()).order().payments().getFirst())
        .filter(it -> !history.payments().contains(it))
        .map(Order.Payment::booking)
        .filter(it -> waits.stream().noneMatch(wait -> wait.pays(it)))
        .collect(Collectors.toSet());
  }

  private void exhaustDailySums(LiveHistory history) {
    victim.set(Optional.of(nodes.get(1)));
    history.play();
    judge(history);
    assertThat(history.payments().size())
        .isBetween(1, ENTRANCES.size() * (HistorySetup.DAILY_SUM / AMOUNT));
  }

  /** Approves whatever waits, and applies the checker, which also has each caller's sum. */
  private void judge(LiveHistory history) {
    history.settle(TIMEOUT);
    Evidence evidence = history.collect();
    assertThat(PromiseChecker.check(evidence))
        .withFailMessage(() -> HistoryStory.tell(evidence))
        .isEmpty();
    assertThat(victim.get()).as("the node that is still to be killed").isEmpty();
  }

  /** Even orders share one invoice. */
  private static History rush(int callers, boolean hasIdentity, DailyLimit limit) {
    var tool =
        new HistorySetup.Tool(
            HistorySetup.Recovery.PROBE,
            HistorySetup.Review.NEVER,
            HistorySetup.Ceiling.NONE,
            false,
            HistorySetup.Transport.HTTP,
            OptionalInt.empty(),
            hasIdentity,
            limit);
    List<Entrance> entrances =
        IntStream.range(0, callers).mapToObj(it -> ENTRANCES.get(it % ENTRANCES.size())).toList();
    List<Step.Ask> asks = new ArrayList<>();
    for (int i = 1; i <= REQUESTS; i++) {
      var payment = new Order.Payment(2 * i + "a", 0, AMOUNT);
      asks.add(new Step.Ask(new Order(2 * i, i % callers, List.of(payment)), i, false));
    }
    return new History(
        0,
        new HistorySetup(entrances, List.of(tool), "queue", OptionalInt.empty()),
        List.of(new Step.Rush(asks)));
  }

  private boolean killAt(StandInServer.Moment moment) {
    try {
      if (moment == StandInServer.Moment.AFTER_EFFECT) {
        for (ServerProcess node : victim.getAndSet(Optional.empty()).stream().toList()) {
          node.kill();
        }
      }
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private ServerProcess start(Path data, int port, int index) throws IOException {
    nodes.add(
        ServerProcess.start(
            data,
            "--port",
            Integer.toString(port),
            "--nodes",
            "3",
            "--node-index",
            Integer.toString(index),
            "--config",
            data.resolve(SETTINGS).toString(),
            "--db-url",
            LiveGateway.address(DATABASE)));
    return nodes.getLast();
  }

  private static void awaitThreeMembers(Client admin) throws Exception {
    Eventually.get(
        "three members",
        TIMEOUT,
        () -> admin.get("/v1/cluster").json().path("members").findValuesAsText("status"),
        List.of("up", "up", "up")::equals);
  }
}
