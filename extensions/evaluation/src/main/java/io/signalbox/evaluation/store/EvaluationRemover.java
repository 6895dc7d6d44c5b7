package io.signalbox.evaluation.store;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.runtime.catalog.publication.PublicationGate;
import io.signalbox.runtime.erasure.SuiteCaseEraser;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * Deletes a tenant's evaluations in the transaction of the given connection. It keeps those that a
 * legal hold covers, and those that decide a required suite. The tenant's suites must be locked.
 */
record EvaluationRemover(Connection connection, String tenant) {
  /**
   * The number of evaluations that are kept for each suite, and of model comparisons for each
   * tenant.
   */
  private static final int KEPT = 200;

  /** The subqueries below read the tenant from here, so each is executed once for a statement. */
  private static final String SCOPE = "with scope as (select cast(? as text) as tenant) ";

  /**
   * A hold keeps an evaluation if it covers a run of one of its trials. The ID of such a run begins
   * with {@code eval-} and the ID of the evaluation.
   */
  private static final String IS_HELD =
      """
      (exists (select from scope join legal_hold h using (tenant) where h.run = '' and h.namespace = '')
        or e.id in (select substr(h.run, 6, 24) from scope join legal_hold h using (tenant)
            where starts_with(h.run, 'eval-')
          union all select substr(v.id, 6, 24) from scope join legal_hold h using (tenant)
            join run_view v using (tenant, namespace) where h.run = '' and starts_with(v.id, 'eval-')))
      """;

  /** Deleting the latest result of a definition would let an earlier one count in its place. */
  private static final String DECIDES =
      """
      e.id in (select distinct on (r.kind, r.name, digest, members) o.id
        from scope join required_suite r using (tenant)
        join suite s on (s.tenant, s.name) = (r.tenant, r.suite)
        join evaluation o on (o.tenant, o.suite, o.suite_revision) = (s.tenant, s.name, s.revision),
        lateral (select o.settings #>> '{subject,digest}' as digest,
          o.settings #>> '{subject,membersDigest}' as members) subject
        where o.status = 'completed'
          and cast(o.settings as jsonb) @> jsonb_build_object('model', 'live', 'hasAllCases', true,
            'subject', jsonb_build_object('kind', r.kind, 'name', r.name))
          and
      """
          + PublicationGate.COUNTS
          + " order by r.kind, r.name, digest, members, o.started_at desc) ";

  private static final String PRUNE =
      SCOPE
          + """
          , old as (delete from evaluation e where id in (select id from scope join evaluation using (tenant)
            where coalesce(suite, '') = ? order by started_at desc offset ?)
            and (status <> 'running' or lease_until < now()) and not
          """
          + IS_HELD
          + " and not "
          + DECIDES
          + """
          returning id, suite)
          select distinct t.case_id from old join evaluation_trial t on t.evaluation = old.id where old.suite is null
          """;

  void delete(String id) throws SQLException {
    if (exists("e.id = ? and e.status = 'running'", id)) {
      throw RefusalException.conflict("The evaluation has not ended. Cancel it first.");
    }
    requireUnheld("this evaluation", "e.id = ?", id);
    if (exists("e.id = ? and " + DECIDES, id)) {
      throw RefusalException.conflict(
              "This evaluation decides whether a definition has passed its required suite. Evaluate"
                  + " that definition again, or remove the requirement first.")
          .withCode(ErrorCode.RESOURCE_IN_USE);
    }
    Sql.update(connection, "delete from evaluation where tenant = ? and id = ?", tenant, id);
  }

  void deleteAll(String suite) throws SQLException {
    requireUnheld("an evaluation of this suite", "e.suite = ?", suite);
    Sql.update(connection, "delete from evaluation where tenant = ? and suite = ?", tenant, suite);
  }

  /** Removes the oldest evaluations of a suite, or the oldest model comparisons without one. */
  void prune(Optional<String> suite) throws SQLException {
    SuiteCaseEraser eraser =
        new SuiteCaseEraser(
            connection, tenant, "system:retention", "Its model comparison was removed.");
    eraser.delete(
        Sql.query(
            connection, PRUNE, row -> row.getString("case_id"), tenant, suite.orElse(""), KEPT));
  }

  /** Fails if deleting these cases would delete the results of a held evaluation with them. */
  void requireUnheldCases(List<String> ids) throws SQLException {
    if (!ids.isEmpty()) {
      String ofCases =
          "e.id in (select evaluation from evaluation_trial where case_id = any (?) and result is not null)";
      requireUnheld("an evaluation of a case that would be deleted", ofCases, ids);
    }
  }

  private void requireUnheld(String subject, String condition, Object value) throws SQLException {
    if (exists(condition + " and " + IS_HELD, value)) {
      throw RefusalException.conflict(
              "A legal hold covers the trials of " + subject + ". Release the hold first.")
          .withCode(ErrorCode.LEGAL_HOLD);
    }
  }

  private boolean exists(String condition, Object value) throws SQLException {
    String query =
        SCOPE
            + "select 1 from scope join evaluation e using (tenant) where "
            + condition
            + " limit 1";
    return Sql.exists(connection, query, tenant, value);
  }
}
