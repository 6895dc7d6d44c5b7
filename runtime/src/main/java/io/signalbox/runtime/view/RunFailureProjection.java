package io.signalbox.runtime.view;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.view.RunDiagnosis.Alike;
import io.signalbox.runtime.storage.BulkRows;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.VisibilitySql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Records how runs faulted: the error type, its location and the deciding rule. */
final class RunFailureProjection {
  private static final int MAX_COUNTED = 1000;
  private static final int MAX_LISTED = 5;

  private static final String SIMILAR_RUNS =
      """
      select o.run from run_failure f
      join run_view v on v.tenant = f.tenant and v.id = f.run
      join run_failure o on o.tenant = f.tenant and o.failure = f.failure and o.run <> f.run
      join run_view w on w.tenant = o.tenant and w.id = o.run and w.namespace = v.namespace
        and w.workflow = v.workflow and w.status = 'faulted'
      where f.tenant = ? and f.run = ?
        and exists (select from run_view s where s.tenant = w.tenant and s.id = w.id and %s)
      order by w.started_at desc limit %d
      """;

  private static final String SIMILAR_CALLS =
      """
      with failed as (select tenant, id, error_code from logged_call where tenant = ? and id = ? and status = 'faulted')
      select o.id as run from failed f join logged_run o on o.tenant = f.tenant and o.id <> f.id
        and o.status = 'faulted' and o.error_code is not distinct from f.error_code
      where %s order by o.started_at desc limit %d
      """;

  private final Map<RunId, String> found = new HashMap<>();

  void add(RunId run, RunEventBatch batch) {
    for (RunEvent event : batch.facts()) {
      if (event instanceof RunEvent.RunFaulted(WorkflowError error)) {
        found.put(
            run,
            String.join(
                " ",
                error.type(),
                Integer.toString(error.status()),
                error.instance(),
                error.rule().orElse("")));
      }
    }
  }

  /** Writes the failures. The runs themselves must be written first. */
  void store(Connection connection) throws SQLException {
    BulkRows rows = new BulkRows(3);
    found.forEach((run, failure) -> rows.add(run.tenant(), run.id(), failure));
    rows.execute(
        connection,
        """
        insert into run_failure (tenant, run, failure)
        select row.tenant, row.run, left(row.failure, 1000)
        from %s as row (tenant, run, failure)
        join run_view v on v.tenant = row.tenant and v.id = row.run
        on conflict (tenant, run) do update set failure = excluded.failure
        """);
  }

  /** Finds other runs of the same workflow that faulted in the same way and are still faulted. */
  static Alike findSimilar(
      Connection connection, RunId run, boolean isLogged, Visibility visibility)
      throws SQLException {
    VisibilitySql.Condition searchable = OwnerColumns.SQL.searchable(visibility);
    List<String> others =
        Sql.query(
            connection,
            (isLogged ? SIMILAR_CALLS : SIMILAR_RUNS).formatted(searchable.sql(), MAX_COUNTED),
            row -> row.getString("run"),
            OwnerColumns.parameters(searchable, run.tenant(), run.id()));
    return new Alike(others.size(), others.subList(0, Math.min(MAX_LISTED, others.size())));
  }
}
