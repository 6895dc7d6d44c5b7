package io.signalbox.agents;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.blob.BlobReference;
import io.signalbox.protocol.blob.BlobStore;
import io.signalbox.protocol.blob.JsonBlob;
import io.signalbox.protocol.blob.MissingBlobException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** Stores blobs in memory, by tenant and digest. */
public final class InMemoryBlobStore implements BlobStore {
  private final Map<String, JsonNode> kept = new ConcurrentHashMap<>();

  @Override
  public int limit() {
    return 32 * 1024;
  }

  @Override
  public CompletionStage<?> store(String tenant, Collection<JsonBlob> blobs) {
    blobs.forEach(blob -> kept.put(tenant + "|" + blob.claim().digest(), blob.value()));
    return CompletableFuture.completedStage(blobs.size());
  }

  @Override
  public CompletionStage<Map<BlobReference, JsonNode>> fetch(
      String tenant, Set<BlobReference> claims) {
    Map<BlobReference, JsonNode> found = new HashMap<>();
    for (BlobReference claim : claims) {
      JsonNode value = kept.get(tenant + "|" + claim.digest());
      if (value == null) {
        return CompletableFuture.failedStage(new MissingBlobException(claim));
      }
      found.put(claim, value);
    }
    return CompletableFuture.completedStage(found);
  }
}
