package io.signalbox.runtime.blob;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.blob.Blob;
import io.signalbox.protocol.blob.Claim;
import io.signalbox.protocol.blob.MissingBlob;
import io.signalbox.protocol.seal.Seal;
import io.signalbox.runtime.seal.ContentKeys;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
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
record BlobTable(ContentKeys keys) {
  private static final long WORTH_ASKING = 64 * 1024;

  private static final String THERE =
      "select digest from blob where tenant = ? and digest = any (?) and not erased"
          + " and stored_at >= now() - interval '1 minute'";

  // An existing value gets a new timestamp, so that it is not collected before its reference is
  // written.
  private static final String KEEP =
      """
      insert into blob (tenant, digest, bytes, content, closed) values (?, ?, ?, ?, ?)
      on conflict (tenant, digest) do update set stored_at = now(), erased = false
        where blob.stored_at < now() - interval '1 minute' or blob.erased
      returning xmax = 0 as fresh
      """;
  private static final String FETCH =
      "select digest, content, closed from blob where tenant = ? and digest = any (?)";

  private static String id(String tenant, String digest) {
    return "blob|" + tenant + "|" + digest;
  }

  void keep(Connection connection, String tenant, Collection<Blob> blobs) throws SQLException {
    // Always insert in the same order, or two writers of the same values could deadlock.
    Set<String> there = there(connection, tenant, blobs);
    List<Blob> ordered =
        blobs.stream()
            .filter(blob -> !there.contains(blob.claim().digest()))
            .sorted(Comparator.comparing(blob -> blob.claim().digest()))
            .toList();
    for (Blob blob : ordered) {
      Optional<Seal> seal = keys.on() ? Optional.of(Seal.fresh()) : Optional.empty();
      try (PreparedStatement statement = connection.prepareStatement(KEEP)) {
        statement.setString(1, tenant);
        statement.setString(2, blob.claim().digest());
        statement.setLong(3, blob.claim().bytes());
        byte[] content = blob.content();
        statement.setBytes(4, seal.map(key -> key.close(content)).orElse(content));
        statement.setBoolean(5, seal.isPresent());
        try (ResultSet row = statement.executeQuery()) {
          if (seal.isPresent() && row.next() && row.getBoolean(1)) {
            keys.keep(connection, id(tenant, blob.claim().digest()), seal.get());
          }
        }
      }
    }
  }

  /**
   * Returns the digests that need not be sent. It queries only if that is cheaper than sending the
   * values.
   */
  private static Set<String> there(Connection connection, String tenant, Collection<Blob> blobs)
      throws SQLException {
    Set<String> there = new HashSet<>();
    if (blobs.stream().mapToLong(blob -> blob.claim().bytes()).sum() > WORTH_ASKING) {
      Object[] digests = blobs.stream().map(blob -> blob.claim().digest()).toArray();
      try (PreparedStatement statement = connection.prepareStatement(THERE)) {
        statement.setString(1, tenant);
        statement.setArray(2, connection.createArrayOf("text", digests));
        try (ResultSet rows = statement.executeQuery()) {
          while (rows.next()) {
            there.add(rows.getString(1));
          }
        }
      }
    }
    return there;
  }

  Map<Claim, JsonNode> fetch(Connection connection, String tenant, Set<Claim> claims)
      throws SQLException {
    Map<String, Claim> wanted =
        claims.stream().collect(Collectors.toMap(Claim::digest, Function.identity(), (a, _) -> a));
    Map<Claim, JsonNode> found = new HashMap<>();
    try (PreparedStatement statement = connection.prepareStatement(FETCH)) {
      Array digests = connection.createArrayOf("text", wanted.keySet().toArray());
      statement.setString(1, tenant);
      statement.setArray(2, digests);
      try (ResultSet rows = statement.executeQuery()) {
        while (rows.next()) {
          Claim claim = wanted.get(rows.getString(1));
          if (claim != null) {
            Optional<byte[]> content = Optional.of(rows.getBytes(2));
            if (rows.getBoolean(3)) {
              content = keys.of(connection, id(tenant, claim.digest())).map(opening(content.get()));
            }
            if (content.isPresent()) {
              found.put(claim, Json.MAPPER.readTree(content.get()));
            }
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    for (Claim claim : claims) {
      if (!found.containsKey(claim)) {
        throw new MissingBlob(claim);
      }
    }
    return found;
  }

  private static Function<Seal, byte[]> opening(byte[] closed) {
    return seal -> seal.open(closed);
  }
}
