package io.signalbox.protocol.support.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class CpuSchedulerTest {
  private final CpuScheduler aside = new CpuScheduler(2);

  @Test
  void quickTasksDoNotWaitBehindSlowOnes() {
    CountDownLatch end = new CountDownLatch(1);
    CompletableFuture<Boolean> slow = new CompletableFuture<>();
    aside.execute(
        "t",
        () -> {
          try {
            end.await();
            slow.complete(true);
          } catch (InterruptedException e) {
            slow.completeExceptionally(e);
          }
        });
    CompletableFuture<Boolean> first = new CompletableFuture<>();
    aside.executeProbe("t", () -> first.complete(slow.isDone()));
    assertThat(first.join()).isFalse();
    end.countDown();
    assertThat(slow.join()).isTrue();
  }

  @Test
  void aFailedTaskDoesNotAffectOthers() {
    aside.execute(
        "t",
        () -> {
          throw new IllegalStateException("told to the log of the thread");
        });
    CompletableFuture<Boolean> next = new CompletableFuture<>();
    aside.execute("t", () -> next.complete(true));
    assertThat(next.join()).isTrue();
  }
}
