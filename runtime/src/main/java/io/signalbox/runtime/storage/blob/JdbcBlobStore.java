package io.signalbox.runtime.storage.blob;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.blob.BlobReference;
import io.signalbox.protocol.blob.BlobStore;
import io.signalbox.protocol.blob.JsonBlob;
import io.signalbox.protocol.blob.JsonMemoryEstimator;
import io.signalbox.protocol.blob.MissingBlobException;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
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
    for (var reference : references) {
      var cached = cache.get(tenant, reference);
      cached.ifPresentOrElse(value -> found.put(reference, value), () -> missing.add(reference));
    }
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

  /**
   * A thread-safe cache of recently used values, limited by memory size. Entries expire after a few
   * minutes because a value may be erased in the meantime.
   */
  static final class BlobCache {
    private static final Duration TIME_TO_LIVE = Duration.ofMinutes(5);

    private final Cache<Key, WeightedValue> values;

    private record Key(String tenant, BlobReference claim) {}

    /**
     * The weight is computed in advance, because the cache calls its weigher while holding the
     * write lock.
     */
    private record WeightedValue(JsonNode value, int weight) {}

    BlobCache(long maxBytes) {
      this.values =
          CacheBuilder.newBuilder()
              .concurrencyLevel(
                  1) // Otherwise each segment could use only a fraction of the capacity.
              .maximumWeight(maxBytes)
              .<Key, WeightedValue>weigher((_, entry) -> entry.weight())
              .expireAfterWrite(TIME_TO_LIVE)
              .build();
    }

    Optional<JsonNode> get(String tenant, BlobReference reference) {
      return Optional.ofNullable(values.getIfPresent(new Key(tenant, reference)))
          .map(WeightedValue::value);
    }

    void put(String tenant, BlobReference reference, JsonNode value) {
      if (reference.bytes() > 0) { // A reference without a size is in an old format.
        long weight = Math.max(reference.bytes(), JsonMemoryEstimator.of(value));
        values.put(
            new Key(tenant, reference),
            new WeightedValue(value, Math.clamp(weight, 0, Integer.MAX_VALUE)));
      }
    }

    long bytes() {
      return values.asMap().values().stream().mapToLong(WeightedValue::weight).sum();
    }
  }

  /**
   * The table of large values, keyed by tenant and digest. Each value is encrypted with its own
   * key.
   */
  private record BlobTable(ContentKeyStore keys) {
    private static final long EXISTENCE_CHECK_MIN_BYTES = 64 * 1024;

    private static final String SELECT_EXISTING =
        "select digest from blob where tenant = ? and digest = any (?) and not erased"
            + " and stored_at >= now() - interval '1 minute'";

    // An existing value gets a new timestamp, so that it is not collected before its reference is
    // written.
    private static final String UPSERT =
        """
        insert into blob (tenant, digest, bytes, content, closed) values (?, ?, ?, ?, ?)
        on conflict (tenant, digest) do update set stored_at = now(), erased = false
          where blob.stored_at < now() - interval '1 minute' or blob.erased
        returning xmax = 0 as fresh
        """;
    private static final String FETCH =
        "select digest, content, closed from blob where tenant = ? and digest = any (?)";

    private static String keyId(String tenant, String digest) {
      return "blob|" + tenant + "|" + digest;
    }

    void insert(Connection connection, String tenant, Collection<JsonBlob> blobs)
        throws SQLException {
      // Always insert in the same order, or two writers of the same values could deadlock.
      Set<String> existing = findExisting(connection, tenant, blobs);
      var missing = blobs.stream().filter(blob -> !existing.contains(blob.claim().digest()));
      List<JsonBlob> ordered =
          missing.sorted(Comparator.comparing(blob -> blob.claim().digest())).toList();
      for (JsonBlob blob : ordered) {
        Optional<ContentCipher> cipher =
            keys.isEnabled() ? Optional.of(ContentCipher.generate()) : Optional.empty();
        byte[] content = blob.content();
        Sql.RowMapper<Boolean> mapper = row -> row.getBoolean("fresh");
        String digest = blob.claim().digest();
        long bytes = blob.claim().bytes();
        byte[] stored = cipher.map(key -> key.encrypt(content)).orElse(content);
        boolean isNew =
            Sql.query(connection, UPSERT, mapper, tenant, digest, bytes, stored, cipher.isPresent())
                .contains(true);
        if (isNew && cipher.isPresent()) {
          keys.store(connection, keyId(tenant, blob.claim().digest()), cipher.get());
        }
      }
    }

    /**
     * Returns the digests that need not be sent. It queries only if that is cheaper than sending
     * the values.
     */
    private static Set<String> findExisting(
        Connection connection, String tenant, Collection<JsonBlob> blobs) throws SQLException {
      Set<String> existing = new HashSet<>();
      if (blobs.stream().mapToLong(blob -> blob.claim().bytes()).sum()
          > EXISTENCE_CHECK_MIN_BYTES) {
        Sql.forEach(
            connection,
            SELECT_EXISTING,
            row -> existing.add(row.getString("digest")),
            tenant,
            Sql.column(blobs, blob -> blob.claim().digest()));
      }
      return existing;
    }

    Map<BlobReference, JsonNode> fetch(
        Connection connection, String tenant, Set<BlobReference> references) throws SQLException {
      Map<String, BlobReference> wanted =
          references.stream()
              .collect(Collectors.toMap(BlobReference::digest, Function.identity(), (a, _) -> a));
      Map<BlobReference, JsonNode> found = new HashMap<>();
      try (ResultSet rows = Sql.open(connection, Sql.ALL_ROWS, FETCH, tenant, wanted.keySet())) {
        while (rows.next()) {
          BlobReference reference = wanted.get(rows.getString("digest"));
          if (reference != null) {
            Optional<byte[]> content = Optional.of(rows.getBytes("content"));
            if (rows.getBoolean("closed")) {
              content =
                  keys.of(connection, keyId(tenant, reference.digest()))
                      .map(decrypting(content.get()));
            }
            if (content.isPresent()) {
              found.put(reference, Json.MAPPER.readTree(content.get()));
            }
          }
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      for (BlobReference reference : references) {
        if (!found.containsKey(reference)) {
          throw new MissingBlobException(reference);
        }
      }
      return found;
    }

    private static Function<ContentCipher, byte[]> decrypting(byte[] ciphertext) {
      return cipher -> cipher.decrypt(ciphertext);
    }
  }
}
