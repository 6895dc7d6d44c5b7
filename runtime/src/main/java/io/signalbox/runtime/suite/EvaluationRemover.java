package io.signalbox.runtime.suite;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;

/** Deletes an evaluation on request, in the transaction of the given connection. */
record EvaluationRemover(Connection connection, String tenant, String id) {
  /** A hold keeps an evaluation if it covers a run of one of its trials. */
  private static final String IS_HELD =
      """
      exists (select from legal_hold h where h.tenant = e.tenant
        and (h.run = '' or starts_with(h.run, 'eval-' || e.id))
        and (h.namespace = '' or exists (select from run_view v where v.tenant = h.tenant
          and v.namespace = h.namespace and starts_with(v.id, 'eval-' || e.id))))
      """;

  /** Deleting the latest result of a definition would let an earlier one count in its place. */
  private static final String DECIDES =
      """
      e.id in (select distinct on (r.kind, r.name, o.settings #>> '{subject,digest}') o.id
        from required_suite r join suite s on (s.tenant, s.name) = (r.tenant, r.suite)
        join evaluation o on (o.tenant, o.suite, o.suite_revision) = (s.tenant, s.name, s.revision)
        where r.tenant = e.tenant and r.suite = e.suite and o.status = 'completed'
          and cast(o.settings as jsonb) @> jsonb_build_object('model', 'live', 'hasAllCases', true,
            'subject', jsonb_build_object('kind', r.kind, 'name', r.name))
          and cast(o.settings ->> 'repeats' as integer) >= r.min_repeats
        order by r.kind, r.name, o.settings #>> '{subject,digest}', o.started_at desc)
      """;

  void delete() throws SQLException {
    SuiteCaseEraser.lock(connection, tenant);
    if (matches("e.status = 'running'")) {
      throw RefusalException.conflict("The evaluation has not ended. Cancel it first.");
    }
    if (matches(IS_HELD)) {
      throw RefusalException.conflict(
              "A legal hold covers the trials of this evaluation. Release the hold first.")
          .withCode(ErrorCode.LEGAL_HOLD);
    }
    if (matches(DECIDES)) {
      throw RefusalException.conflict(
              "This evaluation decides whether a definition has passed its required suite. Evaluate"
                  + " that definition again, or remove the requirement first.")
          .withCode(ErrorCode.RESOURCE_IN_USE);
    }
    Sql.update(connection, "delete from evaluation where tenant = ? and id = ?", tenant, id);
  }

  private boolean matches(String condition) throws SQLException {
    String query = "select 1 from evaluation e where e.tenant = ? and e.id = ? and " + condition;
    return !Sql.query(connection, query, _ -> true, tenant, id).isEmpty();
  }
}
