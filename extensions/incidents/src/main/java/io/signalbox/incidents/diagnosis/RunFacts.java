package io.signalbox.incidents.diagnosis;

import io.signalbox.incidents.activity.CallSeries;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.view.CallSample;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What the views and the call log say about a run, without its journal.
 *
 * @param series the run's own subject, without a target
 * @param isLogged whether the run is a model call without a journal
 * @param isAudited whether the audit log has decisions about such a call
 * @param isChild whether the run has the label of a child, which a caller can also set
 */
public record RunFacts(
    RunId run,
    CallSeries series,
    boolean isLogged,
    boolean isAudited,
    boolean isChild,
    List<ModelUse> models) {
  /** A call fell back if its route preferred another model, or if another one had just failed. */
  private static final String SELECT =
      """
      select r.tenant, r.id, coalesce(r.owner_team, '') as team, '' as target, r.is_logged, m.*,
        exists (select from run_view v where (v.tenant, v.id) = (r.tenant, r.id) and labels ->> 'parent' is not null offset 0) as is_child,
        call_subject('', r.namespace, r.workflow, coalesce(r.owner, 'administrators'), r.owner_team) as subject
      from unnest(cast(? as text[]), cast(? as text[])) w (tenant, id)
      cross join lateral (select * from examined_run e where (e.tenant, e.id) = (w.tenant, w.id) limit 1) r
      cross join lateral (select bool_or(audited) as is_audited, coalesce(jsonb_agg(to_jsonb(u) - 'audited'), '[]') as models from (
        select coalesce(agent, '') as agent, requested_model as model, max(started_at) as at, bool_or(run_audited) as audited,
          (array_agg(error_code order by started_at desc, status))[1] as error, max(model) filter (where status = 200
            and model <> requested_model and (model <> failed_model or is_fallback(tenant, requested_model, model, started_at))) as fallback
        from (select *, lag(case when status <> 200 then model end)
            over (partition by agent, requested_model order by started_at) as failed_model
          from model_call c where c.run = r.id and c.tenant || '' = r.tenant) c
        group by 1, 2 order by 3 desc limit 50) u) m
      """;

  /**
   * The calls that an agent, or the run itself, made to one model or route.
   *
   * @param error the code of the last attempt, if that failed
   * @param fallback a model that answered in place of the preferred one
   */
  public record ModelUse(
      String agent, String model, Instant at, Optional<String> error, Optional<String> fallback) {
    String target() {
      return CallSample.targetOf(CallKind.MODEL, model, "");
    }
  }

  /** Returns those of the runs that are listed, and are neither erased nor replays. */
  public static List<RunFacts> load(Connection connection, List<RunId> runs) throws SQLException {
    var tenants = Sql.column(runs, RunId::tenant);
    var ids = Sql.column(runs, RunId::id);
    return Sql.query(connection, SELECT, RunFacts::read, tenants, ids);
  }

  private static RunFacts read(ResultSet row) throws SQLException {
    return new RunFacts(
        new RunId(row.getString("tenant"), row.getString("id")),
        CallSeries.read(row),
        row.getBoolean("is_logged"),
        row.getBoolean("is_audited"),
        row.getBoolean("is_child"),
        List.of(Sql.json(row, "models", ModelUse[].class)));
  }

  /** Returns the series of an agent of this run, or of the run itself if the name is empty. */
  CallSeries seriesOf(String agent, String target) {
    String subject = agent.isEmpty() ? series.subject() : "agent:" + agent;
    return new CallSeries(series.tenant(), series.team(), subject, target);
  }
}
