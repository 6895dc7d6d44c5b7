package io.signalbox.http;

import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.ErrorCode;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Limits the total memory held by request bodies. A request that would exceed the limit is rejected
 * with a retry hint.
 */
final class RequestBodyBudget {
  private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

  private final AtomicLong availableBytes;

  RequestBodyBudget(long bytes) {
    this.availableBytes = new AtomicLong(bytes);
  }

  /** Reserves the given number of bytes until the work completes. */
  <T> CompletionStage<T> withReservation(long bytes, Supplier<CompletionStage<T>> work) {
    if (availableBytes.addAndGet(-bytes) < 0) {
      availableBytes.addAndGet(bytes);
      throw ProblemException.notReady(
              "The server is processing too many large requests. Retry in a moment.", RETRY_AFTER)
          .withCode(ErrorCode.OVERLOADED);
    }
    try {
      return work.get().whenComplete((_, _) -> availableBytes.addAndGet(bytes));
    } catch (RuntimeException e) {
      availableBytes.addAndGet(bytes);
      throw e;
    }
  }
}
