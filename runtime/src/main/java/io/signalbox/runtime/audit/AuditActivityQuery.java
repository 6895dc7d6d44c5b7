package io.signalbox.runtime.audit;

import io.signalbox.protocol.audit.AuditActivity;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;

/** Finds the distinct calls, changes of resources and controls of runs in the audit log. */
final class AuditActivityQuery {
  private static final String QUERY =
      """
      select actor, action, target, null as starter from %s e
      where tenant = ? and at >= ? and result = 'done'
        and (action in ('model.call', 'tool.call', 'agent.call', 'run.start') or starts_with(target, '/v1/'))
      union
      select e.actor, e.action, '', h.started_by from audit_entry e join entity_head h using (persistence_id)
      where e.tenant = ? and e.at >= ? and h.started_by <> e.actor
        and e.action in ('run.cancelled', 'run.suspended', 'run.resumed', 'run.retried', 'run.migrated', 'call.resolved')
      order by 1, 2, 3 limit ?
      """
          .formatted(AuditSource.ALL);

  private AuditActivityQuery() {}

  static List<AuditActivity> find(Connection connection, String tenant, Instant from, int limit)
      throws SQLException {
    return Sql.query(
        connection,
        QUERY,
        row ->
            new AuditActivity(
                row.getString("actor"),
                row.getString("action"),
                row.getString("target"),
                Sql.optionalText(row, "starter")),
        tenant,
        from,
        tenant,
        from,
        limit);
  }
}
