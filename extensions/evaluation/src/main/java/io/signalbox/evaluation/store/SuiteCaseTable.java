package io.signalbox.evaluation.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.erasure.CaseContentCodec;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Reads and writes the cases of one tenant, in the transaction of the given connection. */
record SuiteCaseTable(Connection connection, ContentKeyStore keys, String tenant) {
  private static final String SELECT =
      "select id, name, status, source_kind, source_id, model_calls, tool_calls, created_at from suite_case where tenant = ? and ";

  private static final String UPSERT =
      """
      insert into suite_case (id, tenant, suite, name, status, source_kind, source_id, model_calls, tool_calls)
      values (?, ?, nullif(?, ''), ?, 'missing', ?, ?, ?, ?)
      on conflict (tenant, suite, name) do update set source_kind = excluded.source_kind,
        source_id = excluded.source_id, model_calls = excluded.model_calls, tool_calls = excluded.tool_calls
      returning id
      """;

  /** The threads and labels are copied now, because retention removes them before the case. */
  private static final String LINK =
      """
      with runs as (select unnest(cast(? as text[])) as id),
        threads as (select distinct t.id, t.name from runs r join model_call c on c.run = r.id
          join model_thread t on t.id = c.thread where c.tenant = ?),
        sources as (select 'run:' || r.id as source, v.labels from runs r
            left join run_view v on v.tenant = ? and v.id = r.id
          union all select 'thread:' || replace(cast(id as text), '-', ''), null from threads
          union all select 'thread-name:' || name, null from threads where name is not null
          union all select ?, null
          union all select 'session:' || unnest(cast(? as text[])), null)
      insert into suite_case_source select ?, ?, source, labels from sources on conflict do nothing
      """;

  List<SuiteCase> query(String condition, Object... values) throws SQLException {
    return Sql.query(
        connection,
        SELECT + condition,
        row ->
            new SuiteCase(
                row.getString("id"),
                row.getString("name"),
                SuiteCase.Status.valueOf(row.getString("status").toUpperCase(Locale.ROOT)),
                new SuiteCase.Source(row.getString("source_kind"), row.getString("source_id")),
                row.getInt("model_calls"),
                row.getInt("tool_calls"),
                Sql.instant(row, "created_at")),
        Stream.concat(Stream.of(tenant), Stream.of(values)).toArray());
  }

  Optional<JsonNode> loadContent(String id) throws SQLException {
    return CaseContentCodec.loadContent(connection, keys, tenant, id);
  }

  /** Creates or locks the row of a case, and returns its ID. A new case has no content yet. */
  String upsert(String suite, NewSuiteCase saved) throws SQLException {
    return Sql.single(
        connection,
        UPSERT,
        row -> row.getString("id"),
        UUID.randomUUID().toString(),
        tenant,
        suite,
        saved.name(),
        saved.source().kind(),
        saved.source().id(),
        saved.modelCalls(),
        saved.toolCalls());
  }

  /** Stores the content of a locked case, and returns whether it has changed. */
  boolean storeContent(String id, JsonNode content) throws SQLException {
    CaseContentCodec codec = CaseContentCodec.loadOrCreate(connection, keys, id);
    String plain = JsonDigest.of(content);
    String digest = codec.key().map(it -> HexFormat.of().formatHex(it.hmac(plain))).orElse(plain);
    return query("id = ? and status = 'ready' and digest = ?", id, digest).isEmpty()
        && Sql.update(
                connection,
                "update suite_case set status = 'ready', digest = ?, content = ? where id = ?",
                digest,
                codec.encode(content),
                id)
            > 0;
  }

  /** Stores an imported case and the decisions in its file, and returns whether one has changed. */
  boolean storeImported(String suite, NewSuiteCase imported) throws SQLException {
    String id = upsert(suite, imported);
    ObjectNode content = Json.object().setAll((ObjectNode) imported.content());
    TextDecisions decisions = TextDecisions.readFile(JsonFieldReader.of(content));
    boolean hasChanged = storeContent(id, content.without(TextDecisions.FIELD));
    return DecisionStore.change(
            connection, keys, new DecisionStore.OfCase(suite, id), it -> it.withImported(decisions))
        || hasChanged;
  }

  /**
   * Records the sources of a case, and refuses it if one of them was erased within the given time.
   */
  void link(String id, NewSuiteCase saved, Duration age) throws SQLException {
    Sql.update(
        connection,
        LINK,
        saved.runs(),
        tenant,
        tenant,
        saved.source().kind() + ":" + saved.source().id(),
        Sql.column(saved.sessions(), it -> it.agent() + "/" + it.session()),
        id,
        tenant);
    if (Sql.exists(
        connection,
        "select 1 from suite_case_source s join suite_erased_source e using (tenant, source)"
            + " where s.case_id = ? and e.erased_at >= now() - ? * interval '1 millisecond' limit 1",
        id,
        age.toMillis())) {
      throw RefusalException.conflict(
              "A part of this %s was erased while it was being saved."
                  .formatted(saved.source().kind()))
          .withCode(ErrorCode.SUITE_CASE_UNUSABLE);
    }
  }
}
