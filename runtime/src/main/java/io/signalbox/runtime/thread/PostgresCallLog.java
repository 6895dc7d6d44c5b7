package io.signalbox.runtime.thread;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.thread.ModelCallReference;
import io.signalbox.protocol.thread.StoredRequest;
import io.signalbox.protocol.thread.UsageQuery;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Reads the tables that {@link PostgresThreadStore} writes. */
public record PostgresCallLog(Database database, ContentKeyStore keys, CallLog.Pricing pricing)
    implements CallLog {
  private static final Page EMPTY = new Page(List.of(), Optional.empty());

  private <T> T read(Database.Work<T> work) {
    return database.callOrRefuse(
        connection -> {
          Sql.forceCustomPlans(connection);
          return work.execute(connection);
        });
  }

  @Override
  public Page listCalls(Visibility visibility, CallFilter filter, PageRequest page) {
    Optional<CallLogCursor> cursor = page.cursor().map(CallLogCursor::parse);
    return read(
        connection -> {
          SqlConditions where =
              SqlConditions.visibleTo(connection, visibility)
                  .andIf("caller = ?", filter.caller())
                  .andIf("run = ?", filter.run())
                  .andIf("status = ?", filter.status())
                  .andIf("started_at >= ?", filter.from())
                  .andIf("started_at < ?", filter.to());
          filter
              .thread()
              .ifPresent(
                  it ->
                      where.and(
                          "thread = any (cast(? as uuid[])"
                              + " || array(select id from model_thread where name = ?))",
                          ColumnArrays.literal(ThreadDigests.parse(it).stream()),
                          it));
          filter
              .id()
              .ifPresent(
                  it ->
                      where.and(
                          "(id = ? or run = ? or thread = any (cast(? as uuid[])))",
                          it,
                          it,
                          ColumnArrays.literal(ThreadDigests.parse(it).stream())));
          if (filter.failedOnly()) {
            where.and("status <> 200");
          }
          cursor.ifPresent(it -> where.and("(started_at, id) < (?, ?)", it.at(), it.id()));
          return CallLogCursor.page(
              filter.model().isPresent()
                  ? ModelCallRows.newestOfModel(
                      connection, where, filter.model().get(), page.limit() + 1)
                  : ModelCallRows.newest(connection, where, page.limit() + 1),
              page.limit(),
              ModelCallRows::toJson,
              CallLogCursor::of);
        });
  }

  @Override
  public Page listThreads(
      Visibility visibility, Optional<String> caller, Optional<String> name, PageRequest page) {
    if (!visibility.includesThreads()) {
      return EMPTY;
    }
    SqlConditions where =
        new SqlConditions(visibility.tenant()).andIf("caller = ?", caller).andIf("name = ?", name);
    page.cursor()
        .map(CallLogCursor::parse)
        .ifPresent(
            it ->
                where.and(
                    "(created_at, id) < (?, ?)",
                    it.at(),
                    ThreadDigests.parse(it.id()).orElseThrow(CallLogCursor::invalid)));
    return read(
        connection -> {
          List<Map.Entry<ThreadRow, ObjectNode>> threads = new ArrayList<>();
          for (ThreadRow thread :
              where.query(
                  connection,
                  ThreadRow.SELECT
                      + " order by created_at desc, id desc limit "
                      + (page.limit() + 1),
                  ThreadRow::read)) {
            threads.add(Map.entry(thread, thread.describe(connection)));
          }
          return CallLogCursor.page(
              threads,
              page.limit(),
              Map.Entry::getValue,
              it ->
                  new CallLogCursor(
                      it.getKey().createdAt(), ThreadDigests.format(it.getKey().id())));
        });
  }

  @Override
  public Optional<Transcript> readThread(
      Visibility visibility, String idOrName, String preferredCaller, PageRequest page) {
    if (!visibility.includesThreads()) {
      return Optional.empty();
    }
    return read(
        connection -> {
          Optional<ThreadRow> thread =
              ThreadRow.find(
                  connection, visibility.tenant(), idOrName, Optional.of(preferredCaller));
          Optional<ThreadContentReader> content =
              thread.isEmpty()
                  ? Optional.empty()
                  : ThreadContentReader.open(connection, keys, thread.get().id());
          if (content.isEmpty()) {
            return Optional.empty();
          }
          return Optional.of(
              new Transcript(
                  thread.orElseThrow().describe(connection),
                  new TranscriptReader(
                          connection, content.get(), pricing.forTenant(visibility.tenant()))
                      .read(visibility.tenant(), thread.orElseThrow().id(), page)));
        });
  }

  @Override
  public Optional<ThreadPosition> seekThread(
      Visibility visibility, String idOrName, String preferredCaller, ThreadStart start) {
    if (!visibility.includesThreads()) {
      return Optional.empty();
    }
    String tenant = visibility.tenant();
    return read(
        connection -> {
          Optional<ThreadRow> thread =
              ThreadRow.find(connection, tenant, idOrName, Optional.of(preferredCaller));
          return thread.isEmpty()
              ? Optional.empty()
              : Optional.of(new ThreadSeeker(connection, tenant, thread.get().id()).seek(start));
        });
  }

  @Override
  public Page usage(Visibility visibility, UsageQuery query, PageRequest page) {
    return read(connection -> UsageTotals.query(connection, visibility, query, page));
  }

  @Override
  public Optional<ClientRequest> loadRequestOf(RunId run, StoredRequest reference) {
    Optional<UUID> thread = ThreadDigests.parse(reference.thread());
    Optional<UUID> digest = ThreadDigests.parse(reference.digest());
    if (thread.isEmpty() || digest.isEmpty()) {
      return Optional.empty();
    }
    return read(
        connection -> {
          boolean isOfRun =
              !Sql.query(
                      connection,
                      "select 1 from model_request where thread = ? and digest = ? and run = ? limit 1",
                      _ -> true,
                      thread.get(),
                      digest.get(),
                      run.text())
                  .isEmpty();
          Optional<ThreadContentReader> content =
              isOfRun ? ThreadContentReader.open(connection, keys, thread.get()) : Optional.empty();
          return content.isEmpty() ? Optional.empty() : content.get().loadRequest(digest.get());
        });
  }

  @Override
  public Optional<PastResponse> loadResponseOf(
      RunId run, ModelCallReference.StoredResponse reference) {
    return loadResponse(run, reference, false);
  }

  @Override
  public Optional<PastResponse> loadResponseForReview(
      RunId run, ModelCallReference.StoredResponse reference) {
    return loadResponse(run, reference, true);
  }

  private Optional<PastResponse> loadResponse(
      RunId run, ModelCallReference.StoredResponse reference, boolean includeHeld) {
    SqlConditions where =
        new SqlConditions(run.tenant())
            .and("run = ?", run.id())
            .and(
                "response_key = ?",
                CallInsert.responseKey(run.tenant(), reference.thread(), reference.id()));
    return read(
        connection -> ThreadContentReader.findResponse(connection, keys, where, includeHeld));
  }
}
