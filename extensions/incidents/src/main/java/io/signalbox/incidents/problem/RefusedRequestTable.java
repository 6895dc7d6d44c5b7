package io.signalbox.incidents.problem;

import io.signalbox.incidents.activity.CallSeries;
import io.signalbox.incidents.activity.ProblemKind;
import io.signalbox.incidents.diagnosis.Trouble;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.audit.RefusalQueue;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** Passes the refusals of all nodes to the monitor, where each takes the place of a run. */
final class RefusedRequestTable {
  /**
   * A tool is named only if its caller has used it. Otherwise a guessed name would show the changes
   * of another team's tool. A schedule counts as its workflow.
   */
  private static final String INSERT =
      """
      with added as (insert into refused_request (tenant, at, owner, team, subject, target, code, used)
        select tenant, at, owner, coalesce(team, scheduled_team, ''), caller, shown, code,
          array[shown, concat('team:', team)] || array(select 'role:' || unnest(roles))
        from jsonb_to_recordset(cast(? as jsonb))
          as r (tenant text, at timestamptz, owner text, team text, roles text[], target text, code text),
          regexp_match(r.owner, '^schedule:([^/]+)/(.+)') as flow,
          call_subject('', coalesce(flow[1], 'signalbox'), flow[2], r.owner, r.team) as caller,
          lateral (select max(d.team) as scheduled_team from definition_owner d
            where (d.tenant, d.kind, d.name) = (r.tenant, 'workflow', flow[1] || '/' || flow[2])) d,
          lateral (select case when r.target not like 'tool:%' or exists (select from call_total t where t.calls > t.failures
            and (t.tenant, t.team, t.subject, t.target) = (r.tenant, coalesce(r.team, ''), caller, r.target))
            then r.target else 'tool:(unknown)' end as shown) s returning *)
      insert into call_sample (tenant, namespace, owner, team, subject, target, at, millis, failed)
      select tenant, 'signalbox', owner, team, subject, target, at, 0, true from added
      """;

  private RefusedRequestTable() {}

  /** Stores a node's refusals with one statement. */
  static void store(Database database, List<RefusalQueue.Entry> entries) {
    if (!entries.isEmpty()) {
      database.callOrRefuse(it -> Sql.update(it, INSERT, Json.tree(entries).toString()));
    }
  }

  /** Turns the stored refusals into occurrences, and returns the problems to assess. */
  static List<ProblemTable.Candidate> record(Connection connection) throws SQLException {
    String sql = "select * from refused_request limit 10000";
    List<Trouble> troubles = Sql.query(connection, sql, RefusedRequestTable::read);
    if (troubles.isEmpty()) {
      return List.of();
    }
    var problems = ProblemTable.record(connection, troubles, List.of());
    List<String> ids = troubles.stream().map(Trouble::run).toList();
    Sql.update(connection, "delete from refused_request where id = any (?)", ids);
    return problems;
  }

  private static Trouble read(ResultSet row) throws SQLException {
    var reason = new Trouble.Reason(ProblemKind.DENIAL, row.getString("code"), Optional.empty());
    CallSeries series = CallSeries.read(row);
    boolean isOfCredential = series.target().isEmpty();
    List<String> used = isOfCredential ? List.of() : Sql.texts(row, "used");
    // A person sees that their key is refused, but a program goes on failing unnoticed.
    boolean isQuiet = isOfCredential && !row.getString("owner").startsWith(Owner.PERSON_PREFIX);
    return new Trouble(
        row.getString("id"), series, reason, Sql.instant(row, "at"), "", 1, used, isQuiet);
  }
}
