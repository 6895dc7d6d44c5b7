package io.signalbox.agents.model.provider;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.support.concurrent.FairConcurrencyLimiter;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;

/**
 * Limits the model calls in flight on this node. Further calls wait for a short time, and the
 * tenants are served in turn.
 */
final class ModelCallLimiter {
  private static final Duration PERMIT_TIMEOUT = Duration.ofSeconds(30);

  /** The maximum number of waiting calls per tenant. A waiting call holds only a virtual thread. */
  private static final int MAX_WAITING = 10_000;

  private final int maxInFlight;
  private final FairConcurrencyLimiter permits;

  ModelCallLimiter(int maxInFlight) {
    this.maxInFlight = maxInFlight;
    this.permits = new FairConcurrencyLimiter(maxInFlight, MAX_WAITING);
  }

  /**
   * Runs the call with a permit, or converts the refusal if none is free in time.
   *
   * @throws CancellationException if the thread is interrupted while it waits
   */
  <T> T run(String tenant, Supplier<T> call, Function<ModelAnswer.Failed, T> refused) {
    if (!acquire(tenant)) {
      return refused.apply(
          new ModelAnswer.Failed(
                  429,
                  "This node has too many model calls in flight: the limit is %d. Retry later or raise signalbox.agents.models.max-in-flight."
                      .formatted(maxInFlight))
              .withCode(ErrorCode.OVERLOADED));
    }
    try {
      return call.get();
    } finally {
      release();
    }
  }

  /** Returns whether the tenant obtained a permit within the timeout. */
  private boolean acquire(String tenant) {
    CompletableFuture<Done> granted = new CompletableFuture<>();
    Runnable grant =
        () -> {
          if (!granted.complete(Done.getInstance())) {
            release(); // The caller has stopped waiting, so the permit is passed on.
          }
        };
    return switch (permits.acquire(tenant, grant)) {
      case GRANTED -> true;
      case REJECTED -> false;
      case QUEUED -> await(granted);
    };
  }

  private boolean await(CompletableFuture<Done> granted) {
    try {
      granted.get(PERMIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      return true;
    } catch (TimeoutException e) {
      return !granted.cancel(false); // The permit may have been granted at this very moment.
    } catch (InterruptedException e) {
      if (!granted.cancel(false)) {
        release();
      }
      Thread.currentThread().interrupt();
      throw new CancellationException("The model call was cancelled.");
    } catch (ExecutionException e) {
      throw new IllegalStateException(e); // The future is never completed exceptionally.
    }
  }

  private void release() {
    permits.release().ifPresent(Runnable::run);
  }
}
