package io.signalbox.runtime.view;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Places;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.run.Turn;
import io.signalbox.protocol.view.ViewQuery;
import io.signalbox.protocol.view.ViewQuery.Reply;
import io.signalbox.runtime.seal.ContentKeys;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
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
  private static final Duration AGAIN = Duration.ofSeconds(2);
  private static final int MOST_EVENTS = 2_000;
  private static final long MOST_BEHIND = 100_000;

  private final Logger log;
  private final Database database;
  private final ViewSettings settings;
  private final ContentKeys keys;
  private final Places places;

  /** Diagnoses have their own limit, because each holds two complete histories in memory. */
  private final Places diagnoses;

  private ViewActor(ActorContext<ViewQuery> context, Database database, ViewSettings settings) {
    this.log = context.getLog();
    this.database = database;
    this.settings = settings;
    this.keys = ContentKeys.of(Adapter.toClassic(context.getSystem()));
    this.places = new Places(settings.queriesAtOnce());
    this.diagnoses = new Places(2, settings.queriesAtOnce());
  }

  public static Behavior<ViewQuery> create(Database database, ViewSettings settings) {
    return Behaviors.setup(
        context -> {
          ViewActor actor = new ViewActor(context, database, settings);
          return Behaviors.receive(ViewQuery.class).onAnyMessage(actor::on).build();
        });
  }

  private Behavior<ViewQuery> on(ViewQuery query) {
    switch (query) {
      case ViewQuery.ListRuns it -> answer(it.tenant(), it.replyTo(), c -> RunList.page(c, it));
      case ViewQuery.ListApprovals it ->
          answer(it.tenant(), it.replyTo(), c -> ApprovalList.page(c, it));
      case ViewQuery.GetApproval it ->
          answer(it.tenant(), it.replyTo(), c -> ApprovalList.one(c, it));
      case ViewQuery.ListDecidable it ->
          answer(it.by().tenant(), it.replyTo(), c -> Decidable.page(c, it));
      case ViewQuery.Summarize it -> answer(it.by().tenant(), it.replyTo(), c -> Summary.of(c, it));
      case ViewQuery.ListSchedules it ->
          answer(it.tenant(), it.replyTo(), c -> ScheduleList.page(c, it));
      case ViewQuery.ListSessions it ->
          answer(it.tenant(), it.replyTo(), c -> SessionList.page(c, it));
      case ViewQuery.ListSearches it ->
          answer(it.by().tenant(), it.replyTo(), c -> new SavedSearches(c, it.by()).all());
      case ViewQuery.SaveSearch it ->
          answer(
              it.by().tenant(), it.replyTo(), c -> new SavedSearches(c, it.by()).save(it.search()));
      case ViewQuery.ForgetSearch it ->
          answer(
              it.by().tenant(), it.replyTo(), c -> new SavedSearches(c, it.by()).forget(it.id()));
      case ViewQuery.Places it -> answer(it.tenant(), it.replyTo(), c -> RunPlaces.of(c, it));
      case ViewQuery.History it -> answer(it.run().tenant(), it.replyTo(), c -> history(c, it));
      case ViewQuery.Diagnose it ->
          answer(
              diagnoses,
              it.run().tenant(),
              it.replyTo(),
              c -> new Diagnoses(c, keys).of(it).orElseGet(() -> unknown(it.run())));
      case ViewQuery.ListChanges it -> answer(it.tenant(), it.replyTo(), c -> Changes.since(c, it));
      case ViewQuery.Trace it -> answer(it.run().tenant(), it.replyTo(), c -> trace(c, it.run()));
      // Readiness must not depend on how many queries are running.
      case ViewQuery.Lag it -> read(it.replyTo(), ViewActor::lag, () -> {});
    }
    return Behaviors.same();
  }

  private void answer(String tenant, ActorRef<Reply> replyTo, Database.Work<Reply> work) {
    answer(places, tenant, replyTo, work);
  }

  private void answer(
      Places places, String tenant, ActorRef<Reply> replyTo, Database.Work<Reply> work) {
    Runnable read = () -> read(replyTo, work, () -> places.leave().ifPresent(Runnable::run));
    switch (places.take(tenant, read)) {
      case FREE -> read.run();
      case IN_LINE -> {} // A query that finishes starts this one.
      case NONE -> replyTo.tell(busy("Too many lists and histories are being read. Retry later."));
    }
  }

  private void read(ActorRef<Reply> replyTo, Database.Work<Reply> work, Runnable done) {
    var _ =
        database
            .call(connection -> bounded(connection, work))
            .whenComplete(
                (reply, failure) -> {
                  replyTo.tell(failure == null ? reply : refused(failure));
                  done.run();
                });
  }

  private Reply bounded(Connection connection, Database.Work<Reply> work) throws SQLException {
    try (var statement = connection.createStatement()) {
      statement.execute("set local statement_timeout = " + settings.statementTimeout().toMillis());
    }
    return work.in(connection);
  }

  private Reply refused(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof BadQuery bad) {
      return new Reply.Refused(bad.refusal());
    }
    log.warn("Could not query the views: {}", String.valueOf(cause));
    return busy("The views cannot be read at the moment. Retry later.");
  }

  private static Reply busy(String why) {
    return new Reply.Refused(new Refusal.TooBusy(why, AGAIN));
  }

  private static Reply unknown(RunId run) {
    return new Reply.Refused(
        new Refusal.NotFound("There is no run " + run.id() + ".")
            .withCode(ErrorCode.RUN_NOT_FOUND));
  }

  private Reply history(Connection connection, ViewQuery.History query) throws SQLException {
    RunJournal journal = new RunJournal(connection, keys, query.run());
    long last = journal.last();
    if (last == 0) {
      return unknown(query.run());
    }
    int limit = Math.clamp(query.limit(), 1, MOST_EVENTS);
    RunJournal.Slice slice = journal.slice(last, Math.max(0, query.after()), limit);
    return new Reply.Events(slice.events(), slice.more(), slice.ended());
  }

  private Reply trace(Connection connection, RunId run) throws SQLException {
    int most = settings.traceRows();
    RunJournal journal = new RunJournal(connection, keys, run);
    List<Turn> turns = journal.turns(1, most);
    if (turns.isEmpty()) {
      return unknown(run);
    }
    Trace trace = new Trace(run, turns.getFirst());
    int row = 1;
    while (!turns.isEmpty() && row <= most && !trace.full()) {
      turns.forEach(trace::take);
      row += turns.size();
      turns = journal.turns(row, Math.max(1, most - row + 1));
    }
    boolean cut = !turns.isEmpty();
    for (Map.Entry<String, SessionId> message : trace.messages().entrySet()) {
      trace.tell(message.getKey(), journal.exchange(message.getValue(), message.getKey(), most));
    }
    return new Reply.Spans(trace.json(cut));
  }

  private static Reply lag(Connection connection) throws SQLException {
    Sql.planAnew(connection);
    return Rows.all(
            connection,
            """
            select o.fault, (select count(*) from (select 1 from event_journal_live j
                where (j.xid, j.ordering) > (o.xid, o.ordering)
                order by j.xid, j.ordering limit ?) as behind),
                   (select count(*) from run_view
                    where jsonb_path_exists(waiting_for, '$[*] ? (@ starts with "outcome ")'))
            from view_offset o where o.name = 'views'
            """,
            statement -> statement.setLong(1, MOST_BEHIND),
            row -> {
              String fault = row.getString(1);
              return fault == null
                  ? (Reply) new Reply.Behind(row.getLong(2), row.getLong(3))
                  : busy("The views have stopped: " + fault);
            })
        .stream()
        .findFirst()
        .orElseGet(() -> busy("The views have lost their offset."));
  }
}
