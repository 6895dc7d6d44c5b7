package io.signalbox.http;

import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.ErrorCode;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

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

  /** The bytes that one request holds. */
  final class Reservation {
    private final AtomicLong held;

    private Reservation(long bytes) {
      this.held = new AtomicLong(bytes);
    }

    /** Returns the bytes that a body of undeclared length turned out not to need. */
    void shrinkTo(long bytes) {
      long before = held.getAndUpdate(it -> Math.min(it, bytes));
      availableBytes.addAndGet(Math.max(0, before - bytes));
    }
  }

  /** Reserves the given number of bytes until the work completes. */
  <T> CompletionStage<T> withReservation(
      long bytes, Function<Reservation, CompletionStage<T>> work) {
    if (availableBytes.addAndGet(-bytes) < 0) {
      availableBytes.addAndGet(bytes);
      throw ProblemException.notReady(
              "The server is processing too many large requests. Retry in a moment.", RETRY_AFTER)
          .withCode(ErrorCode.OVERLOADED);
    }
    Reservation reservation = new Reservation(bytes);
    try {
      return work.apply(reservation).whenComplete((_, _) -> reservation.shrinkTo(0));
    } catch (RuntimeException e) {
      reservation.shrinkTo(0);
      throw e;
    }
  }
}
