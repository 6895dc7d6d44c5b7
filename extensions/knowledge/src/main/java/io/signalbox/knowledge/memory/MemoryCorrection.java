package io.signalbox.knowledge.memory;

import io.signalbox.protocol.memory.MemoryNote;
import io.signalbox.protocol.memory.MemoryService.Memory;
import io.signalbox.runtime.storage.Sql;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A new memory that corrects an older one and its equal copies in a locked scope. An untrusted
 * correction only contradicts those that are trusted.
 */
record MemoryCorrection(MemoryScopeRows rows, long id, MemoryNote note) {
  /** Returns the topic of the older memory, which is {@code newTopic} if it had none. */
  String apply(Memory previous, String newTopic) throws SQLException {
    String topic = mark(previous.id(), previous.note().trust(), newTopic);
    for (Map.Entry<Long, String> copy : findCopies(previous).entrySet()) {
      mark(copy.getKey(), copy.getValue(), topic);
    }
    return topic;
  }

  /**
   * Returns the trust of each copy by its ID. Notes may be encrypted, so SQL cannot compare them.
   */
  private Map<Long, String> findCopies(Memory previous) throws SQLException {
    long fingerprint = EqualMemories.fingerprint(previous.note());
    Map<Long, String> copies = new LinkedHashMap<>();
    String sql =
        "select id, note from memory where "
            + MemoryScopeRows.LIVE_IN_SCOPE
            + " and superseded_by is null and id <> ?";
    try (ResultSet row = Sql.open(rows.connection(), 500, sql, rows.id(), previous.id())) {
      while (row.next()) {
        MemoryNote other = rows.decodeNote(row.getBytes("note"));
        if (EqualMemories.fingerprint(other) == fingerprint) {
          copies.put(row.getLong("id"), other.trust());
        }
      }
    }
    return copies;
  }

  private String mark(long oldId, String trust, String topic) throws SQLException {
    boolean maySupersede =
        note.trust().equals(MemoryNote.TRUSTED) || !trust.equals(MemoryNote.TRUSTED);
    return Sql.single(
        rows.connection(),
        "update memory set superseded_by = nullif(?, 0), changed = ?, topic = coalesce(topic,"
            + " ?) where scope = ? and id = ? returning topic",
        row -> row.getString("topic"),
        maySupersede ? id : 0,
        id,
        topic,
        rows.id(),
        oldId);
  }
}
