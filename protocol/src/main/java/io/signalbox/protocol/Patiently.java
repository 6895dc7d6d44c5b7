package io.signalbox.protocol;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Waiting on virtual threads, never in an actor. */
public final class Patiently {
  private static final Duration LONGEST = Duration.ofSeconds(30);

  private Patiently() {}

  /**
   * The value within half a minute; else a {@link Refusing}, or what the stage failed with if that
   * is unchecked.
   */
  public static <T> T get(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().get(LONGEST.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException unchecked
          ? unchecked
          : Refusing.busy("the database or another node is out of reach");
    } catch (TimeoutException _) {
      throw Refusing.busy("no answer within " + LONGEST);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CancellationException("given up");
    }
  }

  /** Does on a virtual thread what may wait. */
  public static <T> CompletableFuture<T> run(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, Thread::startVirtualThread);
  }

  /** Waits so long; throws {@link CancellationException} where the thread is interrupted. */
  public static void pause(Duration time) {
    try {
      new CompletableFuture<Duration>()
          .completeOnTimeout(time, time.toNanos(), TimeUnit.NANOSECONDS)
          .get();
    } catch (ExecutionException e) {
      throw new IllegalStateException(e); // nobody lets it fail
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CancellationException("given up");
    }
  }
}
