package io.signalbox.http.admission;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.signalbox.http.core.ApiResponse;
import java.time.Duration;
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

  private static final int URGENT_RESERVE = 100;

  private final int maxPerTenant;
  private final Multiset<String> openByTenant = HashMultiset.create();
  private final Multiset<AdmissionParty> openByParty = HashMultiset.create();

  public LongLivedConnectionLimiter(int maxPerTenant) {
    this.maxPerTenant = maxPerTenant;
  }

  /** Runs long-lasting work and counts one connection against the tenant until it completes. */
  public <T> CompletionStage<T> withConnection(String tenant, Supplier<CompletionStage<T>> work) {
    return withConnection(new AdmissionParty(tenant, ""), work);
  }

  /** Counts a connection of a team, which leaves a tenth of its tenant's to the others. */
  public <T> CompletionStage<T> withConnection(
      AdmissionParty party, Supplier<CompletionStage<T>> work) {
    return withConnection(party, 0, work);
  }

  private <T> CompletionStage<T> withConnection(
      AdmissionParty party, int reserve, Supplier<CompletionStage<T>> work) {
    int maxOfParty = party.team().isEmpty() ? maxPerTenant : maxPerTenant - maxPerTenant / 10;
    synchronized (openByTenant) {
      if (openByTenant.count(party.tenant()) - reserve >= maxPerTenant
          || openByParty.count(party) - reserve >= maxOfParty) {
        throw AdmissionController.reject(
            "Too many streams and long polls are open. Close one or retry later.", RETRY_AFTER);
      }
      adjustCount(party, 1);
    }
    try {
      return work.get().whenComplete((_, _) -> adjustCount(party, -1));
    } catch (RuntimeException e) {
      adjustCount(party, -1);
      throw e;
    }
  }

  /**
   * Like {@link #withConnection}, for a streamed response, which holds its connection until the
   * stream ends.
   */
  public CompletionStage<ApiResponse> withStream(
      String tenant, Supplier<CompletionStage<ApiResponse>> work) {
    return withStream(new AdmissionParty(tenant, ""), work);
  }

  /** Counts a team's stream. A team leaves a tenth of its tenant's connections to the others. */
  public CompletionStage<ApiResponse> withStream(
      AdmissionParty party, Supplier<CompletionStage<ApiResponse>> work) {
    return withStream(party, false, work);
  }

  /** Counts a stream. The response to an urgent request may use a reserve beyond the limits. */
  public CompletionStage<ApiResponse> withStream(
      AdmissionParty party, boolean isUrgent, Supplier<CompletionStage<ApiResponse>> work) {
    int reserve = isUrgent ? URGENT_RESERVE : 0;
    return withConnection(
        party, reserve, () -> work.get().thenApply(response -> trackStream(party, response)));
  }

  /**
   * Counts the stream again only once it is materialized. The response to a client that has
   * disconnected is never read, so its end would never be signaled.
   */
  private ApiResponse trackStream(AdmissionParty party, ApiResponse answer) {
    return answer instanceof ApiResponse.RawResponse(HttpResponse response)
            && response.entity().isChunked()
        ? new ApiResponse.RawResponse(response.transformEntityDataBytes(trackingFlow(party)))
        : answer;
  }

  private Flow<ByteString, ByteString, ?> trackingFlow(AdmissionParty party) {
    return Flow.of(ByteString.class)
        .watchTermination(
            (_, end) -> {
              adjustCount(party, 1);
              return end.whenComplete((_, _) -> adjustCount(party, -1));
            });
  }

  private void adjustCount(AdmissionParty party, int delta) {
    synchronized (openByTenant) {
      openByTenant.setCount(party.tenant(), openByTenant.count(party.tenant()) + delta);
      openByParty.setCount(party, openByParty.count(party) + delta);
    }
  }
}
