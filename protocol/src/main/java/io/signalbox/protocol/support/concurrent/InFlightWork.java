package io.signalbox.protocol.support.concurrent;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.Done;

/** Tracks work that a stopping node waits for. Thread-safe. */
public final class InFlightWork {
  private final Set<CompletableFuture<Done>> open = ConcurrentHashMap.newKeySet();

  /** Begins a piece of work, which lasts until the caller completes the returned future. */
  @SuppressWarnings("UndefinedEquals") // The futures are compared by identity.
  public CompletableFuture<Done> begin() {
    CompletableFuture<Done> work = new CompletableFuture<>();
    open.add(work);
    var _ = work.whenComplete((_, _) -> open.remove(work));
    return work;
  }

  /** Counts a piece of work until the stage completes in any way. */
  public void track(CompletionStage<?> end) {
    CompletableFuture<Done> work = begin();
    var _ = end.whenComplete((_, _) -> work.complete(Done.getInstance()));
  }

  /** Completes when the work that is now in flight has ended. Later work does not delay it. */
  public CompletionStage<Done> whenCurrentEnded() {
    return CompletableFuture.allOf(open.toArray(CompletableFuture<?>[]::new))
        .handle((_, _) -> Done.getInstance());
  }

  /** Completes when no work is in flight, including work that begins in the meantime. */
  public CompletionStage<Done> whenIdle() {
    return open.isEmpty()
        ? CompletableFuture.completedStage(Done.getInstance())
        : whenCurrentEnded().thenComposeAsync(_ -> whenIdle());
  }
}
