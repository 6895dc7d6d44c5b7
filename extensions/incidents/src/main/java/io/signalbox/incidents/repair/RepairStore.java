package io.signalbox.incidents.repair;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.incidents.repair.Repair.State;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.runtime.access.PersonTable;
import io.signalbox.runtime.storage.AuditOutbox;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.VisibilitySql;
import io.signalbox.runtime.view.OwnerColumns;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Stores repairs and their progress. A start or an end commits with its audit entry. It blocks. */
record RepairStore(Database database) {
  static final String DUE = "select min(due_at) from repair where due_at <= now()";

  private static final String CLAIM =
      """
      with expired as (delete from repair where due_at <= now() and ended_at is not null)
      update repair set due_at = now() + interval '20 seconds' where id in (select id from repair
        where due_at <= now() and ended_at is null order by due_at limit 4 for update skip locked)
      returning request
      """;

  private static final String INSERT =
      """
      with added as (insert into repair (id, problem, request) values (?, ?, cast(? as jsonb)) on conflict do nothing returning id)
      insert into repair_run (repair, run, position) select * from added, unnest(cast(? as text[])) with ordinality
      """;

  /** One run is tried alone. Each success then allows one more at a time, up to 16. */
  private static final String ADMIT =
      """
      update repair_run set state = 'running', since = now() where repair = ? and run in (
        select run from repair_run where repair = ? and state = 'pending' order by position
        limit (select greatest(0, least(16, 1 + count(*) filter (where state = 'repaired'))
          - count(*) filter (where state = 'running')) from repair_run where repair = ?))
      """;

  private static final String LOCK =
      "select from repair where id = ? and ended_at is null for no key update";

  private static final String REPORT =
      """
      select jsonb_strip_nulls(jsonb_build_object('id', id, 'problem', problem, 'detail', detail,
        'startedBy', request #> '{caller,id}', 'workflowVersion', request #> '{version,workflow,version}',
        'status', case when detail is not null then 'stopped' when ended_at is not null then 'completed'
          when exists (select from repair_run where repair = p.id and state = 'repaired') then 'running' else 'trying' end,
        'runs', (select coalesce(jsonb_agg(r), '[]') from (select run, state, detail from repair_run
          where repair = p.id and state not in ('pending', 'repaired')
            and exists (select from run_view v where v.tenant = p.request ->> 'tenant' and v.id = run and {listed})
          order by state, position limit 100) r))) as report, started_at, ended_at
      from (select * from repair where id = ?) p
      """;

  /** A run in progress. Its fault is absent until a retry may have been sent. */
  record Item(String run, Instant since, Optional<Repair.Fault> fault) {}

  /** Stores the repair in place of an ended one, unless the problem has one in progress. */
  boolean start(Repair repair, List<String> runs) {
    AuditNote note = repair.note(repair.caller().id(), "repair.start");
    String request = Json.tree(repair).toString();
    return database.callOrRefuse(
        it -> {
          Sql.update(
              it,
              "delete from repair where problem = ? and ended_at is not null",
              repair.problem());
          int added = Sql.update(it, INSERT, repair.id(), repair.problem(), request, runs);
          if (added > 0) {
            AuditOutbox.store(it, note.with("runs", String.valueOf(added)));
          }
          return added > 0;
        });
  }

  Optional<Repair> find(String tenant, String problem) {
    String sql = "select request from repair where problem = ? and request ->> 'tenant' = ?";
    return query(sql, RepairStore::read, problem, tenant).stream().findFirst();
  }

  /** Takes the due repairs. If this node crashes, they are due again after 20 seconds. */
  List<Repair> claim() {
    return query(CLAIM, RepairStore::read);
  }

  /** Keeps the claim for longer, and returns false if the repair has ended. */
  boolean renew(Repair repair) {
    return update(
            "update repair set due_at = now() + interval '20 seconds' where id = ? and ended_at is null",
            repair.id())
        > 0;
  }

  List<String> findPending(Repair repair) {
    String sql = "select run from repair_run where repair = ? and state = 'pending'";
    return query(sql, it -> it.getString("run"), repair.id());
  }

  /** Skips the runs for these reasons, unless another node has stored its plan first. */
  void storePlan(Repair repair, Map<String, String> reasons) {
    String sql =
        """
        with planned as (update repair set request = request - 'needsPlan' where id = ? and request -> 'needsPlan' = 'true' returning id)
        update repair_run set state = 'skipped', detail = r.value from planned, jsonb_each_text(cast(? as jsonb)) r
        where repair = planned.id and run = r.key and state = 'pending'
        """;
    update(sql, repair.id(), Json.tree(reasons).toString());
  }

  /**
   * Records the unknown outcome whose call will be sent again. It returns true only once, and only
   * if the caller can have known that outcome.
   */
  boolean beginResend(Repair repair, String run, Repair.Fault fault) {
    String sql =
        """
        update repair_run set fault = cast(? as jsonb) where repair = ? and run = ? and state = 'running' and fault is null
          and (select started_at from repair p where p.id = repair_run.repair) > ?
        """;
    return update(sql, Json.tree(fault).toString(), repair.id(), run, fault.at()) > 0;
  }

  void release(Repair repair) {
    update("update repair set due_at = now() where id = ? and ended_at is null", repair.id());
  }

