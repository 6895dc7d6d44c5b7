package io.signalbox.runtime.view;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.OwnedNames;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.paging.ListRequest;
import io.signalbox.protocol.precondition.Precondition;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.support.concurrent.ClientPolicy;
import io.signalbox.protocol.support.concurrent.FairConcurrencyLimiter;
import io.signalbox.protocol.view.AffectedRun;
import io.signalbox.protocol.view.ApprovalInbox;
import io.signalbox.protocol.view.Views;
import io.signalbox.protocol.view.Views.Search;
import io.signalbox.protocol.view.Views.Spent;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.event.schedule.ScheduleTable;
import io.signalbox.runtime.modelcall.store.CallLogBarrier;
import io.signalbox.runtime.modelcall.store.CallOwnerColumns;
import io.signalbox.runtime.run.failover.AffectedRunTable;
import io.signalbox.runtime.run.journal.RunJournalReader;
import io.signalbox.runtime.storage.AuditOutbox;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.VisibilitySql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Answers the queries of the views from the database. */
public record PostgresViews(
    ViewQueryExecutor queries, ContentKeyStore keys, int maxTraceRows, ClientPolicy policy)
    implements Views {
  private static final int MAX_EVENTS = 2_000;
  private static final long MAX_COUNTED_LAG = 100_000;
  private static final String BACKLOG =
      "select view_backlog(" + MAX_COUNTED_LAG + ")::jsonb || view_positions() as backlog";

  /** Creates a node's views. All clients that are derived from them share their limits. */
  public static Views create(Database database, ContentKeyStore keys, ViewSettings settings) {
    int max = settings.maxConcurrentQueries();
    Duration timeout = settings.statementTimeout();
    var queries = new ViewQueryExecutor(database, timeout, new FairConcurrencyLimiter(max));
    return new PostgresViews(queries, keys, settings.traceRows(), ClientPolicy.STANDARD);
  }

  @Override
  public Views withPolicy(ClientPolicy other) {
    return new PostgresViews(queries, keys, maxTraceRows, other);
  }

  @Override
  public CompletionStage<Page<RunRow>> listRuns(
      RunFilter filter, List<String> namespaces, ListRequest page) {
    return query(filter.tenant(), it -> RunListQuery.page(it, filter, namespaces, page));
  }

  @Override
  public CompletionStage<Page<ApprovalView>> listApprovals(
      Principal by,
      Optional<String> status,
      Optional<String> run,
      int limit,
      Optional<String> cursor) {
    return query(by.tenant(), it -> ApprovalQueries.page(it, by, status, run, limit, cursor));
  }

  @Override
  public CompletionStage<ApprovalInbox> listInbox(
      Principal by, Instant now, ApprovalInbox.Query query) {
    return query(by.tenant(), it -> new ApprovalInboxReader(it, by, now).read(query));
  }

  @Override
  public CompletionStage<Optional<Instant>> findKeyRevocation(RunId run, String requester) {
    return query(run.tenant(), it -> ApprovalQueries.findKeyRevocation(it, run, requester));
  }

  @Override
  public CompletionStage<Optional<ApprovalView>> findApproval(String tenant, String id) {
    return query(tenant, it -> ApprovalQueries.find(it, tenant, id));
  }

  @Override
  public CompletionStage<Optional<String>> takeReadyTask(
      String tenant, String scope, List<String> entryPoints) {
    return query(tenant, it -> ReadyTaskProjection.take(it, tenant, scope, entryPoints));
  }

  @Override
  public CompletionStage<Summary> summarize(Principal by, Instant now) {
    Database database = queries.database();
    return policy.receive(
        after(
            CompletableFuture.runAsync(() -> CallLogBarrier.await(database), database.threads()),
            () -> queries.submit(by.tenant(), it -> OverviewQuery.of(it, by, now))));
  }

  @Override
  public CompletionStage<Events> history(RunId run, long after, int limit) {
    return query(run.tenant(), it -> readHistory(it, run, after, limit));
  }

  @Override
  public CompletionStage<JsonNode> trace(RunId run) {
    return policy.receive(
        after(loggedCall(run), () -> queries.submit(run.tenant(), it -> readTrace(it, run))));
  }

  @Override
  public CompletionStage<Optional<String>> findUnknownWrite(RunId run) {
    return query(run.tenant(), it -> new UnknownWriteFinder(it, keys).find(run));
  }

  @Override
  public CompletionStage<Changed> listChanges(Principal by, Optional<String> after) {
    return query(by.tenant(), it -> ChangeFeed.since(it, by, after));
  }

  @Override
  public CompletionStage<Page<ScheduleRow>> listSchedules(
      String tenant, Optional<List<String>> workflows, int limit, Optional<String> cursor) {
    PageQuery page = new PageQuery("schedule", "created_at", tenant);
    workflows.ifPresent(it -> page.where("id = any (?)", it));
    String columns =
        "namespace, name, version, kind, expression, case when "
            + ScheduleTable.IS_ACTIVE
            + " then next_at end as next_at, last_at, last_run, paused_at, user_paused_at, user_paused_by, "
            + ScheduleTable.PERSON
            + " as runs_for";
    return query(
        tenant,
        it -> page.read(it, columns, limit, cursor, PostgresViews::readSchedule, Page::new));
  }

  @Override
  public CompletionStage<Map<WorkflowRef, List<ScheduledRun>>> listScheduledRuns(
      String tenant, Visibility visibility, List<WorkflowRef> schedules) {
    return query(tenant, it -> RunListQuery.ofSchedules(it, tenant, visibility, schedules));
  }

  @Override
  public CompletionStage<Sessions> listSessions(
      SessionFilter filter, int limit, Optional<String> cursor) {
    return query(filter.tenant(), it -> SessionListProjection.page(it, filter, limit, cursor));
  }

  @Override
  public CompletionStage<List<Search>> listSearches(Principal by) {
    return query(by.tenant(), it -> new SavedSearchTable(it, by).list());
  }

  @Override
  public CompletionStage<?> saveSearch(Principal by, Search search) {
    Precondition precondition = Precondition.current();
    return query(
        by.tenant(),
        AuditOutbox.withEntry(it -> new SavedSearchTable(it, by).save(search, precondition)));
  }

  @Override
  public CompletionStage<?> deleteSearch(Principal by, String id) {
    Precondition precondition = Precondition.current();
    return query(
        by.tenant(),
        AuditOutbox.withEntry(it -> new SavedSearchTable(it, by).delete(id, precondition)));
  }

  @Override
  public CompletionStage<List<Owner>> findBlobOwners(String tenant, String digest) {
    return query(tenant, it -> RunNamespaceQuery.ofBlob(it, tenant, digest));
  }

  @Override
  public CompletionStage<Namespaces> findNamespaces(String tenant, List<String> runs) {
    return query(tenant, it -> RunNamespaceQuery.of(it, tenant, runs));
  }

  @Override
  public CompletionStage<Page<AffectedRun>> listAffectedRuns(
      String tenant, boolean includeClosed, long before, int limit) {
    return query(tenant, it -> AffectedRunTable.page(it, tenant, includeClosed, before, limit));
  }

  @Override
  public CompletionStage<Integer> dismissAffectedRuns(
      String tenant, boolean all, List<String> runs) {
    return query(
        tenant, AuditOutbox.withEntry(it -> AffectedRunTable.dismiss(it, tenant, all, runs)));
  }

  @Override
  public CompletionStage<Backlog> backlog() {
    var polled = queries.database().poller().register("backlog", Duration.ofSeconds(1), BACKLOG);
    Database.Work<Optional<String>> read =
        it -> Sql.single(it, BACKLOG, row -> Sql.optionalText(row, "backlog"));
    CompletionStage<Optional<String>> json =
        polled
            .recent()
            .map(it -> CompletableFuture.completedStage(it.value()))
            .orElseGet(() -> queries.execute(read));
    return policy.receive(json.thenApply(PostgresViews::parseBacklog));
  }

  private <T> CompletionStage<T> query(String tenant, Database.Work<T> work) {
    return policy.receive(queries.submit(tenant, work));
  }

  /** A client may ask about a model call as soon as it has the response. */
  private CompletionStage<?> loggedCall(RunId run) {
    return new RunJournalReader(queries.database(), keys).findLoggedCall(run);
  }

  /** After a failed wait, the query shows what is known or reports the failure of the database. */
  private static <T> CompletionStage<T> after(
      CompletionStage<?> wait, Supplier<CompletionStage<T>> query) {
    return wait.handle((_, _) -> query).thenCompose(Supplier::get);
  }

  private static RefusalException runNotFound(RunId run) {
    return RefusalException.notFound("There is no run " + run.id() + ".")
        .withCode(ErrorCode.RUN_NOT_FOUND);
  }

  private static ScheduleRow readSchedule(ResultSet row) throws SQLException {
    return new ScheduleRow(
        new WorkflowRef(
            row.getString("namespace"), row.getString("name"), row.getString("version")),
        row.getString("kind"),
        row.getString("expression"),
        Sql.optionalInstant(row, "next_at"),
        Sql.optionalInstant(row, "last_at"),
        Sql.optionalText(row, "last_run"),
        Sql.optionalText(row, "runs_for"),
        Sql.optionalInstant(row, "paused_at"),
        ScheduleTable.readPause(row));
  }

  private Events readHistory(Connection connection, RunId run, long after, int limit)
      throws SQLException {
    RunHistoryQuery journal = new RunHistoryQuery(connection, keys, run);
    long last = journal.lastRow();
    if (last == 0) {
      throw runNotFound(run);
    }
    return journal.readPage(last, Math.max(0, after), Math.clamp(limit, 1, MAX_EVENTS));
  }

  private JsonNode readTrace(Connection connection, RunId run) throws SQLException {

    RunHistoryQuery journal = new RunHistoryQuery(connection, keys, run);
    List<RunEventBatch> batches = journal.readBatches(1, maxTraceRows);
    if (batches.isEmpty()) {
      throw runNotFound(run);
    }
    RunTraceBuilder trace = new RunTraceBuilder(run, batches.getFirst());
    int row = 1;
    while (!batches.isEmpty() && row <= maxTraceRows && !trace.isFull()) {
      batches.forEach(trace::apply);
      row += batches.size();
      batches = journal.readBatches(row, Math.max(1, maxTraceRows - row + 1));
    }
    boolean truncated = !batches.isEmpty();
    for (Map.Entry<String, SessionId> message : trace.messages().entrySet()) {
      trace.addModelSpans(
          message.getKey(),
          journal.sessionBatches(message.getValue(), message.getKey(), maxTraceRows));
    }
    return trace.toJson(truncated);
  }

  private static Backlog parseBacklog(Optional<String> json) {
    record Row(
        Optional<String> fault,
        long rows,
        long unsettled,
        long ageMillis,
        long read,
        long written) {}
    Row row =
        json.map(it -> Sql.parseJson(it, Row.class))
            .orElseThrow(() -> RefusalException.busy("The views have lost their offset."));
    if (row.fault().isPresent()) {
      throw RefusalException.busy("The views have stopped: " + row.fault().get());
    }
    return new Backlog(
        row.rows(), row.unsettled(), Duration.ofMillis(row.ageMillis()), row.read(), row.written());
  }

  /** Looks up the workflows and owners of individual runs, and the owners of large values. */
  private static final class RunNamespaceQuery {
    static Views.Namespaces of(Connection connection, String tenant, List<String> runs)
        throws SQLException {
      Map<String, WorkflowRef> workflows = new HashMap<>();
      Map<String, Owner> owners = new HashMap<>();
      String sql =
          "select id, namespace, workflow, version, "
              + OwnerColumns.NAMES
              + " from any_run where tenant = ? and id = any (?)";
      Sql.RowHandler collect =
          row -> {
            workflows.put(
                row.getString("id"),
                new WorkflowRef(
                    row.getString("namespace"),
                    row.getString("workflow"),
                    row.getString("version")));
            owners.put(row.getString("id"), OwnerColumns.read(row));
          };
      Sql.forEach(connection, sql, collect, tenant, runs);
      return new Views.Namespaces(workflows, owners);
    }

    /** A conversation's ID names its run at the same position as a run's own ID does. */
    static List<Owner> ofBlob(Connection connection, String tenant, String digest)
        throws SQLException {
      String sql =
          """
              with holder as (select tenant, persistence_id as id from blob_reference where tenant = ? and digest = ?)
              select owner, owner_team, end_user from holder h
                join run_view r on r.tenant = h.tenant and r.id = split_part(h.id, '|', 3)
                where split_part(h.id, '|', 1) in ('run', 'conversation')
              union
              select owner, owner_team, end_user from holder h
                join session_view s on s.tenant = h.tenant and s.agent = split_part(h.id, '|', 3)
                  and s.id = substring(h.id from '^(?:[^|]*[|]){3}(.*)$')
                where starts_with(h.id, 'session|')
              limit 5000
              """;
      return Sql.query(connection, sql, OwnerColumns::read, tenant, digest);
    }
  }

  /** Computes a principal's overview from the views. Each count is bounded. */
  private static final class OverviewQuery {
    private static final Duration RECENT = Duration.ofHours(24);

    /**
     * Counts active runs. The status {@code waiting} comes last, so that the limit affects no other
     * status.
     */
    private static final String ACTIVE =
        """
        select status, namespace, count(*) from (
          select status, namespace from run_view
          where tenant = ? and not hidden and ended_at is null
            and status in ('running', 'suspended', 'waiting') and %s
          order by status limit 200000) as r
        group by status, namespace
        """;

    private static final String FAULTED =
        """
        select case when hidden then 'failedChats' else 'faulted' end as status, namespace, count(*) from run_view
        where tenant = ? and status = 'faulted' and ended_at >= ? and (not hidden or workflow = 'ask-agent') and %s
        group by hidden, namespace
        """;

    private static final String UNKNOWN_OUTCOMES =
        """
        select 'unknownOutcomes' as status, namespace, count(*) from run_view
        where tenant = ? and jsonb_path_exists(waiting_for, '$[*] ? (@ starts with "outcome ")') and %s
        group by namespace
        """;

    private static final String SPENT =
        """
        select agent, calls, input_tokens, output_tokens, cost_micros from agent_day
        where tenant = ? and day = ? order by cost_micros desc, calls desc, agent limit 100
        """;

    static Views.Summary of(Connection connection, Principal by, Instant now) throws SQLException {
      String tenant = by.tenant();
      Map<String, Map<String, Long>> runs = new HashMap<>();
      Visibility visibility = Visibility.of(by);
      VisibilitySql.Condition listed = OwnerColumns.SQL.listed(visibility);
      count(connection, ACTIVE, listed, runs, tenant);
      count(connection, UNKNOWN_OUTCOMES, listed, runs, tenant);
      count(connection, FAULTED, listed, runs, tenant, now.minus(RECENT));
      int approvals =
          new ApprovalInboxReader(connection, by, now)
              .read(
                  new ApprovalInbox.Query(
                      ApprovalInbox.Folder.WAITING,
                      "",
                      ListRequest.of(PageQuery.MAX_SIZE, Optional.empty())))
              .page()
              .items()
              .size();
      return new Views.Summary(
          approvals,
          runs,
          visibility.overseesAll() ? usageToday(connection, by, now) : List.of(),
          modelsToday(connection, by, now));
    }

    private static void count(
        Connection connection,
        String sql,
        VisibilitySql.Condition listed,
        Map<String, Map<String, Long>> runs,
        Object... parameters)
        throws SQLException {
      Sql.forEach(
          connection,
          sql.formatted(listed.sql()),
          row ->
              runs.computeIfAbsent(row.getString("status"), _ -> new HashMap<>())
                  .put(row.getString("namespace"), row.getLong("count")),
          OwnerColumns.parameters(listed, parameters));
    }

    private static List<Spent> usageToday(Connection connection, Principal by, Instant now)
        throws SQLException {
      Sql.RowMapper<Spent> mapper = row -> new Spent(row.getString("agent"), readUsage(row));
      return Sql.query(
          connection, SPENT, mapper, by.tenant(), LocalDate.ofInstant(now, ZoneOffset.UTC));
    }

    private static List<Views.ModelSpent> modelsToday(
        Connection connection, Principal by, Instant now) throws SQLException {
      Permissions rights = by.rights();
      VisibilitySql.Condition spending = CallOwnerColumns.SQL.spending(Visibility.of(by));
      Map<String, Usage> byModel = new TreeMap<>();
      Sql.forEach(
          connection,
          """
          select namespace, model, sum(calls) as calls, sum(input_tokens) as input_tokens,
                  sum(output_tokens) as output_tokens, sum(cost_micros) as cost_micros
          from model_usage where tenant = ? and day = ? and calls > 0 and %s
          group by namespace, model order by 6 desc, 3 desc limit 10000
          """
              .formatted(spending.sql()),
          row -> {
            if (rights.allowsIn(row.getString("namespace"), "usage:read")) {
              byModel.merge(row.getString("model"), readUsage(row), Usage::plus);
            }
          },
          OwnerColumns.parameters(spending, by.tenant(), LocalDate.ofInstant(now, ZoneOffset.UTC)));
      return byModel.entrySet().stream()
          .map(it -> new Views.ModelSpent(it.getKey(), it.getValue()))
          .sorted(Comparator.comparingLong(it -> -it.usage().costMicros()))
          .toList();
    }

    private static Usage readUsage(ResultSet row) throws SQLException {
      return new Usage(
          row.getLong("calls"),
          row.getLong("input_tokens"),
          row.getLong("output_tokens"),
          row.getLong("cost_micros"));
    }
  }

  /** Stores one principal's saved searches for runs, which no other principal can see. */
  private record SavedSearchTable(Connection connection, Principal by) {
    private static final int MAX_PER_PRINCIPAL = 50;
    private static final TypeReference<Map<String, String>> QUERY = new TypeReference<>() {};

    List<Search> list() throws SQLException {
      return query(
          "select * from saved_search where tenant = ? and principal = ? order by title, id");
    }

    List<Search> save(Search search, Precondition precondition) throws SQLException {
      lockAndCheck(search.id(), precondition);
      if (list().stream().filter(it -> !it.id().equals(search.id())).count() >= MAX_PER_PRINCIPAL) {
        throw RefusalException.conflict(
                "You can save at most " + MAX_PER_PRINCIPAL + " searches. Delete one first.")
            .withCode(ErrorCode.LIMIT_EXCEEDED);
      }
      String sql =
          """
        insert into saved_search (tenant, principal, id, title, query) values (?, ?, ?, ?, cast(? as jsonb))
        on conflict (tenant, principal, id) do update set title = excluded.title, query = excluded.query
        returning *
        """;
      return query(sql, search.id(), search.title(), ViewRows.toJson(search.query()));
    }

    private void lockAndCheck(String id, Precondition precondition) throws SQLException {
      Sql.lock(connection, by.tenant(), Precondition.SEARCH, OwnedNames.key(by.owner()));
      precondition.check(
          Precondition.SEARCH,
          () -> list().stream().filter(it -> it.id().equals(id)).findAny().map(Search::etag));
    }

    List<Search> delete(String id, Precondition precondition) throws SQLException {
      lockAndCheck(id, precondition);
      return query(
          "delete from saved_search where tenant = ? and principal = ? and id = ? returning *", id);
    }

    private List<Search> query(String sql, String... parameters) throws SQLException {
      Sql.RowMapper<Search> mapper =
          row ->
              new Search(
                  row.getString("id"),
                  row.getString("title"),
                  UnreadableRows.read(
                          "saved_search",
                          row.getString("id"),
                          () -> ViewRows.fromJson(row.getString("query"), QUERY))
                      .orElse(Map.of()));
      var owner = Stream.of(by.tenant(), OwnedNames.key(by.owner()));
      return Sql.query(
          connection, sql, mapper, Stream.concat(owner, Stream.of(parameters)).toArray());
    }
  }
}
