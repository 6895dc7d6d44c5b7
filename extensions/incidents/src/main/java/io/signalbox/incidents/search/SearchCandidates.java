package io.signalbox.incidents.search;

import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.view.RunSubject;
import io.signalbox.runtime.modelcall.store.CallOwnerColumns;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.VisibilitySql;
import io.signalbox.runtime.view.OwnerColumns;
import io.signalbox.runtime.view.RunListQuery;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists the model calls and the runs of a search's period. */
record SearchCandidates(Database database, IncidentSearch.Searcher searcher) {
  private static final int ROWS_PER_QUERY = 500;
  private static final String SET_TIMEOUT = "set local statement_timeout = 15000";

  /** Counting stops here, so the progress of a larger search is only an estimate. */
  private static final int MAX_COUNT = 1_000_000;

  /** Stands for the condition that selects the rows which the caller may read. */
  private static final String READABLE = "{readable}";

  private static final String CALLS =
      "from model_call c where tenant = ? and started_at >= ? and started_at < ?"
          + " and thread is not null and "
          + READABLE;

  /** A thread is searched once, at its first call in the period. */
  private static final String NEXT_CALLS =
      """
      select started_at, id, cast(thread as text), not exists (
          select 1 from model_call e where e.thread = c.thread and e.started_at >= ?
            and e.started_at <= c.started_at and (e.started_at, e.id) < (c.started_at, c.id))
                    as is_first,
        caller, team, end_user, case when error_code is not null or status >= 400 then run end as failed_run
      from (select * %s and started_at >= ? and (started_at, id) > (?, ?)
            order by started_at, id limit %d) c
      order by started_at, id
      """
          .formatted(CALLS, ROWS_PER_QUERY);

  /** The runs that began earlier and were still active are found through their status. */
  private static final String RUNS =
      """
      with earlier as materialized (
        select * from run_view where tenant = ? and started_at < ? and cast(? as boolean)
          and (status in (%s) or (status in (%s) and ended_at >= ?))),
      active as not materialized (
        select * from (select * from earlier union all
          select * from run_view where tenant = ? and started_at >= ? and started_at < ?) r where %s)
      """
          .formatted(statuses(false), statuses(true), READABLE);

  /** The run of a single model call has no content besides that of its thread. */
  private static final String NEXT_RUNS =
      RUNS
          + """
          select started_at, id, namespace, workflow, status,
            namespace = '%s' and workflow = 'ask-model' and exists (select 1 from model_call c
              where c.run = v.id and c.tenant = v.tenant and c.thread is not null) as in_thread
          from (select * from active where (started_at, id) > (?, ?)
                order by started_at, id limit %d) v
          order by started_at, id
          """
              .formatted(MessageOrigin.SYSTEM_NAMESPACE, ROWS_PER_QUERY);

  /** A thread is searched at its last call in the period, and covers the run of a single call. */
  private static final String PREVIOUS =
      """
      (select started_at, id, replace(cast(thread as text), '-', '') as thread, exists (
           select from model_call e where e.thread = c.thread and e.started_at < ?
             and e.started_at >= c.started_at and (e.started_at, e.id) > (c.started_at, c.id)) as is_covered,
         'signalbox' as namespace, 'ask-model' as workflow, caller, team, end_user, requested_model as called
       from model_call c where tenant = ? and started_at between ? and ? and (started_at, id) < (?, ?)
         and thread is not null and {calls} order by started_at desc, id desc limit 200)
      union all
      (select started_at, id, null, (namespace, workflow) = ('signalbox', 'ask-model') and exists (
           select from model_call c where c.run = run_view.id and c.tenant || '' = run_view.tenant and c.thread is not null),
         namespace, workflow, coalesce(owner, 'administrators'), owner_team, end_user, %s
       from run_view where tenant = ? and started_at between ? and ? and (started_at, id) < (?, ?)
         and {readable} order by started_at desc, id desc limit 200)
      order by started_at desc, id desc limit 200
      """
          .formatted(RunListQuery.TARGET);

  /** A model call with its thread, or else a run. It is covered if another row has its content. */
  record ContentRow(
      Instant at,
      String id,
      Optional<String> thread,
      boolean isCovered,
      String namespace,
      RunSubject subject,
      Owner owner) {}

  /**
   * A model call.
   *
   * @param newThread its thread, if it is the thread's first call in the period
   * @param failedRun its run, if the call failed; the error's text is not part of the thread
   */
  record CallRow(
      Instant startedAt,
      String id,
      Optional<String> newThread,
      Optional<String> failedRun,
      Owner owner) {}

  /** A run. {@code isInThread} is true if searching its thread covers it. */
  record RunRow(
      Instant startedAt,
      String id,
      String namespace,
      String workflow,
      String status,
      boolean isInThread) {}

  private static String statuses(boolean ended) {
    Stream<RunStatus> statuses = Stream.of(RunStatus.values()).filter(it -> it.ended() == ended);
    return statuses.map(it -> "'" + it.text() + "'").collect(Collectors.joining(", "));
  }

