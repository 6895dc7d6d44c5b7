package io.signalbox.boot.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.signalbox.boot.config.BootSettings;
import io.signalbox.boot.config.ConfigLoader;
import io.signalbox.boot.config.ServerArguments;
import io.signalbox.testing.TestTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterFormationTest {
  private static final Duration TIMEOUT = TestTime.scale(Duration.ofSeconds(30));
  private static final int THREADS = 2;

  /** A node without seeds has peers too if they name its port as their seed. */
  @ParameterizedTest
  @ValueSource(strings = {"--nodes 2 --node-index 1", "--cluster-port 25520"})
  void aNodeWhoseActorsAreAllBusyStillAnswersOtherNodes(String flags) throws Exception {
    ActorSystem asking = startNode(flags);
    ActorSystem busy = startNode(flags);
    CountDownLatch occupied = new CountDownLatch(THREADS);
    CountDownLatch released = new CountDownLatch(1);
    try {
      ActorRef receiver = findHeartbeatReceiver(asking, busy);
      for (int i = 0; i < THREADS; i++) {
        busy.getDispatcher()
            .execute(
                () -> {
                  occupied.countDown();
                  Uninterruptibles.awaitUninterruptibly(released);
                });
      }
      assertThat(occupied.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();

      assertThat(findHeartbeatReceiver(asking, busy)).isEqualTo(receiver);
    } finally {
      released.countDown();
      TestKit.shutdownActorSystem(asking);
      TestKit.shutdownActorSystem(busy);
    }
  }

  /** The request and its answer take the same way as a heartbeat. */
  private static ActorRef findHeartbeatReceiver(ActorSystem from, ActorSystem node) {
    return from.actorSelection(
            Cluster.get(node).selfAddress() + "/system/cluster/heartbeatReceiver")
        .resolveOne(TIMEOUT)
        .toCompletableFuture()
        .join();
  }

  /**
   * Starts an actor system with the settings of these flags, on a free port. It joins no cluster.
   */
  private static ActorSystem startNode(String flags) throws Exception {
    Config config = ConfigLoader.load(ServerArguments.parse(List.of(flags.split(" "))), Map.of());
    Config forTest =
        ConfigFactory.parseMap(
            Map.of(
                "pekko.remote.artery.canonical.port", 0,
                "pekko.remote.artery.bind.port", 0,
                "pekko.actor.default-dispatcher.fork-join-executor.parallelism-max", THREADS));
    return ActorSystem.create(
        "signalbox",
        forTest
            .withFallback(ClusterFormation.pekkoConfig(BootSettings.from(config).cluster()))
            .withFallback(config));
  }
}
