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
public interface Blobs {
  /** Returns the size in bytes of JSON above which a value is stored as a blob. */
  int limit();

  /** Completes once all blobs are stored. The operation is idempotent. */
  CompletionStage<?> keep(String tenant, Collection<Blob> blobs);

  /**
   * Loads the referenced values, which must not be modified. Fails with {@link MissingBlob} if the
   * tenant lacks one.
   */
  CompletionStage<Map<Claim, JsonNode>> fetch(String tenant, Set<Claim> claims);

  /**
   * Stores the large values of a message and returns the message with references in their place.
   */
  default <T> CompletionStage<T> checkIn(String tenant, T message) {
    Checking.Checked<T> checked = Checking.in(message, limit(), Map.of());
    return checked.blobs().isEmpty()
        ? CompletableFuture.completedStage(checked.value())
        : keep(tenant, checked.blobs()).thenApply(_ -> checked.value());
  }

  /**
   * Loads the values that a message references and returns the message with the values in place.
   */
  default <T> CompletionStage<T> checkOut(String tenant, T message) {
    Set<Claim> claims = Checking.claims(message);
    return claims.isEmpty()
        ? CompletableFuture.completedStage(message)
        : fetch(tenant, claims).thenApply(values -> Checking.out(message, values));
  }
}
