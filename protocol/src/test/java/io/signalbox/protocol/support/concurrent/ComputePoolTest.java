package io.signalbox.protocol.support.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.protocol.RefusalException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ComputePoolTest {
  private static final Duration LONG = Duration.ofHours(1);

  private final ComputePool pool = new ComputePool(1, 4);

  private static boolean computeForever(CountDownLatch stopped) {
    try {
      while (true) {
        YieldPoint.pass();
      }
    } finally {
      stopped.countDown();
    }
  }

  @Test
  void aComputationFailsAndStopsAtItsDeadline() throws Exception {
    CountDownLatch stopped = new CountDownLatch(1);
    assertThatThrownBy(() -> pool.call("t", Duration.ofSeconds(1), () -> computeForever(stopped)))
        .isInstanceOf(TimeoutException.class);
    stopped.await();
  }

  @Test
  void aShortComputationOvertakesEndlessOnesWhichStopWhenCancelled() throws Exception {
    CountDownLatch stopped = new CountDownLatch(2);
    CountDownLatch begun = new CountDownLatch(2);
    ComputePool.Work<Boolean, RuntimeException> endless =
        () -> {
          begun.countDown();
          return computeForever(stopped);
        };
    var first = pool.submit("t", LONG, endless);
    var second = pool.submit("t", LONG, endless);
    begun.await();
    assertThat(pool.call("t", LONG, () -> Thread.currentThread().getName()))
        .startsWith("signalbox-compute");
    first.cancel(false);
    second.cancel(false);
    stopped.await();
  }

  @Test
  void stepsThatNeverYieldAreBoundedAndSoIsTheQueueOfEachTenant() throws Exception {
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    Semaphore begun = new Semaphore(0);
    ComputePool.Work<Boolean, RuntimeException> stuck =
        () -> {
          begun.release();
          return end.join();
        };
    var _ = pool.submit("t", LONG, stuck);
    begun.acquire();
    assertThat(pool.call("t", LONG, () -> "beside it")).isEqualTo("beside it");

    var _ = pool.submit("t", LONG, stuck);
    begun.acquire();
    AtomicBoolean ran = new AtomicBoolean();
    for (int i = 0; i < 4; i++) {
      assertThatThrownBy(
              () -> pool.callOrRefuse("t", Duration.ofMillis(100), () -> ran.getAndSet(true)))
          .isInstanceOf(RefusalException.class);
    }
    assertThat(pool.submit("t", LONG, () -> true)).isCompletedExceptionally();
    var ofOtherTenant = pool.submit("u", LONG, () -> true);
    end.complete(true);
    assertThat(ofOtherTenant.join()).isTrue();
    assertThat(ran).isFalse();
  }

  @Test
  void aBlockedComputationHoldsNoTurn() throws Exception {
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    for (int i = 0; i < 3; i++) {
      var _ =
          pool.submit(
              "t",
              LONG,
              () -> {
                YieldPoint.beforeBlocking();
                return end.join();
              });
    }
    assertThat(pool.call("t", LONG, () -> end.complete(true))).isTrue();
  }

  @Test
  void aNestedCallStaysOnItsThreadAndAFailureReachesTheCaller() throws Exception {
    assertThat(
            pool.call(
                "t",
                LONG,
                () ->
                    Thread.currentThread()
                        .equals(pool.callOrRefuse("t", LONG, Thread::currentThread))))
        .isTrue();
    IOException failure = new IOException();
    assertThatThrownBy(
            () ->
                pool.call(
                    "t",
                    LONG,
                    () -> {
                      throw failure;
                    }))
        .isSameAs(failure);
  }
}
