package io.signalbox.runtime.modelcall.store;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.guardrail.PseudonymStore;
import io.signalbox.protocol.guardrail.PseudonymStore.SensitiveValue;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Keeps the pseudonyms of threads, within the caller's transaction. No value is stored, only a
 * digest that is keyed with the thread's key. The rows are deleted with their thread.
 */
public record ThreadPseudonyms(ContentKeyStore keys, Connection connection) {
  /** The update changes nothing, but returns the row that another call has just inserted. */
  private static final String INSERT =
      """
      insert into thread_pseudonym (thread, kind, digest, pseudonym)
      select ?, kind, decode(digest, 'hex'), pseudonym
      from unnest(?, ?, ?) as v (kind, digest, pseudonym) order by kind, digest
      on conflict (thread, digest, kind) do update set kind = excluded.kind
      returning kind || encode(digest, 'hex') as key, pseudonym
      """;

  private static final String SELECT =
      """
      select kind || encode(digest, 'hex') as key, pseudonym from thread_pseudonym
      where thread = ? and digest = any (array(select decode(unnest(?), 'hex')))
      """;
  private static final String KEYED_THREADS =
      """
      select t.id, k.master, k.wrapped, array(select encode(digest, 'hex')
        from thread_pseudonym p where p.thread = t.id) as digests
      from model_thread t join content_key k on k.persistence_id = 'thread|' || t.id
      where t.tenant = ? and k.wrapped is not null
        and exists (select 1 from thread_pseudonym p where p.thread = t.id)
      """;
  private static final String RUNS =
      """
      select substr(run, strpos(run, '|') + 1) as run from model_request where thread = ?
      union select run from model_call where thread = ? and run is not null and response is not null
      limit ?
      """;

  /** Returns each value's pseudonym. A thread that has just been erased stores none. */
  public Map<SensitiveValue, String> assign(String thread, Set<SensitiveValue> values)
      throws SQLException {
    Optional<UUID> id = ThreadDigests.parse(thread);
    Optional<ThreadVersion> version =
        id.isEmpty() ? Optional.empty() : ThreadVersion.lock(connection, keys, id.get(), "share");
    if (version.isEmpty()) {
      return PseudonymStore.unstored(values);
    }
    Map<SensitiveValue, String> digests = new HashMap<>();
    values.forEach(it -> digests.put(it, digest(id.get(), version.get().cipher(), it.value())));
    Map<String, String> stored = query(SELECT, id.get(), Sql.column(values, digests::get));
    List<SensitiveValue> missing =
        values.stream().filter(it -> !stored.containsKey(it.kind() + digests.get(it))).toList();
    if (!missing.isEmpty()) {
      var kinds = Sql.column(missing, SensitiveValue::kind);
      var fresh = Sql.column(missing, SensitiveValue::newPseudonym);
      stored.putAll(query(INSERT, id.get(), kinds, Sql.column(missing, digests::get), fresh));
    }
    return values.stream()
        .collect(
            Collectors.toMap(
                it -> it, it -> Objects.requireNonNull(stored.get(it.kind() + digests.get(it)))));
  }

  /** Returns whether a run's request was stored with its content, and not only as metadata. */
  public boolean keepsContent(RunId run, PseudonymStore.CallScope call) throws SQLException {
    Optional<UUID> thread = ThreadDigests.parse(call.thread());
    Optional<UUID> digest = ThreadDigests.parse(call.request());
    String sql = "select 1 from model_request where thread = ? and digest = ? and run = ? and kept";
    return thread.isPresent()
        && digest.isPresent()
        && Sql.exists(connection, sql, thread.get(), digest.get(), run.text());
  }

  /** Finds the runs of the encrypted threads in which a value was redacted, up to about a limit. */
  public Set<String> findRuns(String tenant, String value, int max) throws SQLException {
    Set<String> runs = new LinkedHashSet<>();
    try (ResultSet row = Sql.open(connection, 100, KEYED_THREADS, tenant)) {
      while (runs.size() < max && row.next()) {
        UUID id = row.getObject("id", UUID.class);
        var wrapped = Optional.of(row.getBytes("wrapped"));
        String digest = digest(id, keys.unwrap(row.getString("master"), wrapped), value);
        if (Sql.texts(row, "digests").contains(digest)) {
          runs.addAll(Sql.query(connection, RUNS, it -> it.getString("run"), id, id, max));
        }
      }
    }
    return runs;
  }

  private Map<String, String> query(String sql, Object... parameters) throws SQLException {
    Map<String, String> found = new HashMap<>();
    Sql.RowHandler collect = row -> found.put(row.getString("key"), row.getString("pseudonym"));
    Sql.forEach(connection, sql, collect, parameters);
    return found;
  }

  private static String digest(UUID thread, Optional<ContentCipher> key, String value) {
    return key.map(it -> HexFormat.of().formatHex(it.hmac(value)))
        .orElseGet(() -> ThreadDigests.format(ThreadDigests.of(thread.toString(), value)));
  }
}
