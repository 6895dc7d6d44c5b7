package io.signalbox.runtime.blob;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.blob.BlobReference;
import io.signalbox.protocol.blob.JsonBlob;
import io.signalbox.protocol.blob.MissingBlobException;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The table of large values, keyed by tenant and digest. Each value is encrypted with its own key.
 */
record BlobTable(ContentKeyStore keys) {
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
    List<JsonBlob> ordered =
        blobs.stream()
            .filter(blob -> !existing.contains(blob.claim().digest()))
            .sorted(Comparator.comparing(blob -> blob.claim().digest()))
            .toList();
    for (JsonBlob blob : ordered) {
      Optional<ContentCipher> cipher =
          keys.isEnabled() ? Optional.of(ContentCipher.generate()) : Optional.empty();
      byte[] content = blob.content();
      boolean isNew =
          Sql.query(
                  connection,
                  UPSERT,
                  row -> row.getBoolean("fresh"),
                  tenant,
                  blob.claim().digest(),
                  blob.claim().bytes(),
                  cipher.map(key -> key.encrypt(content)).orElse(content),
                  cipher.isPresent())
              .contains(true);
      if (isNew && cipher.isPresent()) {
        keys.store(connection, keyId(tenant, blob.claim().digest()), cipher.get());
      }
    }
  }

  /**
   * Returns the digests that need not be sent. It queries only if that is cheaper than sending the
   * values.
   */
  private static Set<String> findExisting(
      Connection connection, String tenant, Collection<JsonBlob> blobs) throws SQLException {
    Set<String> existing = new HashSet<>();
    if (blobs.stream().mapToLong(blob -> blob.claim().bytes()).sum() > EXISTENCE_CHECK_MIN_BYTES) {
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
