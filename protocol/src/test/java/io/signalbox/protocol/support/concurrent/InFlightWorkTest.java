package io.signalbox.protocol.support.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.testing.TestTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.Done;
import org.junit.jupiter.api.Test;

class InFlightWorkTest {
  private final InFlightWork work = new InFlightWork();

  @Test
  void withoutWorkNothingIsAwaited() {
    assertThat(work.whenIdle().toCompletableFuture()).isCompleted();
    assertThat(work.whenCurrentEnded().toCompletableFuture()).isCompleted();
  }

  @Test
  void laterWorkDelaysOnlyTheWaitForIdleness() {
    CompletableFuture<Done> first = work.begin();
    CompletableFuture<Done> current = work.whenCurrentEnded().toCompletableFuture();
    CompletableFuture<Done> idle = work.whenIdle().toCompletableFuture();
    CompletableFuture<Done> later = new CompletableFuture<>();
    work.track(later);
    assertThat(current).isNotDone();

    first.complete(Done.getInstance());
    assertThat(current).isCompleted();
    assertThat(idle).isNotDone();

    later.completeExceptionally(new IllegalStateException("failed work has ended too"));
    assertThat(idle).succeedsWithin(TestTime.scale(Duration.ofSeconds(10)));
  }
}
