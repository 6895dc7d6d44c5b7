package io.signalbox.http.admission;

import io.signalbox.http.wire.Answer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;

/**
 * Limits the connections that one tenant's streams and long polls hold on this node, so that some
 * always remain for other tenants. An excess request gets a 503 with Retry-After.
 */
public final class Lasting {
  private static final Duration LATER = Duration.ofSeconds(5);

  private final int most;
  private final Map<String, Integer> held = new HashMap<>();

  public Lasting(int most) {
    this.most = most;
  }

  /** Runs long-lasting work and counts one connection against the tenant until it completes. */
  public <T> CompletionStage<T> during(String tenant, Supplier<CompletionStage<T>> work) {
    synchronized (held) {
      if (held.getOrDefault(tenant, 0) >= most) {
        throw Admission.turnedAway(
            "Too many streams and long polls are open. Close one or retry later.", LATER);
      }
      count(tenant, 1);
    }
    try {
      return work.get().whenComplete((_, _) -> count(tenant, -1));
    } catch (RuntimeException e) {
      count(tenant, -1);
      throw e;
    }
  }

  /**
   * Like {@link #during}, for a streamed response, which holds its connection until the stream
   * ends.
   */
  public CompletionStage<Answer> streaming(String tenant, Supplier<CompletionStage<Answer>> work) {
    return during(tenant, () -> work.get().thenApply(answer -> counted(tenant, answer)));
  }

  /**
   * Counts the stream again only once it is materialized. The response to a client that has
   * disconnected is never read, so its end would never be signaled.
   */
  private Answer counted(String tenant, Answer answer) {
    return answer instanceof Answer.Other(HttpResponse response) && response.entity().isChunked()
        ? new Answer.Other(response.transformEntityDataBytes(counting(tenant)))
        : answer;
  }

  private Flow<ByteString, ByteString, ?> counting(String tenant) {
    return Flow.of(ByteString.class)
        .watchTermination(
            (_, end) -> {
              count(tenant, 1);
              return end.whenComplete((_, _) -> count(tenant, -1));
            });
  }

  private void count(String tenant, int more) {
    synchronized (held) {
      int now = held.getOrDefault(tenant, 0) + more;
      if (now == 0) {
        held.remove(tenant);
      } else {
        held.put(tenant, now);
      }
    }
  }
}
