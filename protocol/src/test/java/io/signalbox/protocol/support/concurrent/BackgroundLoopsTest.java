package io.signalbox.protocol.support.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import com.typesafe.config.ConfigFactory;
import io.signalbox.testing.TestTime;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;

class BackgroundLoopsTest {
  private static final Duration DEADLINE = TestTime.scale(Duration.ofSeconds(30));

  @Test
  void aFailedRoundIsRepeatedAndTheLoopEndsWithTheSystem() {
    ActorSystem<Object> system =
        ActorSystem.create(
            Behaviors.empty(), "loops", ConfigFactory.parseString("pekko.actor.provider = local"));
    AtomicInteger rounds = new AtomicInteger();
    CompletableFuture<Thread> second = new CompletableFuture<>();
    new BackgroundLoops(system)
        .repeat(
            Duration.ZERO,
            Duration.ZERO,
            "The first round fails",
            () -> {
              if (rounds.incrementAndGet() == 1) {
                throw new IOException("planted");
              }
              second.complete(Thread.currentThread());
              return BackgroundLoops.NEVER;
            });
    assertThat(second).succeedsWithin(DEADLINE);

    system.terminate();
    Uninterruptibles.joinUninterruptibly(second.join(), DEADLINE);

    assertThat(second.join().isAlive()).isFalse();
    assertThat(rounds).hasValue(2);
  }
}
