package io.signalbox.runtime.memory;

import com.google.common.hash.Hashing;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusing;
import io.signalbox.protocol.memory.Memories;
import io.signalbox.protocol.memory.Memories.Adding;
import io.signalbox.protocol.memory.Memories.Memory;
import io.signalbox.protocol.memory.MemoryScope;
import io.signalbox.protocol.memory.Note;
import io.signalbox.protocol.seal.Seal;
import io.signalbox.runtime.seal.ContentKeys;
import io.signalbox.runtime.storage.Sql;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The rows of one memory scope within one transaction. To modify them, obtain the instance from
 * {@link #locked}.
 */
record ScopeRows(
    Connection c, String name, long id, long changes, long bytes, Optional<Seal> seal) {
  private static final String FIND =
      "select s.id, s.changes, s.bytes, k.master, k.wrapped from memory_scope s left join"
          + " content_key k on k.persistence_id = 'memory|' || s.id where s.tenant = ? and s.name ="
          + " ?";
  private static final String THERE =
      "scope = ? and note is not null and (expires is null or expires > now())";
  private static final String FORGET =
      """
      with recursive meant as (select id from memory where scope = ? and note is not null and MEANT
        union select m.id from memory m join meant on m.superseded_by = meant.id where m.scope = ?)
      update memory m set note = null, vector = null, model = null, topic = null, run = null, document = null,
        superseded_by = null, expires = null, changed = ?
      from memory was where m.scope = ? and m.id in (select id from meant) and (was.scope, was.id) = (m.scope, m.id)
      returning octet_length(was.note) + octet_length(was.vector)
      """;

  static Optional<ScopeRows> of(Connection c, ContentKeys keys, MemoryScope scope)
      throws SQLException {
    return Sql.all(
            c,
            FIND,
            row ->
                new ScopeRows(
                    c,
                    scope.name(),
                    row.getLong(1),
                    row.getLong(2),
                    row.getLong(3),
                    keys.unwrap(row.getString(4), Optional.ofNullable(row.getBytes(5)))),
            scope.tenant(),
            scope.name())
        .stream()
        .findFirst();
  }

  /** Locks the scope, creating it if it does not exist. */
  static ScopeRows locked(Connection c, ContentKeys keys, MemoryScope scope) throws SQLException {
    // The change counter distinguishes a new scope from one that was created without a key.
    Sql.update(
        c,
        "insert into memory_scope as s (tenant, name) values (?, ?) on conflict (tenant, name) do"
            + " update set changes = s.changes + 1",
        scope.tenant(),
        scope.name());
    ScopeRows rows = of(c, keys, scope).orElseThrow();
    if (rows.changes > 0 || !keys.on()) {
      return rows;
    }
    keys.keep(c, "memory|" + rows.id, Seal.fresh());
    return of(c, keys, scope).orElseThrow();
  }

  List<Long> add(List<Adding> notes, List<byte[]> vectors, String model, long most)
      throws SQLException {
    List<Long> ids = new ArrayList<>();
    long next = changes;
    long more = 0;
    for (Adding it : notes) {
      List<Long> known =
          Sql.all(
              c,
              "select id from memory where scope = ? and key = ?",
              row -> row.getLong(1),
              id,
              it.key());
      if (!known.isEmpty()) {
        ids.addAll(known);
        continue;
      }
      next++;
      byte[] note = close(Json.tree(it.note()).toString().getBytes(StandardCharsets.UTF_8));
      byte[] vector = close(vectors.get(ids.size()));
      more += note.length + vector.length;
      String topic =
          it.supersedes().isPresent()
              ? correct(it.supersedes().get(), next, it.note())
              : it.note().about().map(this::topic).orElse("");
      Sql.update(
          c,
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
          it.keep().map(Duration::toMillis).orElse(0L));
      ids.add(next);
    }
    if (Sql.all(
                    c,
                    "update memory_scope set changes = ?, bytes = bytes + ? where id = ? returning"
                        + " bytes",
                    row -> row.getLong(1),
                    next,
                    more,
                    id)
                .getFirst()
            > most
        && more > 0) {
      throw Refusing.conflict(
              "The memory scope "
                  + name
                  + " is full. Delete memories or raise signalbox.runtime.memories.scope-size.")
          .withCode(ErrorCode.LIMIT_EXCEEDED);
    }
    return ids;
  }

  /** Marks a memory as corrected by another, and returns the topic that both now share. */
  private String correct(long old, long by, Note note) throws SQLException {
    Memory was =
        read("id = ?", old).stream()
            .findFirst()
            .orElseThrow(
                () ->
                    Refusing.missing("There is no memory " + old + " in the scope " + name + "."));
    if (was.supersededBy().isPresent()) {
      throw Refusing.conflict(
          "Memory %d is superseded by %d already.".formatted(old, was.supersededBy().get()));
    }
    boolean may = note.trust().equals(Note.TRUSTED) || !was.note().trust().equals(Note.TRUSTED);
    return Sql.all(
            c,
            "update memory set superseded_by = nullif(?, 0), changed = ?, topic = coalesce(topic,"
                + " ?) where scope = ? and id = ? returning topic",
            row -> row.getString(1),
            may ? by : 0,
            by,
            note.about().map(this::topic).orElse("#" + old),
            id,
            old)
        .getFirst();
  }

  private String topic(String about) {
    String plain = about.strip().toLowerCase(Locale.ROOT);
    return HexFormat.of()
        .formatHex(
            seal.map(it -> it.mark(plain))
                .orElseGet(
                    () -> Hashing.sha256().hashString(plain, StandardCharsets.UTF_8).asBytes()));
  }

  /**
   * Deletes the memories that match the condition, which has one parameter, and all that they
   * superseded.
   */
  int forget(String condition, Object value) throws SQLException {
    List<Long> sizes =
        Sql.all(
            c,
            FORGET.replace("MEANT", condition),
            row -> row.getLong(1),
            id,
            value,
            id,
            changes,
            id);
    Sql.update(
        c,
        "update memory_scope set bytes = greatest(0, bytes - ?) where id = ?",
        sizes.stream().mapToLong(Long::longValue).sum(),
        id);
    return sizes.size();
  }

  int forgetAll() throws SQLException {
    int count = Sql.update(c, "delete from memory where scope = ? and note is not null", id);
    Sql.update(c, "delete from memory_scope where id = ?", id);
    Sql.update(c, "delete from content_key where persistence_id = ?", "memory|" + id);
    return count;
  }

  List<Memory> read(String condition, Object value) throws SQLException {
    return Sql.all(
        c,
        "select id, note, superseded_by, expires, topic from memory where "
            + THERE
            + " and "
            + condition,
        row -> {
          Optional<Long> by = Optional.ofNullable(row.getObject(3, Long.class));
          return new Memory(
              name,
              row.getLong(1),
              note(row.getBytes(2)),
              by,
              Sql.time(row, "expires"),
              by.isPresent() || row.getString(5) == null
                  ? List.of()
                  : others(row.getString(5), note(row.getBytes(2))),
              Optional.empty());
        },
        id,
        value);
  }

  private List<Memories.Other> others(String topic, Note than) throws SQLException {
    return Sql.all(
            c,
            "select id, note from memory where "
                + THERE
                + " and topic = ? and superseded_by is null order by id desc limit 6",
            row -> {
              Note it = note(row.getBytes(2));
              return new Memories.Other(row.getLong(1), it.text(), it.trust());
            },
            id,
            topic)
        .stream()
        .filter(it -> !it.text().equals(than.text()))
        .toList();
  }

  /** Applies to the index the changes that followed the given change count. */
  void tell(ScopeIndex index, long seen, String model) throws SQLException {
    try (PreparedStatement statement =
        c.prepareStatement(
            "select id, note, vector, model, superseded_by from memory where scope = ? and changed"
                + " > ? order by id")) {
      Sql.bind(statement, id, seen);
      statement.setFetchSize(500);
      try (ResultSet row = statement.executeQuery()) {
        while (row.next()) {
          if (row.getString(4) == null || row.getObject(5) != null) {
            index.remove(row.getLong(1));
          } else {
            index.put(
                row.getLong(1),
                note(row.getBytes(2)),
                model.equals(row.getString(4)) ? open(row.getBytes(3)) : new byte[0]);
          }
        }
      }
    }
  }

  void embed(long memory, byte[] vector, String model) throws SQLException {
    Sql.update(
        c,
        "update memory set vector = ?, model = ?, changed = ? where scope = ? and id = ? and note"
            + " is not null",
        close(vector),
        model,
        changes,
        id,
        memory);
  }

  private Note note(byte[] closed) {
    return Sql.read(new String(open(closed), StandardCharsets.UTF_8), Note.class);
  }

  private byte[] open(byte[] closed) {
    return seal.map(it -> it.open(closed)).orElse(closed);
  }

  private byte[] close(byte[] plain) {
    return seal.map(it -> it.close(plain)).orElse(plain);
  }
}
