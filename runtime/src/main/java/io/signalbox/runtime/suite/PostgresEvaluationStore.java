package io.signalbox.runtime.suite;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.suite.Evaluation;
import io.signalbox.protocol.suite.EvaluationStore;
import io.signalbox.protocol.suite.SuiteCase;
import io.signalbox.protocol.suite.Trial;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Keeps evaluations in the tables {@code evaluation} and {@code evaluation_trial}. */
public record PostgresEvaluationStore(Database database, ContentKeyStore keys)
    implements EvaluationStore {
  private static final String LEASE_END = "now() + ? * interval '1 millisecond'";
  private static final String IS_OPEN = "status in ('pending', 'running')";

  private static final String SELECT =
      """
      select id, suite, suite_revision, settings, detail, started_by, started_at, ended_at,
        case when status = 'running' and lease_until <= now() then 'interrupted' else status end as shown
      from evaluation where tenant = ? and
      """;

  private static final String PAGE =
      " and (? = '' or (started_at, id) < (select started_at, id from evaluation where id = ?))"
          + " order by started_at desc, id desc limit ?";

  private static final String COMPARES_THREAD =
      """
      suite is null and settings #>> '{subject,name}' = ? and exists (
        select from evaluation_trial t join suite_case c on c.id = t.case_id
        where t.evaluation = evaluation.id and t.number = 1 and c.status = 'ready')
      """;

  /** The repeats of a case are spread out, so that every case has run once before a budget ends. */
  private static final String INSERT_TRIALS =
      """
      insert into evaluation_trial (evaluation, number, case_id, case_name, repeat)
      select ?, row_number() over (order by r, c.position), c.id, c.name, r
      from unnest(cast(? as text[]), cast(? as text[])) with ordinality c (id, name, position), generate_series(1, ?) r
      """;

  @Override
  public void create(String tenant, Evaluation evaluation, List<SuiteCase> cases, Lease lease) {
    String suite = evaluation.suite().orElse("");
    database.callOrRefuse(
        connection -> {
          SuiteCaseEraser.lock(connection, tenant);
          Sql.update(
              connection,
              "insert into evaluation (id, tenant, suite, suite_revision, settings, status, driver, lease_until, started_by)"
                  + " values (?, ?, nullif(?, ''), ?, cast(? as json), 'running', ?, "
                  + LEASE_END
                  + ", ?)",
              evaluation.id(),
              tenant,
              suite,
              evaluation.suiteRevision(),
              Json.tree(evaluation.settings()).toString(),
              lease.driver(),
              lease.length().toMillis(),
              evaluation.startedBy());
          Sql.update(
              connection,
              INSERT_TRIALS,
              evaluation.id(),
              Sql.textArray(connection, cases, SuiteCase::id),
              Sql.textArray(connection, cases, SuiteCase::name),
              evaluation.settings().repeats());
          new EvaluationRemover(connection, tenant).prune(evaluation.suite());
          return true;
        });
  }

  @Override
  public Optional<Evaluation> find(String tenant, String id) {
    return query("id = ?", tenant, id).stream().findFirst();
  }

  @Override
  public List<Evaluation> list(String tenant, String suite, Optional<String> before, int limit) {
    return query("suite = ?" + PAGE, tenant, suite, before.orElse(""), before.orElse(""), limit);
  }

  @Override
  public List<Evaluation> listComparisons(
      String tenant, String thread, Optional<String> before, int limit) {
    return query(
        COMPARES_THREAD + PAGE, tenant, thread, before.orElse(""), before.orElse(""), limit);
  }

  private List<Evaluation> query(String condition, Object... values) {
    return database.callOrRefuse(
        it ->
            Sql.query(
                it,
                SELECT + condition,
                row ->
                    new Evaluation(
                        row.getString(1),
                        Optional.ofNullable(row.getString(2)),
                        row.getString(3),
                        Sql.parseJson(row.getString(4), Evaluation.Settings.class),
                        Evaluation.Status.valueOf(row.getString("shown").toUpperCase(Locale.ROOT)),
                        Optional.ofNullable(row.getString(5)),
                        row.getString(6),
                        Sql.optionalInstant(row, "started_at").orElseThrow(),
                        Sql.optionalInstant(row, "ended_at")),
                values));
  }

  @Override
  public List<Tally> tally(String id) {
    return database.callOrRefuse(it -> TrialQueries.tally(it, id));
  }

  @Override
  public long costMicros(String id) {
    return database
        .callOrRefuse(
            it ->
                Sql.query(
                    it,
                    "select coalesce(sum(cost_micros), 0) from evaluation_trial where evaluation = ? and cost_micros > 0",
                    row -> row.getLong(1),
                    id))
        .getFirst();
  }

  @Override
  public List<Trial> listTrials(String id, int after, int limit) {
    return database.callOrRefuse(
        connection ->
            Sql.query(
                connection,
                "select t.*, k.master, k.wrapped from evaluation_trial t left join content_key k"
                    + " on t.result is not null and k.persistence_id = 'suite-case|' || t.case_id"
                    + " where evaluation = ? and number > ? order by number limit ?",
                row -> TrialQueries.readTrial(row, keys),
                id,
                after,
                limit));
  }

  @Override
  public List<Integer> listNumbers(String id, Trial.Status status) {
    return database.callOrRefuse(it -> TrialQueries.listNumbers(it, id, status));
  }

  @Override
  public boolean renew(String id, Lease lease) {
    return update(
        "update evaluation set lease_until = "
            + LEASE_END
            + " where id = ? and status = 'running' and driver = ?",
        lease.length().toMillis(),
        id,
        lease.driver());
  }

  @Override
  public void interrupt(String id, String driver, String detail) {
    update(
        "update evaluation set lease_until = now(), driver = '', detail = ? where id = ? and status = 'running' and driver = ?",
        detail,
        id,
        driver);
  }

  @Override
  public boolean resume(String id, Lease lease) {
    return update(
        "update evaluation set driver = ?, detail = null, lease_until = "
            + LEASE_END
            + " where id = ? and status = 'running' and lease_until <= now()",
        lease.driver(),
        lease.length().toMillis(),
        id);
  }

  @Override
  public boolean startTrial(String id, int number, int lastAttempt) {
    return update(
        "update evaluation_trial set status = 'running', attempt = attempt + 1, started_at = now()"
            + " where evaluation = ? and number = ? and attempt = ? and "
            + IS_OPEN,
        id,
        number,
        lastAttempt);
  }

  @Override
  public void addCost(String id, int number, long costMicros) {
    update(
        "update evaluation_trial set cost_micros = cost_micros + ? where evaluation = ? and number = ?",
        costMicros,
        id,
        number);
  }

  @Override
  public void finishTrial(String id, Trial trial, Trial.Result result) {
    database.callOrRefuse(
        connection -> {
          boolean hasCase =
              !Sql.query(
                      connection,
                      "select 1 from suite_case where id = ? and status = 'ready' for share",
                      _ -> true,
                      trial.caseId())
                  .isEmpty();
          // The lock makes the last of several parallel trials see the results of the others.
          if (!lock(connection, id)) {
            return 0;
          }
          byte[] content =
              hasCase && result.content().isPresent()
                  ? CaseContentCodec.load(connection, keys, trial.caseId())
                      .encode(result.content().get())
                  : new byte[0];
          Sql.update(
              connection,
              "update evaluation_trial set status = ?, detail = nullif(?, ''), cost_micros = cost_micros + ?, ended_at = now(),"
                  + " result = nullif(?, cast('' as bytea)) where evaluation = ? and number = ? and attempt = ? and "
                  + IS_OPEN,
              result.status().text(),
              result.detail().orElse(""),
              result.costMicros(),
              content,
              id,
              trial.number(),
              trial.attempt());
          return Sql.update(
              connection,
              "update evaluation set status = 'completed', detail = null, ended_at = now() where id = ? and status = 'running' and"
                  // The open trials are the last ones, so this order finds one at once.
                  + " (select max(number) from evaluation_trial where evaluation = ? and "
                  + IS_OPEN
                  + ") is null",
              id,
              id);
        });
  }

  @Override
  public List<Integer> cancel(String id, String detail) {
    return database.callOrRefuse(
        connection -> {
          lock(connection, id);
          List<Integer> running = TrialQueries.listNumbers(connection, id, Trial.Status.RUNNING);
          Sql.update(
              connection,
              "update evaluation set status = 'cancelled', detail = ?, ended_at = now() where id = ? and status = 'running'",
              detail,
              id);
          Sql.update(
              connection,
              "update evaluation_trial set status = 'skipped', detail = ?, ended_at = now() where evaluation = ? and "
                  + IS_OPEN,
              detail,
              id);
          return running;
        });
  }

  @Override
  public void delete(String tenant, String id) {
    database.callOrRefuse(
        connection -> {
          SuiteCaseEraser.lock(connection, tenant);
          new EvaluationRemover(connection, tenant).delete(id);
          return true;
        });
  }

  /** Locks an evaluation, and returns whether it has a driver. */
  private static boolean lock(Connection connection, String id) throws SQLException {
    return Sql.query(
            connection,
            "select driver <> '' from evaluation where id = ? for no key update",
            row -> row.getBoolean(1),
            id)
        .contains(true);
  }

  private boolean update(String statement, Object... values) {
    return database.callOrRefuse(it -> Sql.update(it, statement, values)) > 0;
  }
}
