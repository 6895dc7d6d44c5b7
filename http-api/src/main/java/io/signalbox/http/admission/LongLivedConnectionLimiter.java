package io.signalbox.http.admission;

import io.signalbox.http.core.ApiResponse;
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
public final class LongLivedConnectionLimiter {
  private static final Duration RETRY_AFTER = Duration.ofSeconds(5);

  private final int maxPerTenant;
  private final Map<String, Integer> openByTenant = new HashMap<>();

  public LongLivedConnectionLimiter(int maxPerTenant) {
    this.maxPerTenant = maxPerTenant;
  }

  /** Runs long-lasting work and counts one connection against the tenant until it completes. */
  public <T> CompletionStage<T> withConnection(String tenant, Supplier<CompletionStage<T>> work) {
    synchronized (openByTenant) {
      if (openByTenant.getOrDefault(tenant, 0) >= maxPerTenant) {
        throw AdmissionController.reject(
            "Too many streams and long polls are open. Close one or retry later.", RETRY_AFTER);
      }
      adjustCount(tenant, 1);
    }
    try {
      return work.get().whenComplete((_, _) -> adjustCount(tenant, -1));
    } catch (RuntimeException e) {
      adjustCount(tenant, -1);
      throw e;
    }
  }

  /**
   * Like {@link #withConnection}, for a streamed response, which holds its connection until the
   * stream ends.
   */
  public CompletionStage<ApiResponse> withStream(
      String tenant, Supplier<CompletionStage<ApiResponse>> work) {
    return withConnection(
        tenant, () -> work.get().thenApply(response -> trackStream(tenant, response)));
  }

  /**
   * Counts the stream again only once it is materialized. The response to a client that has
   * disconnected is never read, so its end would never be signaled.
   */
  private ApiResponse trackStream(String tenant, ApiResponse answer) {
    return answer instanceof ApiResponse.RawResponse(HttpResponse response)
            && response.entity().isChunked()
        ? new ApiResponse.RawResponse(response.transformEntityDataBytes(trackingFlow(tenant)))
        : answer;
  }

  private Flow<ByteString, ByteString, ?> trackingFlow(String tenant) {
    return Flow.of(ByteString.class)
        .watchTermination(
            (_, end) -> {
              adjustCount(tenant, 1);
              return end.whenComplete((_, _) -> adjustCount(tenant, -1));
            });
  }

  private void adjustCount(String tenant, int delta) {
    synchronized (openByTenant) {
      int updated = openByTenant.getOrDefault(tenant, 0) + delta;
      if (updated == 0) {
        openByTenant.remove(tenant);
      } else {
        openByTenant.put(tenant, updated);
      }
    }
  }
}
