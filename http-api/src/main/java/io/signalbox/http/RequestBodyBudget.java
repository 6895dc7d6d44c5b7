package io.signalbox.http;

import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.support.json.UntrustedJson;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.apache.pekko.util.ByteString;

/**
 * Limits the total memory held by request bodies. A request that would exceed the limit is rejected
 * with a retry hint.
 */
final class RequestBodyBudget {
  private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

  /** The approximate size of one node of a parsed JSON tree. */
  private static final int BYTES_PER_NODE = 64;

  /** Trees up to this size are not counted, so ordinary requests never compete with large ones. */
  private static final int SMALL_TREE_NODES = 20_000;

  /** A body up to this size may exceed the budget if it can be urgent. Connections bound them. */
  private static final int SMALL_BODY_BYTES = 16 * 1024;

  private final AtomicLong availableBytes;
  private final long totalBytes;

  RequestBodyBudget(long bytes) {
    this.availableBytes = new AtomicLong(bytes);
    this.totalBytes = bytes;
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

    /**
     * Also reserves the memory of the parsed body. Trees never take the last quarter of the budget,
     * which is left for small requests. A request that is alone always succeeds.
     */
    void addTree(ByteString body) {
      int nodes =
          body.size() > SMALL_TREE_NODES ? UntrustedJson.estimateNodes(body.toArrayUnsafe()) : 0;
      if (nodes <= SMALL_TREE_NODES) {
        return;
      }
      long kept = totalBytes / 4;
      long wanted = (long) Math.min(nodes, UntrustedJson.MAX_TOKENS) * BYTES_PER_NODE;
      long bytes = Math.min(wanted, totalBytes - kept - held.get());
      if (bytes > 0) {
        take(bytes, kept);
        held.addAndGet(bytes);
      }
    }
  }

  /** Reserves the given number of bytes until the work completes. */
  <T> CompletionStage<T> withReservation(
      long bytes, boolean isUrgent, Function<Reservation, CompletionStage<T>> work) {
    take(bytes, isUrgent && bytes <= SMALL_BODY_BYTES ? Long.MIN_VALUE : 0);
    return hold(bytes, work);
  }

  /**
   * Reserves the bytes of a body that may be urgent and is read before its admission. Such bodies
   * may wait in a queue, so the large ones leave half of the budget to admitted requests.
   *
   * @return empty if the body must not be read yet
   */
  <T> Optional<CompletionStage<T>> withEarlyReservation(
      long bytes, Function<Reservation, CompletionStage<T>> work) {
    return tryTake(bytes, bytes <= SMALL_BODY_BYTES ? Long.MIN_VALUE : totalBytes / 2)
        ? Optional.of(hold(bytes, work))
        : Optional.empty();
  }

  private <T> CompletionStage<T> hold(long bytes, Function<Reservation, CompletionStage<T>> work) {
    Reservation reservation = new Reservation(bytes);
    try {
      return work.apply(reservation).whenComplete((_, _) -> reservation.shrinkTo(0));
    } catch (RuntimeException e) {
      reservation.shrinkTo(0);
      throw e;
    }
  }

  private boolean tryTake(long bytes, long mustRemain) {
    if (availableBytes.addAndGet(-bytes) < mustRemain) {
      availableBytes.addAndGet(bytes);
      return false;
    }
    return true;
  }

  private void take(long bytes, long mustRemain) {
    if (!tryTake(bytes, mustRemain)) {
      throw ProblemException.notReady(
              "The server is processing too many large requests. Retry in a moment.", RETRY_AFTER)
          .withCode(ErrorCode.OVERLOADED);
    }
  }
}
