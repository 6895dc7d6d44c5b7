package io.signalbox.boot.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.signalbox.boot.config.BootSettings;
import io.signalbox.boot.config.ConfigLoader;
import io.signalbox.boot.config.ServerArguments;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.Test;

class ClusterFormationTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int THREADS = 2;

  @Test
  void aNodeWhoseActorsAreAllBusyStillAnswersOtherNodes() throws Exception {
    ActorSystem asking = startNode();
    ActorSystem busy = startNode();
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

  /** Starts an actor system with the settings of a node that has peers. It joins no cluster. */
  private static ActorSystem startNode() throws Exception {
    Config config =
        ConfigLoader.load(
            ServerArguments.parse(List.of("--nodes", "2", "--node-index", "1")), Map.of());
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
