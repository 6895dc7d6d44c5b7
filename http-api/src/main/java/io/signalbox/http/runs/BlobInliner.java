package io.signalbox.http.runs;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.PathPrefix;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.blob.BlobExternalizer;
import io.signalbox.protocol.blob.BlobReference;
import io.signalbox.protocol.blob.BlobStore;
import io.signalbox.protocol.support.concurrent.CpuScheduler;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces blob references in responses with their values, up to a byte limit per response in which
 * every occurrence counts. Values beyond the limit, and values that cannot be loaded, become links.
 * Large responses are built one at a time, with tenants taking turns.
 */
public record BlobInliner(BlobStore blobs, long maxBytes, CpuScheduler executor) {
  private static final Logger LOG = LoggerFactory.getLogger(BlobInliner.class);

  /** Responses with up to this many bytes of values are built immediately. */
  private static final long SMALL_RESPONSE_BYTES = 1 << 20;

  private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(20);

  /** Returns the response with values instead of blob references. */
  public CompletionStage<ApiResponse.JsonResponse> inline(
      ApiCall call, ApiResponse.JsonResponse response) {
    return call.principal().isPresent()
        ? inline(call.tenant(), PathPrefix.of(call.request()), response)
        : CompletableFuture.completedStage(response);
  }

  /**
   * Returns a copy in which blob references are replaced with values, or with links that begin with
   * the path prefix.
   */
  public <T> CompletionStage<T> inline(String tenant, String prefix, T value) {
    Set<BlobReference> references = new HashSet<>();
    long[] bytes = {0};
    BlobExternalizer.resolve(
        value,
        reference -> {
          if (bytes[0] + reference.bytes() <= maxBytes) {
            bytes[0] += reference.bytes();
            references.add(reference);
          }
          return reference.node();
        });
    if (bytes[0] <= SMALL_RESPONSE_BYTES) {
      return references.isEmpty() && BlobExternalizer.findReferences(value).isEmpty()
          ? CompletableFuture.completedStage(value)
          : fetch(tenant, references).thenApply(values -> substitute(value, values, prefix));
    }
    // Dependent stages write the response on that executor before it starts the next one.
    return CompletableFuture.supplyAsync(
        () -> substitute(value, fetch(tenant, references).join(), prefix),
        work -> executor.execute(tenant, work));
  }

  private CompletableFuture<Map<BlobReference, JsonNode>> fetch(
      String tenant, Set<BlobReference> references) {
    var values = blobs.fetch(tenant, references).toCompletableFuture();
    return values
        .orTimeout(FETCH_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        .exceptionally(
            failure -> {
              LOG.warn(
                  "Large values could not be loaded and are returned as links: {}",
                  failure.toString());
              return Map.of();
            });
  }

  private <T> T substitute(T value, Map<BlobReference, JsonNode> values, String prefix) {
    long[] remaining = {maxBytes};
    return BlobExternalizer.resolve(
        value,
        reference -> {
          JsonNode content = values.get(reference);
          if (content == null || reference.bytes() > remaining[0]) {
            return link(reference, prefix);
          }
          remaining[0] -= reference.bytes();
          return content;
        });
  }

  private static JsonNode link(BlobReference reference, String prefix) {
    return Json.object()
        .put("$large", prefix + "/v1/blobs/" + reference.digest())
        .put("bytes", reference.bytes());
  }
}
