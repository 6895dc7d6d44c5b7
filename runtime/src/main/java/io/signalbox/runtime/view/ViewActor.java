package io.signalbox.runtime.view;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.support.concurrent.FairConcurrencyLimiter;
import io.signalbox.protocol.support.concurrent.StageFailures;
import io.signalbox.protocol.view.ViewQuery;
import io.signalbox.protocol.view.ViewQuery.Reply;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.failover.AffectedRunTable;
import io.signalbox.runtime.history.RunJournalReader;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.thread.CallLogBarrier;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;

/**
 * Answers view queries. Reads run outside the actor with limited concurrency, and waiting queries
 * are served round-robin by tenant. If a tenant has too many queries waiting, or the database is
 * unavailable, the reply is an immediate "too busy" refusal.
 */
public final class ViewActor {
  private static final Duration RETRY_AFTER = Duration.ofSeconds(2);
  private static final int MAX_EVENTS = 2_000;
  private static final long MAX_COUNTED_LAG = 100_000;

  private final Logger log;
  private final Database database;
  private final ViewSettings settings;
  private final ContentKeyStore keys;
  private final FairConcurrencyLimiter limiter;

  /** Diagnoses have their own limit, because each holds two complete histories in memory. */
  private final FairConcurrencyLimiter diagnosisLimiter;

  private ViewActor(ActorContext<ViewQuery> context, Database database, ViewSettings settings) {
    this.log = context.getLog();
    this.database = database;
    this.settings = settings;
    this.keys = ContentKeyStore.of(Adapter.toClassic(context.getSystem()));
    this.limiter = new FairConcurrencyLimiter(settings.maxConcurrentQueries());
    this.diagnosisLimiter = new FairConcurrencyLimiter(2, settings.maxConcurrentQueries());
  }

  public static Behavior<ViewQuery> create(Database database, ViewSettings settings) {
    return Behaviors.setup(
        context -> {
          ViewActor actor = new ViewActor(context, database, settings);
          return Behaviors.receive(ViewQuery.class).onAnyMessage(actor::onQuery).build();
        });
  }

  private Behavior<ViewQuery> onQuery(ViewQuery query) {
    // After a failure, the query shows what is known or reports the failure of the database.
    var _ = awaitCallLog(query).whenComplete((_, _) -> dispatch(query));
    return Behaviors.same();
  }

  /** A client may ask about a model call as soon as it has the response. */
  private CompletionStage<?> awaitCallLog(ViewQuery query) {
    RunJournalReader journal = new RunJournalReader(database, keys);
    return switch (query) {
      case ViewQuery.Trace it -> journal.findLoggedCall(it.run());
      case ViewQuery.Diagnose it -> journal.findLoggedCall(it.run());
      case ViewQuery.Summarize _ ->
          CompletableFuture.runAsync(() -> CallLogBarrier.await(database), database.threads());
      default -> CompletableFuture.completedStage(query);
    };
  }

  private void dispatch(ViewQuery query) {
    switch (query) {
      case ViewQuery.ListRuns it ->
          enqueue(it.tenant(), it.replyTo(), connection -> RunListQuery.page(connection, it));
      case ViewQuery.ListApprovals it ->
          enqueue(
              it.by().tenant(), it.replyTo(), connection -> ApprovalQueries.page(connection, it));
      case ViewQuery.GetApproval it ->
          enqueue(it.tenant(), it.replyTo(), connection -> ApprovalQueries.get(connection, it));
      case ViewQuery.ListDecidable it ->
          enqueue(
              it.by().tenant(),
              it.replyTo(),
              connection -> DecidableApprovalQuery.page(connection, it));
      case ViewQuery.Summarize it ->
          enqueue(it.by().tenant(), it.replyTo(), connection -> OverviewQuery.of(connection, it));
      case ViewQuery.ListSchedules it ->
          enqueue(it.tenant(), it.replyTo(), connection -> ScheduleListQuery.page(connection, it));
      case ViewQuery.ListSessions it ->
          enqueue(
              it.tenant(), it.replyTo(), connection -> SessionListProjection.page(connection, it));
      case ViewQuery.ListSearches it ->
          enqueue(
              it.by().tenant(),
              it.replyTo(),
              connection -> new SavedSearchTable(connection, it.by()).list());
      case ViewQuery.SaveSearch it ->
          enqueue(
              it.by().tenant(),
              it.replyTo(),
              connection -> new SavedSearchTable(connection, it.by()).save(it.search()));
      case ViewQuery.DeleteSearch it ->
          enqueue(
              it.by().tenant(),
              it.replyTo(),
              connection -> new SavedSearchTable(connection, it.by()).delete(it.id()));
      case ViewQuery.FindNamespaces it ->
          enqueue(it.tenant(), it.replyTo(), connection -> RunNamespaceQuery.of(connection, it));
      case ViewQuery.FindBlobOwners it ->
          enqueue(
              it.tenant(), it.replyTo(), connection -> RunNamespaceQuery.ofBlob(connection, it));
      case ViewQuery.History it ->
          enqueue(it.run().tenant(), it.replyTo(), connection -> history(connection, it));
      case ViewQuery.Diagnose it ->
          enqueue(
              diagnosisLimiter,
              it.run().tenant(),
              it.replyTo(),
              connection ->
                  new DiagnosisQuery(connection, keys)
                      .diagnose(it)
                      .orElseGet(() -> runNotFound(it.run())));
      case ViewQuery.ListChanges it ->
          enqueue(it.by().tenant(), it.replyTo(), connection -> ChangeFeed.since(connection, it));
      case ViewQuery.Trace it ->
          enqueue(it.run().tenant(), it.replyTo(), connection -> trace(connection, it.run()));
      case ViewQuery.ListAffectedRuns it ->
          enqueue(it.tenant(), it.replyTo(), connection -> AffectedRunTable.page(connection, it));
      case ViewQuery.DismissAffectedRuns it ->
          enqueue(
              it.tenant(), it.replyTo(), connection -> AffectedRunTable.dismiss(connection, it));
      // Readiness must not depend on how many queries are running.
      case ViewQuery.GetLag it -> execute(it.replyTo(), ViewActor::lag, () -> {});
    }
  }

