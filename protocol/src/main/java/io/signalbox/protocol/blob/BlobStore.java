package io.signalbox.protocol.blob;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Stores large values once per tenant, so that only references travel between nodes and into the
 * journal (decision 11). The code that receives a value must store it before passing on the
 * reference.
 */
public interface BlobStore {
  /** Returns the size in bytes of JSON above which a value is stored as a blob. */
  int limit();

  /** Completes once all blobs are stored. The operation is idempotent. */
  CompletionStage<?> store(String tenant, Collection<JsonBlob> blobs);

  /**
   * Loads the referenced values, which must not be modified. Fails with {@link
   * MissingBlobException} if the tenant lacks one.
   */
  CompletionStage<Map<BlobReference, JsonNode>> fetch(String tenant, Set<BlobReference> references);

  /**
   * Stores the large values of a message and returns the message with references in their place.
   */
  default <T> CompletionStage<T> externalize(String tenant, T message) {
    BlobExternalizer.Externalized<T> externalized =
        BlobExternalizer.externalize(message, limit(), Map.of());
    return externalized.blobs().isEmpty()
        ? CompletableFuture.completedStage(externalized.value())
        : store(tenant, externalized.blobs()).thenApply(_ -> externalized.value());
  }

  /**
   * Loads the values that a message references and returns the message with the values in place.
   */
  default <T> CompletionStage<T> resolve(String tenant, T message) {
    Set<BlobReference> references = BlobExternalizer.findReferences(message);
    return references.isEmpty()
        ? CompletableFuture.completedStage(message)
        : fetch(tenant, references).thenApply(values -> BlobExternalizer.resolve(message, values));
  }
}