  /** Admits as many runs as the successes so far allow, and returns all that are in progress. */
  List<Item> admit(String id) {
    database.callOrRefuse(it -> Sql.exists(it, LOCK, id) ? Sql.update(it, ADMIT, id, id, id) : 0);
    String sql =
        "select * from repair_run where repair = ? and state = 'running' order by position";
    return query(sql, RepairStore::readItem, id);
  }

  /** Records the fault that will be retried. Returns false after a stop or another fault. */
  boolean beginRetry(Repair repair, String run, Repair.Fault fault) {
    String sql =
        "update repair_run set fault = f from cast(? as jsonb) f where repair = ? and run = ? and state = 'running' and coalesce(fault, f) = f";
    return update(sql, Json.tree(fault).toString(), repair.id(), run) > 0;
  }

  /** Returns the fault that any node has begun to retry. */
  Optional<Repair.Fault> findFault(Repair repair, String run) {
    String sql = "select * from repair_run where repair = ? and run = ?";
    return query(sql, RepairStore::readItem, repair.id(), run).stream()
        .findFirst()
        .flatMap(Item::fault);
  }

  /** Every revocation for the caller since the start counts, and any of the token that it used. */
  boolean isCallerRevoked(Repair repair) {
    String sql =
        """
        select from repair where id = ? and started_at <= any (
          select least(revoked_at, case when replaced_by is not null and expires_at <= now() then expires_at end)
          from api_key where tenant = ? and principal = ?
          union all select revoked_at from token_revocation where tenant = ? and lower(subject) = lower(?))
        union all select from token_revocation where tenant = ? and subject = ?
        """;
    String tenant = repair.tenant();
    String caller = repair.caller().id();
    return database.callOrRefuse(
        it ->
            PersonTable.isDisabled(it, tenant, caller)
                || Sql.exists(
                    it, sql, repair.id(), tenant, caller, tenant, caller, tenant, repair.token()));
  }

  /** Records the state of a run in progress, or the result of one that a stop has left. */
  void settle(Repair repair, String run, State state, String detail) {
    String sql =
        "update repair_run set state = ?, detail = nullif(?, '') where repair = ? and run = ? and (state = 'running' or (state = 'waiting' and ?))";
    update(sql, state.text(), detail, repair.id(), run, state != State.RUNNING);
  }

  /** Ends a repair once. With a reason, it counts as stopped. */
  void end(Repair repair, String actor, Optional<String> reason) {
    String end =
        "update repair set ended_at = now(), detail = ?, due_at = now() + interval '30 days' where id = ? and ended_at is null";
    String leave =
        "update repair_run set state = case when fault is null then 'pending' else 'waiting' end where repair = ? and state = 'running'";
    AuditNote note =
        repair.note(actor, "repair.end").with("runs", Json.tree(count(repair)).toString());
    database.callOrRefuse(
        it -> {
          if (Sql.update(it, end, reason, repair.id()) > 0) {
            AuditOutbox.store(it, note.with("why", reason.orElse("It has completed.")));
          }
          return Sql.update(it, leave, repair.id());
        });
  }

  /** Counts the runs in each state. */
  Map<State, Integer> count(Repair repair) {
    String sql =
        "select upper(state) as state, count(*) from repair_run where repair = ? group by 1";
    Map<State, Integer> counts = new EnumMap<>(State.class);
    Stream.of(State.values()).forEach(it -> counts.put(it, 0));
    query(sql, it -> Map.entry(it.getString("state"), it.getInt("count")), repair.id())
        .forEach(it -> counts.put(State.valueOf(it.getKey()), it.getValue()));
    return counts;
  }

  /** Describes the repair for the API. It names only the runs that the reader may list. */
  ObjectNode report(Repair repair, Visibility reader) {
    VisibilitySql.Condition listed = OwnerColumns.SQL.listed(reader);
    Object[] values = Stream.concat(listed.parameters().stream(), Stream.of(repair.id())).toArray();
    ObjectNode report =
        query(REPORT.replace("{listed}", listed.sql()), RepairStore::readReport, values).stream()
            .findFirst()
            .orElseThrow(() -> RefusalException.busy("A new repair has just started. Ask again."));
    Map<State, Integer> counts = count(repair);
    report.put("total", counts.values().stream().mapToInt(it -> it).sum());
    return report.set("counts", Json.tree(counts));
  }

  private static ObjectNode readReport(ResultSet row) throws SQLException {
    ObjectNode report = Sql.json(row, "report", ObjectNode.class);
    Sql.optionalInstant(row, "ended_at").ifPresent(it -> report.put("endedAt", it.toString()));
    return report.put("startedAt", Sql.instant(row, "started_at").toString());
  }

  private static Repair read(ResultSet row) throws SQLException {
    return Sql.json(row, "request", Repair.class);
  }

  private static Item readItem(ResultSet row) throws SQLException {
    var fault = Sql.optionalText(row, "fault").map(it -> Sql.parseJson(it, Repair.Fault.class));
    return new Item(row.getString("run"), Sql.instant(row, "since"), fault);
  }

  <T> List<T> query(String sql, Sql.RowMapper<T> mapper, Object... values) {
    return database.callOrRefuse(it -> Sql.query(it, sql, mapper, values));
  }

  private int update(String sql, Object... values) {
    return database.callOrRefuse(it -> Sql.update(it, sql, values));
  }
}
