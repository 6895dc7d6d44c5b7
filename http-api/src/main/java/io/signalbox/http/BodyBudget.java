package io.signalbox.http;

import io.signalbox.http.wire.Problem;
import io.signalbox.protocol.ErrorCode;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Limits the total memory held by request bodies. A request that would exceed the limit is rejected
 * with a retry hint.
 */
final class BodyBudget {
  private static final Duration SOON = Duration.ofSeconds(1);

  private final AtomicLong free;

  BodyBudget(long bytes) {
    this.free = new AtomicLong(bytes);
  }

  /** Reserves the given number of bytes until the work completes. */
  <T> CompletionStage<T> within(long bytes, Supplier<CompletionStage<T>> work) {
    if (free.addAndGet(-bytes) < 0) {
      free.addAndGet(bytes);
      throw Problem.notReady(
              "The server is processing too many large requests. Retry in a moment.", SOON)
          .withCode(ErrorCode.OVERLOADED);
    }
    try {
      return work.get().whenComplete((_, _) -> free.addAndGet(bytes));
    } catch (RuntimeException e) {
      free.addAndGet(bytes);
      throw e;
    }
  }
}
