package io.signalbox.runtime.memory;

import com.google.common.cache.CacheBuilder;
import io.signalbox.protocol.Refusing;
import io.signalbox.protocol.memory.Meaning;
import io.signalbox.protocol.memory.Memories;
import io.signalbox.protocol.memory.Memories.Adding;
import io.signalbox.protocol.memory.Memories.Memory;
import io.signalbox.protocol.memory.Memories.Query;
import io.signalbox.protocol.memory.MemoryScope;
import io.signalbox.protocol.memory.Note;
import io.signalbox.runtime.seal.ContentKeys;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stores memories in PostgreSQL and searches them with per-node indexes. Every search first applies
 * the changes made by any node and then reads its hits from the table, so no result comes from an
 * index alone.
 */
public final class MemoryStore implements Memories {
  /** The number of leading characters of a text that are embedded. */
  private static final int EMBEDDED = 2_000;

  private static final int INDEX_ITSELF = 8_192;
  private final Database database;
  private final ContentKeys keys;
  private final Meaning meaning;
  private final MemorySettings settings;
  private final Map<MemoryScope, Held> indexes;
  private volatile boolean embedded;

  /** The cached index of a scope. A scope that was deleted and recreated has a different id. */
  private static final class Held {
    ScopeIndex index = new ScopeIndex();
    volatile long id;
    volatile long seen = -1;
    volatile long bytes;
  }

  public MemoryStore(
      Database database, ContentKeys keys, Meaning meaning, MemorySettings settings) {
    this.database = database;
    this.keys = keys;
    this.meaning = meaning;
    this.settings = settings;
    this.indexes =
        CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumWeight((settings.cache() + INDEX_ITSELF) >> 10)
            .<MemoryScope, Held>weigher((_, it) -> (int) ((it.bytes + INDEX_ITSELF) >> 10))
            .build()
            .asMap();
  }

  @Override
  public List<Long> add(MemoryScope scope, List<Adding> notes) {
    refuseDocuments(scope);
    List<Adding> timed =
        notes.stream()
            .map(
                it ->
                    new Adding(it.key(), it.note(), it.supersedes(), it.keep().or(settings::keep)))
            .toList();
    List<byte[]> vectors = vectors(notes.stream().map(Adding::note).map(Stems::spoken));
    return database.orBusy(
        c ->
            ScopeRows.locked(c, keys, scope)
                .add(timed, vectors, meaning.model(), settings.scopeSize()));
  }

  private static void refuseDocuments(MemoryScope scope) {
    if (scope.ofDocuments()) {
      throw Refusing.invalid(
          "A knowledge scope can only be changed through its documents. Use /v1/knowledge.");
    }
  }

  /**
   * Embeds the passages now, and returns the database work that replaces the document's passages
   * with them.
   */
  public Database.Work<?> replacing(MemoryScope scope, String document, List<Note> passages) {
    List<byte[]> vectors = vectors(passages.stream().map(Stems::spoken));
    return c -> {
      ScopeRows rows = ScopeRows.locked(c, keys, scope);
      rows.forget("document = ?", document);
      return rows.add(
          passages.stream().map(it -> new Adding(UUID.randomUUID().toString(), it)).toList(),
          vectors,
          meaning.model(),
          settings.scopeSize());
    };
  }

  private List<byte[]> vectors(Stream<String> texts) {
    return meaning
        .of(texts.map(it -> it.substring(0, Math.min(it.length(), EMBEDDED))).toList())
        .stream()
        .map(Vectors::of)
        .toList();
  }

  @Override
  public List<Memory> search(List<MemoryScope> scopes, Query query) {
    if (query.text().isBlank()) {
      throw Refusing.invalid("The query is empty.");
    }
    byte[] vector = vectors(Stream.of(query.text())).getFirst();
    return scopes.stream()
        .flatMap(it -> search(it, query, vector).stream())
        .sorted(Comparator.comparing((Memory it) -> it.score().orElseThrow()).reversed())
        .limit(query.limit())
        .toList();
  }

  private List<Memory> search(MemoryScope scope, Query query, byte[] vector) {
    Held held = indexes.computeIfAbsent(scope, _ -> new Held());
    // Lock before taking a connection, so that a waiting thread does not hold one.
    synchronized (held) {
      return database.orBusy(
          c -> {
            Optional<ScopeRows> rows = current(c, scope, held);
            if (rows.isEmpty()) {
              return List.of();
            }
            Map<Long, Double> scores =
                held.index.best(query, vector, Instant.now()).stream()
                    .collect(
                        Collectors.toMap(
                            ScopeIndex.Hit::id, it -> Math.round(it.score() * 1e4) / 1e4));
            return rows
                .get()
                .read("id = any (?)", c.createArrayOf("bigint", scores.keySet().toArray()))
                .stream()
                .map(
                    it ->
                        new Memory(
                            it.scope(),
                            it.id(),
                            it.note(),
                            it.supersededBy(),
                            it.expires(),
                            it.contradicts(),
                            Optional.ofNullable(scores.get(it.id()))))
                .toList();
          });
    }
  }

