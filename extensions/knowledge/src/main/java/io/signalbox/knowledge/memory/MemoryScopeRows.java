package io.signalbox.knowledge.memory;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.memory.MemoryNote;
import io.signalbox.protocol.memory.MemoryScope;
import io.signalbox.protocol.memory.MemoryService;
import io.signalbox.protocol.memory.MemoryService.Memory;
import io.signalbox.protocol.memory.MemoryService.NewMemory;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Sql;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The rows of one memory scope within one transaction. To modify them, obtain the instance from
 * {@link #lock}.
 */
record MemoryScopeRows(
    Connection connection,
    String name,
    long id,
    long changes,
    long bytes,
    Optional<ContentCipher> cipher) {
  private static final String FIND =
      "select s.id, s.changes, s.bytes, k.master, k.wrapped from memory_scope s left join"
          + " content_key k on k.persistence_id = 'memory|' || s.id where s.tenant = ? and s.name ="
          + " ?";
  static final String LIVE_IN_SCOPE =
      "scope = ? and note is not null and (expires is null or expires > now())";
  private static final String FORGET =
      """
      with recursive meant as (select id from memory where scope = ? and note is not null and MEANT
        union select m.id from memory m join meant on m.superseded_by = meant.id where m.scope = ?)
      update memory m set note = null, vector = null, model = null, topic = null, run = null, document = null,
        superseded_by = null, expires = null, changed = ?
      from memory was where m.scope = ? and m.id in (select id from meant) and (was.scope, was.id) = (m.scope, m.id)
      returning octet_length(was.note) + octet_length(was.vector) as bytes
      """;

  static Optional<MemoryScopeRows> find(
      Connection connection, ContentKeyStore keys, MemoryScope scope) throws SQLException {
    Sql.RowMapper<MemoryScopeRows> scopeRows =
        row ->
            new MemoryScopeRows(
                connection,
                scope.name(),
                row.getLong("id"),
                row.getLong("changes"),
                row.getLong("bytes"),
                keys.unwrap(row.getString("master"), Optional.ofNullable(row.getBytes("wrapped"))));
    return Sql.first(connection, FIND, scopeRows, scope.tenant(), scope.name());
  }

  /** Locks the scope, creating it if it does not exist. */
  static MemoryScopeRows lock(Connection connection, ContentKeyStore keys, MemoryScope scope)
      throws SQLException {
    // The change counter distinguishes a new scope from one that was created without a key.
    String sql =
        "insert into memory_scope as s (tenant, name) values (?, ?) on conflict (tenant, name) do"
            + " update set changes = s.changes + 1";
    Sql.update(connection, sql, scope.tenant(), scope.name());
    MemoryScopeRows rows = find(connection, keys, scope).orElseThrow();
    if (rows.changes > 0 || !keys.isEnabled()) {
      return rows;
    }
    keys.store(connection, "memory|" + rows.id, ContentCipher.generate());
    return find(connection, keys, scope).orElseThrow();
  }

  List<Long> add(List<NewMemory> notes, List<byte[]> vectors, String model, long maxBytes)
      throws SQLException {
    List<Long> ids = new ArrayList<>();
    long next = changes;
    long addedBytes = 0;
    for (NewMemory it : notes) {
      String known = "select id from memory where scope = ? and key = ?";
      List<Long> existing = Sql.query(connection, known, row -> row.getLong("id"), id, it.key());
      if (!existing.isEmpty()) {
        ids.addAll(existing);
        continue;
      }
      next++;
      byte[] note = encrypt(Json.tree(it.note()).toString().getBytes(StandardCharsets.UTF_8));
      byte[] vector = encrypt(vectors.get(ids.size()));
      addedBytes += note.length + vector.length;
      String topic =
          it.supersedes().isPresent()
              ? supersede(it.supersedes().get(), next, it.note())
              : it.note().about().map(this::topicHash).orElse("");
      Sql.update(
          connection,
          "insert into memory (scope, id, changed, key, note, vector, model, topic, run, document,"
              + " expires) values (?, ?, ?, ?, ?, ?, ?, nullif(?, ''), nullif(?, ''), nullif(?,"
              + " ''), now() + nullif(?, 0) * interval '1 millisecond')",
          id,
          next,
          next,
          it.key(),
          note,
          vector,
          model,
          topic,
          it.note().source().path("run").asText(),
          it.note().source().path("document").asText(),
          it.retention().map(Duration::toMillis).orElse(0L));
      ids.add(next);
    }
    String grow =
        "update memory_scope set changes = ?, bytes = bytes + ? where id = ? returning bytes";
    long total = Sql.single(connection, grow, row -> row.getLong("bytes"), next, addedBytes, id);
    if (total > maxBytes && addedBytes > 0) {
      throw RefusalException.conflict(
              "The memory scope "
                  + name
                  + " is full. Delete memories or raise signalbox.runtime.memories.scope-size.")
          .withCode(ErrorCode.LIMIT_EXCEEDED);
    }
    return ids;
  }

  /**
   * Marks a memory and its equal copies as corrected by another, and returns the topic that all now
   * share. An untrusted correction only contradicts those that are trusted.
   */
  private String supersede(long oldId, long supersededBy, MemoryNote note) throws SQLException {
    List<Memory> found = read("id = ?", oldId);
    if (found.isEmpty()) {
      throw RefusalException.notFound(
          "There is no memory " + oldId + " in the scope " + name + ".");
    }
    Memory previous = found.getFirst();
    if (previous.supersededBy().isPresent()) {
      throw RefusalException.conflict(
          "Memory %d has already been corrected by memory %d, so this correction was not stored. Read the newer memory, and correct that one."
              .formatted(oldId, previous.supersededBy().get()));
    }
    String newTopic = note.about().map(this::topicHash).orElse("#" + oldId);
    String topic = mark(supersededBy, note, previous.id(), previous.note().trust(), newTopic);
    for (Map.Entry<Long, String> copy : findCopies(previous).entrySet()) {
      mark(supersededBy, note, copy.getKey(), copy.getValue(), topic);
    }
    return topic;
  }

  private String topicHash(String about) {
    String plain = about.strip().toLowerCase(Locale.ROOT);
    return HexFormat.of()
        .formatHex(cipher.map(it -> it.hmac(plain)).orElseGet(() -> Sha256.of(plain)));
  }

  /**
   * Deletes the memories that match the condition, which has one parameter, and all that they
   * superseded.
   */
  int forget(String condition, Object value) throws SQLException {
    String sql = FORGET.replace("MEANT", condition);
    List<Long> sizes =
        Sql.query(connection, sql, row -> row.getLong("bytes"), id, value, id, changes, id);
    String shrink = "update memory_scope set bytes = greatest(0, bytes - ?) where id = ?";
    Sql.update(connection, shrink, sizes.stream().mapToLong(Long::longValue).sum(), id);
    return sizes.size();
  }

  int forgetAll() throws SQLException {
    int count =
        Sql.update(connection, "delete from memory where scope = ? and note is not null", id);
    Sql.update(connection, "delete from memory_scope where id = ?", id);
    Sql.update(connection, "delete from content_key where persistence_id = ?", "memory|" + id);
    return count;
  }

  List<Memory> read(String condition, Object value) throws SQLException {
    String sql =
        "select id, note, superseded_by, expires, topic from memory where " + LIVE_IN_SCOPE;
    return Sql.query(connection, sql + " and " + condition, this::readMemory, id, value);
  }

  private Memory readMemory(ResultSet row) throws SQLException {
    Optional<Long> supersededBy = Optional.ofNullable(row.getObject("superseded_by", Long.class));
    MemoryNote note = decodeNote(row.getBytes("note"));
    String topic = row.getString("topic");
    return new Memory(
        name,
        row.getLong("id"),
        note,
        supersededBy,
        Sql.optionalInstant(row, "expires"),
        supersededBy.isPresent() || topic == null ? List.of() : findContradictions(topic, note),
        Optional.empty(),
        Optional.empty(),
        false);
  }

  private List<MemoryService.Contradiction> findContradictions(String topic, MemoryNote reference)
      throws SQLException {
    String sql =
        "select id, note from memory where "
            + LIVE_IN_SCOPE
            + " and topic = ? and superseded_by is null order by id desc limit 6";
    Sql.RowMapper<MemoryService.Contradiction> mapper =
        row -> {
          MemoryNote it = decodeNote(row.getBytes("note"));
          return new MemoryService.Contradiction(row.getLong("id"), it.text(), it.trust());
        };
    var onTopic = Sql.query(connection, sql, mapper, id, topic);
    return onTopic.stream().filter(it -> !it.text().equals(reference.text())).toList();
  }

  /** Applies to the index the changes that followed the given change count. */
  void updateIndex(MemorySearchIndex index, long appliedChanges, String model) throws SQLException {
    String sql =
        "select id, note, vector, model, superseded_by from memory where scope = ? and changed"
            + " > ? order by id";
    try (ResultSet row = Sql.open(connection, 500, sql, id, appliedChanges)) {
      while (row.next()) {
        if (row.getString("model") == null || row.getObject("superseded_by") != null) {
          index.remove(row.getLong("id"));
        } else {
          index.put(
              row.getLong("id"),
              decodeNote(row.getBytes("note")),
              model.equals(row.getString("model")) ? decrypt(row.getBytes("vector")) : new byte[0]);
        }
      }
    }
  }

  /** Replaces a vector. The scope's size follows, because models differ in their dimensions. */
  void updateVector(long memory, byte[] vector, String model) throws SQLException {
    String sql =
        """
        with grown as (update memory m set vector = ?, model = ?, changed = ? from memory was
          where m.scope = ? and m.id = ? and m.note is not null and (was.scope, was.id) = (m.scope, m.id)
          returning m.scope, octet_length(m.vector) - octet_length(was.vector) as bytes)
        update memory_scope s set bytes = greatest(0, s.bytes + grown.bytes) from grown
        where s.id = grown.scope and grown.bytes <> 0
        """;
    Sql.update(connection, sql, encrypt(vector), model, changes, id, memory);
  }

  MemoryNote decodeNote(byte[] encrypted) {
    return Sql.parseJson(new String(decrypt(encrypted), StandardCharsets.UTF_8), MemoryNote.class);
  }

  private byte[] decrypt(byte[] encrypted) {
    return cipher.map(it -> it.decrypt(encrypted)).orElse(encrypted);
  }

  private byte[] encrypt(byte[] plain) {
    return cipher.map(it -> it.encrypt(plain)).orElse(plain);
  }

  /**
   * Returns the trust of each copy by its ID. Notes may be encrypted, so SQL cannot compare them.
   */
  private Map<Long, String> findCopies(Memory previous) throws SQLException {
    long fingerprint = EqualMemories.fingerprint(previous.note());
    Map<Long, String> copies = new LinkedHashMap<>();
    String sql =
        "select id, note from memory where "
            + LIVE_IN_SCOPE
            + " and superseded_by is null and id <> ?";
    try (ResultSet row = Sql.open(connection, 500, sql, id, previous.id())) {
      while (row.next()) {
        MemoryNote other = decodeNote(row.getBytes("note"));
        if (EqualMemories.fingerprint(other) == fingerprint) {
          copies.put(row.getLong("id"), other.trust());
        }
      }
    }
    return copies;
  }

  /** Returns the topic of the older memory, which is {@code topic} if it had none. */
  private String mark(long newId, MemoryNote note, long oldId, String trust, String topic)
      throws SQLException {
    boolean maySupersede =
        note.trust().equals(MemoryNote.TRUSTED) || !trust.equals(MemoryNote.TRUSTED);
    String sql =
        "update memory set superseded_by = nullif(?, 0), changed = ?, topic = coalesce(topic,"
            + " ?) where scope = ? and id = ? returning topic";
    long successor = maySupersede ? newId : 0;
    return Sql.single(
        connection, sql, row -> row.getString("topic"), successor, newId, topic, id, oldId);
  }
}
