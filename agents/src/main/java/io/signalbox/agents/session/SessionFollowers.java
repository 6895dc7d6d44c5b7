package io.signalbox.agents.session;

import io.signalbox.protocol.agent.SessionCommand;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.Done;

/** The readers that wait for a session's news. Each is answered once. It is thread-safe. */
final class SessionFollowers {
  /** Further readers are answered at once, so they poll. */
  private static final int MAX_WAITING = 1_000;

  private final Set<CompletableFuture<Done>> waiting = ConcurrentHashMap.newKeySet();

  @SuppressWarnings("UndefinedEquals") // Each future is equal only to itself.
  void add(SessionCommand.AwaitNews request, Duration maxWait, Supplier<SessionCommand.Live> live) {
    CompletableFuture<Done> news = new CompletableFuture<>();
    waiting.add(news);
    // The comparison comes second, because the model's thread can add words at any time.
    if (waiting.size() > MAX_WAITING || !live.get().version().equals(request.seen())) {
      news.complete(Done.getInstance());
    }
    var _ =
        news.completeOnTimeout(Done.getInstance(), maxWait.toMillis(), TimeUnit.MILLISECONDS)
            .thenAccept(request.replyTo()::tell)
            .thenRun(() -> waiting.remove(news));
  }

  void announce() {
    waiting.forEach(it -> it.complete(Done.getInstance()));
  }
}
