package io.signalbox.protocol;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Blocking waits for use on virtual threads. Never call them in an actor. */
public final class Patiently {
  private static final Duration LONGEST = Duration.ofSeconds(30);

  private Patiently() {}

  /**
   * Waits up to 30 seconds for the value. Rethrows an unchecked failure of the stage, and throws
   * {@link Refusing} for any other failure or a timeout.
   */
  public static <T> T get(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().get(LONGEST.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException unchecked
          ? unchecked
          : Refusing.busy("The database or another node is unreachable. Retry later.");
    } catch (TimeoutException _) {
      throw Refusing.busy("There was no answer within " + LONGEST + ". Retry later.");
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CancellationException("The wait was interrupted.");
    }
  }

  /** Runs blocking work on a virtual thread. */
  public static <T> CompletableFuture<T> run(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, Thread::startVirtualThread);
  }

  /**
   * Waits for the given duration. Throws {@link CancellationException} if the thread is
   * interrupted.
   */
  public static void pause(Duration time) {
    try {
      new CompletableFuture<Duration>()
          .completeOnTimeout(time, time.toNanos(), TimeUnit.NANOSECONDS)
          .get();
    } catch (ExecutionException e) {
      throw new IllegalStateException(e); // This future is never completed exceptionally.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CancellationException("The wait was interrupted.");
    }
  }
}
