package io.signalbox.runtime.blob;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.blob.BlobReference;
import io.signalbox.protocol.blob.BlobStore;
import io.signalbox.protocol.blob.JsonBlob;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;

/** Stores large values in the database and caches recently used ones in memory. */
public final class JdbcBlobStore implements BlobStore {
  private final Database database;
  private final int limit;
  private final BlobCache cache;
  private final BlobTable table;

  public JdbcBlobStore(Database database, BlobSettings settings, ContentKeyStore keys) {
    this.table = new BlobTable(keys);
    this.database = database;
    this.limit = settings.limit();
    this.cache = new BlobCache(settings.cacheBytes());
  }

  @Override
  public int limit() {
    return limit;
  }

  @Override
  public CompletionStage<Done> store(String tenant, Collection<JsonBlob> blobs) {
    List<JsonBlob> all = List.copyOf(blobs);
    return database
        .call(
            connection -> {
              table.insert(connection, tenant, all);
              return Done.getInstance();
            })
        .thenApply(
            done -> {
              all.forEach(blob -> cache.put(tenant, blob.claim(), blob.value()));
              return done;
            });
  }

  @Override
  public CompletionStage<Map<BlobReference, JsonNode>> fetch(
      String tenant, Set<BlobReference> references) {
    Map<BlobReference, JsonNode> found = new HashMap<>();
    Set<BlobReference> missing = new HashSet<>();
    references.forEach(
        reference ->
            cache
                .get(tenant, reference)
                .ifPresentOrElse(
                    value -> found.put(reference, value), () -> missing.add(reference)));
    if (missing.isEmpty()) {
      return CompletableFuture.completedStage(found);
    }
    return database
        .call(connection -> table.fetch(connection, tenant, missing))
        .thenApply(
            values -> {
              values.forEach((reference, value) -> cache.put(tenant, reference, value));
              found.putAll(values);
              return found;
            });
  }
}
