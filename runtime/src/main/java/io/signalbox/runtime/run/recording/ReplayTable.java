package io.signalbox.runtime.run.recording;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.recording.ReplayStore;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The tables {@code replay} and {@code replay_claim}, within one transaction. */
public record ReplayTable(Connection connection) {
  private static final String ERASE =
      """
      with gone as (update replay set content = null where tenant = ? and %s returning tenant, id, runs),
        claims as (delete from replay_claim c using gone g where (c.tenant, c.replay) = (g.tenant, g.id)),
        holders as (select 'replay|' || tenant || '|' || id as id from gone),
        decisions as (delete from text_decisions where holder in (select id from holders)),
        judges as (update suite_case_copy set due = now(), actor = 'system:retention', reason = 'Its replay was erased.'
                   where case_id in (select id from holders) and due is null),
        keys as (delete from content_key where persistence_id in (select id from holders))
      select unnest(runs) as run from gone
      """;

  /** Returns the entry of {@code sources} for a session. No run's id has this form. */
  public static String sourceOf(SessionId session) {
    return "session " + session.agent() + "/" + session.session();
  }

  /** Returns the ID of the content key of a replay. */
  public static String keyId(RunId id) {
    return "replay|" + id.text();
  }

  boolean insert(ContentKeyStore keys, RunId id, ReplayStore.Replay replay) throws SQLException {
    Recording.Source source = replay.recording().source();
    List<String> sources = new ArrayList<>(source.runs());
    if (source.kind().equals("session")) {
      sources.add("session " + source.id());
    }
    replay.sessions().orElse(List.of()).forEach(it -> sources.add(sourceOf(it)));
    Optional<ContentCipher> cipher =
        keys.isEnabled() ? Optional.of(ContentCipher.generate()) : Optional.empty();
    byte[] plain = RawJson.serialize(Json.tree(replay));
    String sql =
        "insert into replay (tenant, id, runs, sources, content, encrypted)"
            + " values (?, ?, ?, ?, ?, ?) on conflict do nothing";
    byte[] content = cipher.map(it -> it.encrypt(plain)).orElse(plain);
    boolean isSealed = cipher.isPresent();
    int inserted =
        Sql.update(
            connection, sql, id.tenant(), id.id(), replay.runs(), sources, content, isSealed);
    if (inserted == 1 && cipher.isPresent()) {
      keys.store(connection, keyId(id), cipher.get());
    }
    return inserted == 1;
  }

  boolean exists(RunId id) throws SQLException {
    return Sql.exists(
        connection, "select 1 from replay where tenant = ? and id = ?", id.tenant(), id.id());
  }

  /**
   * The state of a replay's row.
   *
   * @param version changes with every claim
   */
  record Row(String storedAt, String version) {}

  /** Locks a replay, unless its content has been erased. */
  Optional<Row> lock(RunId id) throws SQLException {
    // The journal write that follows a claim waits for the disk, and so makes the claim durable.
    return Sql.first(
        connection,
        "select created_at::text, xmin::text, set_config('synchronous_commit', 'off', true)"
            + " from replay where tenant = ? and id = ? and content is not null for no key update",
        row -> new Row(row.getString("created_at"), row.getString("xmin")),
        id.tenant(),
        id.id());
  }

  /** Returns the content of a replay that this transaction has locked. */
  byte[] content(ContentKeyStore keys, RunId id) throws SQLException {
    Map.Entry<byte[], Boolean> stored =
        Sql.single(
            connection,
            "select content, encrypted from replay where tenant = ? and id = ?",
            row -> Map.entry(row.getBytes("content"), row.getBoolean("encrypted")),
            id.tenant(),
            id.id());
    return stored.getValue()
        ? keys.of(connection, keyId(id)).orElseThrow().decrypt(stored.getKey())
        : stored.getKey();
  }

  /** Returns the step that each call has used. */
  Map<String, Integer> claims(RunId id) throws SQLException {
    String sql = "select call, step from replay_claim where tenant = ? and replay = ?";
    Sql.RowMapper<Map.Entry<String, Integer>> mapper =
        row -> Map.entry(row.getString("call"), row.getInt("step"));
    return Sql.query(connection, sql, mapper, id.tenant(), id.id()).stream()
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  /** Notes a call's step, and returns the new version of the replay's row. */
  String claim(RunId id, String call, int step) throws SQLException {
    // Writing the row changes its version, by which other nodes notice the new claim.
    String sql =
        "with claim as (insert into replay_claim values (?, ?, ?, ?))"
            + " update replay set encrypted = encrypted where tenant = ? and id = ?"
            + " returning xmin::text";
    Sql.RowMapper<String> mapper = row -> row.getString("xmin");
    return Sql.single(
        connection, sql, mapper, id.tenant(), id.id(), call, step, id.tenant(), id.id());
  }

  /** Removes the recording of the replay that began with this run, if there is one. */
  public void erase(RunId id) throws SQLException {
    Sql.execute(connection, ERASE.formatted("id = ?"), id.tenant(), id.id());
  }

  /** Removes every recording of a run or session, and returns the runs that replayed them. */
  public List<RunId> eraseCopiesOf(String tenant, String source) throws SQLException {
    String sql = ERASE.formatted("sources @> array[cast(? as text)]");
    return Sql.query(
        connection, sql, row -> new RunId(tenant, row.getString("run")), tenant, source);
  }

  void delete(RunId id) throws SQLException {
    erase(id);
    Sql.update(connection, "delete from replay where tenant = ? and id = ?", id.tenant(), id.id());
  }
}