  private void enqueue(String tenant, ActorRef<Reply> replyTo, Database.Work<Reply> work) {
    enqueue(limiter, tenant, replyTo, work);
  }

  private void enqueue(
      FairConcurrencyLimiter limiter,
      String tenant,
      ActorRef<Reply> replyTo,
      Database.Work<Reply> work) {
    Runnable read = () -> execute(replyTo, work, () -> limiter.release().ifPresent(Runnable::run));
    switch (limiter.acquire(tenant, read)) {
      case GRANTED -> read.run();
      case QUEUED -> {} // A query that finishes starts this one.
      case REJECTED ->
          replyTo.tell(busy("Too many lists and histories are being read. Retry later."));
    }
  }

  private void execute(ActorRef<Reply> replyTo, Database.Work<Reply> work, Runnable done) {
    var _ =
        database
            .call(connection -> withStatementTimeout(connection, work))
            .whenComplete(
                (reply, failure) -> {
                  replyTo.tell(failure == null ? reply : toRefusal(failure));
                  done.run();
                });
  }

  private Reply withStatementTimeout(Connection connection, Database.Work<Reply> work)
      throws SQLException {
    Sql.execute(
        connection, "set local statement_timeout = " + settings.statementTimeout().toMillis());
    return work.execute(connection);
  }

  private Reply toRefusal(Throwable failure) {
    Throwable cause = StageFailures.unwrap(failure);
    if (cause instanceof RefusalException refused) {
      return new Reply.Refused(refused.refusal());
    }
    log.warn("Could not query the views: {}", String.valueOf(cause));
    return busy("The views cannot be read at the moment. Retry later.");
  }

  private static Reply busy(String reason) {
    return new Reply.Refused(new Refusal.TooBusy(reason, RETRY_AFTER));
  }

  private static Reply runNotFound(RunId run) {
    return new Reply.Refused(
        new Refusal.NotFound("There is no run " + run.id() + ".")
            .withCode(ErrorCode.RUN_NOT_FOUND));
  }

  private Reply history(Connection connection, ViewQuery.History query) throws SQLException {
    RunHistoryQuery journal = new RunHistoryQuery(connection, keys, query.run());
    long last = journal.lastRow();
    if (last == 0) {
      return runNotFound(query.run());
    }
    int limit = Math.clamp(query.limit(), 1, MAX_EVENTS);
    RunHistoryQuery.HistoryPage page = journal.readPage(last, Math.max(0, query.after()), limit);
    return new Reply.Events(page.events(), page.more(), page.ended());
  }

  private Reply trace(Connection connection, RunId run) throws SQLException {
    int maxRows = settings.traceRows();
    RunHistoryQuery journal = new RunHistoryQuery(connection, keys, run);
    List<RunEventBatch> batches = journal.readBatches(1, maxRows);
    if (batches.isEmpty()) {
      return runNotFound(run);
    }
    RunTraceBuilder trace = new RunTraceBuilder(run, batches.getFirst());
    int row = 1;
    while (!batches.isEmpty() && row <= maxRows && !trace.isFull()) {
      batches.forEach(trace::apply);
      row += batches.size();
      batches = journal.readBatches(row, Math.max(1, maxRows - row + 1));
    }
    boolean truncated = !batches.isEmpty();
    for (Map.Entry<String, SessionId> message : trace.messages().entrySet()) {
      trace.addModelSpans(
          message.getKey(), journal.sessionBatches(message.getValue(), message.getKey(), maxRows));
    }
    return new Reply.Spans(trace.toJson(truncated));
  }

  private static Reply lag(Connection connection) throws SQLException {
    // The planner cannot know that few rows follow the offset, and would scan the whole journal.
    Sql.forceIndexScans(connection);
    return Sql.first(
            connection,
            """
            select o.fault, (select count(*) from (select 1 from event_journal_live j
                where (j.xid, j.ordering) > (o.xid, o.ordering)
                order by j.xid, j.ordering limit ?) as behind) as lag,
                   greatest(0, (select extract(epoch from now()) * 1000 - j.write_timestamp
                    from event_journal_live j where (j.xid, j.ordering) > (o.xid, o.ordering)
                    order by j.xid, j.ordering limit 1))::bigint as age_millis,
                   (select count(*) from run_view
                    where jsonb_path_exists(waiting_for, '$[*] ? (@ starts with "outcome ")')) as unknown
            from view_offset o where o.name = 'views'
            """,
            row -> {
              String fault = row.getString("fault");
              return fault == null
                  ? (Reply)
                      new Reply.Backlog(
                          row.getLong("lag"),
                          row.getLong("unknown"),
                          Duration.ofMillis(row.getLong("age_millis")))
                  : busy("The views have stopped: " + fault);
            },
            MAX_COUNTED_LAG)
        .orElseGet(() -> busy("The views have lost their offset."));
  }
}
