package io.signalbox.agents.model.call;

import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/**
 * Interrupts a request to a provider when its call is no longer wanted. No other work of the thread
 * is interrupted, so the attempt can still be settled and recorded.
 */
final class CallCancellation {
  private @Nullable Thread calling;
  private boolean requested;

  CallCancellation(Optional<CompletionStage<Done>> signal) {
    signal.ifPresent(it -> it.thenRun(this::request));
  }

  synchronized boolean isRequested() {
    return requested;
  }

  /**
   * Runs the work on this thread, or returns empty if the call is already cancelled.
   *
   * @throws CancellationException if the thread was interrupted because the node is stopping
   */
  <T> Optional<T> run(Supplier<T> work) {
    synchronized (this) {
      if (requested) {
        return Optional.empty();
      }
      calling = Thread.currentThread();
    }
    T result;
    try {
      result = work.get();
    } finally {
      synchronized (this) {
        calling = null;
        if (requested) {
          var _ = Thread.interrupted();
        }
      }
    }
    if (Thread.currentThread().isInterrupted()) {
      throw new CancellationException("The model call was interrupted.");
    }
    return Optional.of(result);
  }

  private synchronized void request() {
    requested = true;
    if (calling != null) {
      calling.interrupt();
    }
  }
}
