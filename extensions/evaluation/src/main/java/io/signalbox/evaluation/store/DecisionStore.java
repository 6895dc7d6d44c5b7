package io.signalbox.evaluation.store;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.protocol.quota.EvaluationRuns;
import io.signalbox.replay.TextDecision;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.erasure.CaseContentCodec;
import io.signalbox.runtime.run.recording.ReplayTable;
import io.signalbox.runtime.storage.AuditOutbox;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Stores the decisions on texts. They are encrypted with the key of their case, or of their replay
 * if it has no case, and the core erases them with it. A change grades the case's trials again in
 * the same transaction. Methods block, and fail with {@link RefusalException}.
 */
public record DecisionStore(Database database, ContentKeyStore keys) {
  private static final String CASE_OF_REPLAY =
      """
      select c.id, c.suite from suite_case_copy y join suite_case c on c.id = y.case_id
      where (y.tenant, y.run) = (?, ?) and (y.opened or ?) and c.suite is not null
      order by y.created_at limit 1
      """;

  /** The case or the replay with which decisions are kept. */
  public sealed interface Holder {
    /** Returns the ID of its content key. */
    String key();
  }

  /** A case of a suite. */
  public record OfCase(String suite, String id) implements Holder {
    @Override
    public String key() {
      return CaseContentCodec.keyId(id);
    }
  }

  /** A replay of something other than a case. */
  public record OfReplay(RunId run) implements Holder {
    @Override
    public String key() {
      return ReplayTable.keyId(run);
    }
  }

  /**
   * Notes that a replay was opened from this case. A trial needs no such note, because its ID is
   * never used again.
   */
  public void bind(RunId replay, String caseId) {
    String sql =
        "update suite_case_copy set opened = true where (tenant, run, case_id) = (?, ?, ?)";
    database.callOrRefuse(it -> Sql.update(it, sql, replay.tenant(), replay.id(), caseId));
  }

  public Holder findHolder(RunId replay) {
    Sql.RowMapper<Holder> holder = row -> new OfCase(row.getString("suite"), row.getString("id"));
    boolean isTrial = EvaluationRuns.isReserved(replay.id());
    return database
        .callOrRefuse(
            it -> Sql.first(it, CASE_OF_REPLAY, holder, replay.tenant(), replay.id(), isTrial))
        .orElse(new OfReplay(replay));
  }

  public TextDecisions load(Holder holder) {
    return database.callOrRefuse(it -> load(it, keys, holder.key()));
  }

  static TextDecisions load(Connection connection, ContentKeyStore keys, String key)
      throws SQLException {
    return CaseContentCodec.loadDecisions(connection, keys, key)
        .map(it -> Json.MAPPER.convertValue(it, TextDecisions.class))
        .orElse(TextDecisions.NONE);
  }

  /** Changes the decisions and audits that, or fails if their holder was erased. */
  public void change(Holder holder, AuditNote note, UnaryOperator<TextDecisions> change) {
    database.callOrRefuse(
        connection -> {
          lock(connection, holder);
          AuditOutbox.store(connection, note);
          return change(connection, keys, holder, change);
        });
  }

  /** Changes the decisions of a locked holder, and returns whether they are different now. */
  static boolean change(
      Connection connection,
      ContentKeyStore keys,
      Holder holder,
      UnaryOperator<TextDecisions> change)
      throws SQLException {
    TextDecisions before = load(connection, keys, holder.key());
    TextDecisions after = change.apply(before);
    if (after.equals(before)) {
      return false;
    }
    CaseContentCodec codec = new CaseContentCodec(keys.of(connection, holder.key()));
    String sql =
        "insert into text_decisions values (?, ?) on conflict (holder) do update set content = excluded.content";
    Sql.update(connection, sql, holder.key(), codec.encode(Json.tree(after)));
    if (holder instanceof OfCase saved) {
      Map<String, TextDecision> decisions = after.byText();
      EvaluationStore.regrade(
          connection, codec, saved.id(), it -> TrialReview.grade(it, decisions));
    }
    return true;
  }

  /** Removes a judge's decisions from all cases of a suite. The tenant's suites must be locked. */
  static void removeJudge(
      Connection connection, ContentKeyStore keys, String tenant, String suite, String judge)
      throws SQLException {
    String sql =
        "select id from suite_case c join text_decisions on holder = 'suite-case|' || id where (tenant, suite) = (?, ?) for no key update of c";
    for (String id : Sql.query(connection, sql, row -> row.getString("id"), tenant, suite)) {
      change(connection, keys, new OfCase(suite, id), it -> it.withoutJudge(judge));
    }
  }

  /** Notes that a judge's run is about to get the holder's texts, so that it is erased with it. */
  public void registerCopy(Holder holder, RunId run) {
    database.callOrRefuse(
        connection -> {
          lock(connection, holder);
          String source = holder instanceof OfCase saved ? saved.id() : holder.key();
          return Sql.update(connection, SuiteStore.INSERT_COPY, run.tenant(), run.id(), source);
        });
  }

  /** The lock waits for an erasure, and for the trials that are storing their results. */
  private static void lock(Connection connection, Holder holder) throws SQLException {
    boolean exists =
        switch (holder) {
          case OfCase it ->
              Sql.exists(
                  connection,
                  "select 1 from suite_case where id = ? and status = 'ready' for no key update",
                  it.id());
          case OfReplay(RunId run) ->
              Sql.exists(
                  connection,
                  "select 1 from replay where tenant = ? and id = ? and content is not null for no key update",
                  run.tenant(),
                  run.id());
        };
    if (!exists) {
      throw RefusalException.conflict("The recording of this replay was erased.")
          .withCode(ErrorCode.CONTENT_ERASED);
    }
  }
}