  /** Counts the rows that the caller may read. */
  long count(IncidentPosition period) {
    long calls = 0;
    if (searcher.readsThreads()) {
      String template = "select count(*) from (select 1 %s limit %d) c".formatted(CALLS, MAX_COUNT);
      String sql = template.replace(READABLE, readableCalls().sql());
      List<Object> range = List.of(searcher.tenant(), period.from(), period.to());
      var parameters = concat(range, readableCalls().parameters());
      calls = query(sql, row -> row.getLong("count"), parameters).getFirst();
    }
    String byNamespace =
        "select namespace, count(*) from (select namespace from active limit %d) v group by 1"
            .formatted(MAX_COUNT);
    List<Long> runCounts =
        query(
            RUNS.replace(READABLE, readableRuns().sql()) + byNamespace,
            row -> searcher.readsRunsIn(row.getString("namespace")) ? row.getLong("count") : 0,
            runParameters(period));
    return calls + runCounts.stream().mapToLong(Long::longValue).sum();
  }

  List<CallRow> nextCalls(IncidentPosition after) {
    Instant from = after.from();
    List<Object> bounds = List.of(from, searcher.tenant(), from, after.to());
    return query(
        NEXT_CALLS.replace(READABLE, readableCalls().sql()),
        row ->
            new CallRow(
                Sql.instant(row, "started_at"),
                row.getString("id"),
                row.getBoolean("is_first")
                    ? Optional.of(row.getString("thread").replace("-", ""))
                    : Optional.empty(),
                Sql.optionalText(row, "failed_run"),
                CallOwnerColumns.read(row)),
        concat(bounds, readableCalls().parameters(), List.of(after.at(), after.at(), after.id())));
  }

  /** Lists the calls and runs before a position together, from newest to oldest. */
  List<ContentRow> previous(IncidentPosition before, Visibility threadOwners) {
    VisibilitySql.Condition calls = CallOwnerColumns.SQL.readable(threadOwners);
    List<?> range =
        List.of(searcher.tenant(), before.from(), before.at(), before.at(), before.id());
    return query(
        PREVIOUS.replace("{calls}", calls.sql()).replace(READABLE, readableRuns().sql()),
        SearchCandidates::readContentRow,
        concat(
            List.of(before.to()), range, calls.parameters(), range, readableRuns().parameters()));
  }

  private static ContentRow readContentRow(ResultSet row) throws SQLException {
    return new ContentRow(
        Sql.instant(row, "started_at"),
        row.getString("id"),
        Sql.optionalText(row, "thread"),
        row.getBoolean("is_covered"),
        row.getString("namespace"),
        RunListQuery.readSubject(row),
        CallOwnerColumns.read(row));
  }

  List<RunRow> nextRuns(IncidentPosition after) {
    return query(
        NEXT_RUNS.replace(READABLE, readableRuns().sql()),
        row ->
            new RunRow(
                Sql.instant(row, "started_at"),
                row.getString("id"),
                row.getString("namespace"),
                row.getString("workflow"),
                row.getString("status"),
                row.getBoolean("in_thread")),
        Stream.concat(runParameters(after), Stream.of(after.at(), after.id())));
  }

  private Stream<?> runParameters(IncidentPosition position) {
    String tenant = searcher.tenant();
    Instant from = position.from();
    boolean includesEarlier = position.at().isBefore(from);
    return concat(
        List.of(tenant, from, includesEarlier, from, tenant, from, position.to()),
        readableRuns().parameters());
  }

  /** Returns the owner of a run, which belongs to the administrators until it is listed. */
  Owner ownerOf(String run) {
    String sql = "select owner, owner_team, end_user from any_run where tenant = ? and id = ?";
    var owners = query(sql, OwnerColumns::read, Stream.of(searcher.tenant(), run)).stream();
    return owners.findFirst().orElse(Owner.ADMINISTRATORS);
  }

  private VisibilitySql.Condition readableCalls() {
    return CallOwnerColumns.SQL.readable(searcher.runs().owners());
  }

  private VisibilitySql.Condition readableRuns() {
    return OwnerColumns.SQL.readable(searcher.runs().owners());
  }

  private static Stream<?> concat(List<?>... parameters) {
    return Stream.of(parameters).flatMap(List::stream);
  }

  private <T> List<T> query(String sql, Sql.RowMapper<T> mapper, Stream<?> parameters) {
    return database.callOrRefuse(
        connection -> {
          Sql.forceCustomPlans(connection);
          Sql.update(connection, SET_TIMEOUT);
          return Sql.query(connection, sql, mapper, parameters.toArray());
        });
  }

  /** Returns whether the list has ended. At least one row is searched, so every page advances. */
  static <T> boolean searchAll(
      Supplier<List<T>> nextRows, Consumer<T> search, BooleanSupplier isFull) {
    for (List<T> rows = nextRows.get(); !rows.isEmpty(); rows = nextRows.get()) {
      for (T row : rows) {
        search.accept(row);
        if (isFull.getAsBoolean()) {
          return false;
        }
      }
    }
    return true;
  }
}