  private Optional<ScopeRows> current(Connection c, MemoryScope scope, Held held)
      throws SQLException {
    Optional<ScopeRows> found = ScopeRows.of(c, keys, scope);
    if (found.isEmpty()) {
      indexes.remove(scope);
      return found;
    }
    ScopeRows rows = found.get();
    if (rows.id() != held.id || held.index.sparse()) {
      held.index = new ScopeIndex();
      held.id = rows.id();
      held.seen = -1;
    }
    if (rows.changes() != held.seen) {
      held.bytes = rows.bytes();
      indexes.put(
          scope,
          held); // Reinsert to update the weight, so that other indexes are evicted before this one
                 // grows.
      rows.tell(held.index, held.seen, meaning.model());
      held.seen = rows.changes();
    }
    return found;
  }

  private void refresh(MemoryScope scope) {
    Held held = indexes.get(scope);
    if (held != null) {
      synchronized (held) {
        database.orBusy(c -> current(c, scope, held));
      }
    }
  }

  @Override
  public List<Memory> list(MemoryScope scope, long before, int limit) {
    return read(scope, "id < ? order by id desc limit " + limit, before);
  }

  private List<Memory> read(MemoryScope scope, String condition, Object value) {
    return database.orBusy(
        c -> {
          Optional<ScopeRows> rows = ScopeRows.of(c, keys, scope);
          return rows.isEmpty() ? List.of() : rows.get().read(condition, value);
        });
  }

  @Override
  public int forget(MemoryScope scope, Optional<Long> id) {
    refuseDocuments(scope);
    int count =
        database.orBusy(
            c ->
                id.isEmpty()
                    ? forgetAll(c, scope)
                    : ScopeRows.of(c, keys, scope).isEmpty()
                        ? 0
                        : ScopeRows.locked(c, keys, scope).forget("id = ?", id.get()));
    refresh(scope);
    return count;
  }

  /** Deletes the scope and its key. Returns the number of memories deleted. */
  public int forgetAll(Connection c, MemoryScope scope) throws SQLException {
    return ScopeRows.locked(c, keys, scope).forgetAll();
  }

  @Override
  public List<String> scopes(String tenant, String after, int limit) {
    return database.orBusy(
        c ->
            Sql.all(
                c,
                "select name from memory_scope where tenant = ? and name > ? and (bytes > 0 or name"
                    + " like 'knowledge:%') order by name limit ?",
                row -> row.getString(1),
                tenant,
                after,
                limit));
  }

  /**
   * Deletes expired memories, drops from the indexes those that other nodes deleted, and re-embeds
   * a batch that a different model embedded.
   */
  public void tidy() {
    for (MemoryScope scope : having("expires <= ?", OffsetDateTime.now(ZoneOffset.UTC))) {
      database.orBusy(
          c ->
              ScopeRows.locked(c, keys, scope)
                  .forget("expires <= ?", OffsetDateTime.now(ZoneOffset.UTC)));
    }
    Map<MemoryScope, Held> all = Map.copyOf(indexes);
    if (!all.isEmpty()) {
      Set<String> same =
          Set.copyOf(
              database.orBusy(
                  c ->
                      Sql.all(
                          c,
                          "select id || '/' || changes from memory_scope where id = any (?)",
                          row -> row.getString(1),
                          c.createArrayOf(
                              "bigint", all.values().stream().map(it -> it.id).toArray()))));
      all.forEach(
          (scope, it) -> {
            if (!same.contains(it.id + "/" + it.seen)) {
              refresh(scope);
            }
          });
    }
    if (!embedded) {
      List<MemoryScope> others = having("model <> ?", meaning.model());
      others.stream().limit(5).forEach(this::embedSome);
      embedded = others.isEmpty();
    }
  }

  private List<MemoryScope> having(String condition, Object value) {
    return database.orBusy(
        c ->
            Sql.all(
                c,
                "select tenant, name from memory_scope where id in (select scope from memory where "
                    + condition
                    + " limit 1000)",
                row -> new MemoryScope(row.getString(1), row.getString(2)),
                value));
  }

  private void embedSome(MemoryScope scope) {
    List<Memory> some = read(scope, "model <> ? limit 256", meaning.model());
    List<byte[]> vectors = vectors(some.stream().map(Memory::note).map(Stems::spoken));
    database.orBusy(
        c -> {
          ScopeRows rows = ScopeRows.locked(c, keys, scope);
          for (int i = 0; i < some.size(); i++) {
            rows.embed(some.get(i).id(), vectors.get(i), meaning.model());
          }
          return rows;
        });
  }
}
