package io.signalbox.runtime.erasure;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Sql;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * Compresses the content of a case and of its trials, and encrypts it with the key of the case. The
 * first byte of the stored form says whether it is encrypted.
 */
public record CaseContentCodec(Optional<ContentCipher> key) {
  private static final byte PLAIN = 0;
  private static final byte ENCRYPTED = 1;

  /** Returns the ID of the content key of a case. */
  public static String keyId(String caseId) {
    return "suite-case|" + caseId;
  }

  public static CaseContentCodec load(Connection connection, ContentKeyStore keys, String caseId)
      throws SQLException {
    return new CaseContentCodec(keys.of(connection, keyId(caseId)));
  }

  /** Creates the key if content is encrypted and the case has none. The case must be locked. */
  public static CaseContentCodec loadOrCreate(
      Connection connection, ContentKeyStore keys, String caseId) throws SQLException {
    CaseContentCodec found = load(connection, keys, caseId);
    if (found.key.isPresent() || !keys.isEnabled()) {
      return found;
    }
    ContentCipher created = ContentCipher.generate();
    keys.store(connection, keyId(caseId), created);
    return new CaseContentCodec(Optional.of(created));
  }

  /** Returns the content of a case, unless it is erased, missing or deleted. */
  public static Optional<JsonNode> loadContent(
      Connection connection, ContentKeyStore keys, String tenant, String id) throws SQLException {
    String sql = "select content from suite_case where tenant = ? and id = ? and status = 'ready'";
    Optional<byte[]> stored =
        Sql.first(connection, sql, row -> row.getBytes("content"), tenant, id);
    return stored.isEmpty() ? Optional.empty() : load(connection, keys, id).decode(stored.get());
  }

  /** Returns the decisions on texts that are kept under a content key, unless they are erased. */
  public static Optional<JsonNode> loadDecisions(
      Connection connection, ContentKeyStore keys, String keyId) throws SQLException {
    String sql = "select content from text_decisions where holder = ?";
    Optional<byte[]> stored = Sql.first(connection, sql, row -> row.getBytes("content"), keyId);
    return stored.isEmpty()
        ? Optional.empty()
        : new CaseContentCodec(keys.of(connection, keyId)).decode(stored.get());
  }

  public byte[] encode(JsonNode content) {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (OutputStream out = new DeflaterOutputStream(compressed)) {
      out.write(Json.MAPPER.writeValueAsBytes(content));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    byte[] plain = compressed.toByteArray();
    byte[] body = key.map(it -> it.encrypt(plain)).orElse(plain);
    return ByteBuffer.allocate(1 + body.length)
        .put(key.isPresent() ? ENCRYPTED : PLAIN)
        .put(body)
        .array();
  }

  /** Returns nothing if the key has been destroyed. */
  public Optional<JsonNode> decode(byte[] stored) {
    byte[] body = Arrays.copyOfRange(stored, 1, stored.length);
    return (stored[0] == PLAIN ? Optional.of(body) : key.map(it -> it.decrypt(body)))
        .map(CaseContentCodec::inflate);
  }

  private static JsonNode inflate(byte[] compressed) {
    try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(compressed))) {
      return Json.MAPPER.readTree(in);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
