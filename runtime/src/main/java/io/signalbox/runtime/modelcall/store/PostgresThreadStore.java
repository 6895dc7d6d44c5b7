package io.signalbox.runtime.modelcall.store;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.outage.DatabaseOutage;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.concurrent.StageFailures;
import io.signalbox.protocol.thread.HeldReplyStore;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.StoredRequest;
import io.signalbox.protocol.thread.ThreadStore;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.modelcall.store.SplitRequest.RequestBlock;
import io.signalbox.runtime.modelcall.store.SplitRequest.RequestPart;
import io.signalbox.runtime.modelcall.store.ThreadWrite.Arrival;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.DatabaseFailureMessage;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores threads in PostgreSQL. A write is planned from this node's cache and checked by the
 * statement that commits it. If the cache was incomplete or out of date, the write is planned again
 * from the database. A request therefore never refers to content that another node has removed.
 */
public final class PostgresThreadStore implements ThreadStore {
  /** Selects the starts whose calls will not report their end. */
  public static final String LOST_STARTS =
      "select id from system_call_open where due_at <= now() or not node_lives(node)";

  /** A write is rejected only when another write or a removal in its thread has succeeded. */
  private static final int MAX_ATTEMPTS = 64;

  private static final Logger LOG = LoggerFactory.getLogger(PostgresThreadStore.class);
  private static final Duration MAX_RECORD_WAIT = Duration.ofHours(1);
  private static final Executor RETRY_DELAY =
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Thread::startVirtualThread);

  private final Database database;
  private final ContentKeyStore keys;
  private final ThreadWriter writer;
  private final PastCallFinder pastCalls;
  private final ThreadCache cache = new ThreadCache();

  /** Creates a store whose commits wait for the work in the queue of {@code callers}. */
  public PostgresThreadStore(Database database, ContentKeyStore keys, Executor callers) {
    this.database = database;
    this.keys = keys;
    this.pastCalls = new PastCallFinder(database, keys);
    this.writer = new ThreadWriter(database, keys, callers);
    database.serverChanges().subscribe(cache::discard);
  }

  /** Forgets the keys of idle threads. */
  public void runMaintenance() {
    cache.expire();
  }

  @Override
  public Receipt store(Submission submission) {
    PendingRequest request = prepare(submission, false);
    return new Receipt(request.reference(), request.store());
  }

  ThreadCache cache() {
    return cache;
  }

  /** Finds the thread of a logged call's request, and stores nothing yet. */
  public PendingRequest prepare(Submission submission) {
    return prepare(submission, true);
  }

  private PendingRequest prepare(Submission submission, boolean isLogged) {
    SplitRequest split = SplitRequest.of(submission.request());
    ThreadIdentity identity = identify(submission, split);
    ChainedRequest request = ChainedRequest.of(identity.id(), split, submission.keepContent());
    return new PendingRequest(
        this, new Arrival(submission.run(), NodeClock.now()), identity, request, isLogged);
  }

  CompletionStage<Boolean> write(
      ThreadIdentity identity, Arrival arrival, ChainedRequest request, boolean isLogged) {
    return commit(
        planFromCache(identity, arrival, request, isLogged),
        connection -> planFromDatabase(connection, identity, arrival, request, isLogged));
  }

  private Optional<ThreadWrite> planFromCache(
      ThreadIdentity identity, Arrival arrival, ChainedRequest request, boolean isLogged) {
    try {
      return cache
          .find(identity.id())
          .<ThreadWrite>map(
              thread ->
                  ThreadWrite.RequestRows.plan(
                      identity,
                      thread,
                      false,
                      arrival,
                      request,
                      part -> cache.findPrefix(thread, request.chain(part))))
          .or(
              () ->
                  identity.isOpening()
                      ? Optional.of(planNewThread(identity, arrival, request, isLogged))
                      : Optional.empty());
    } catch (IllegalStateException _) {
      // Another node staged the request without blocks of which this node has not heard.
      return Optional.empty();
    }
  }

  private ThreadIdentity identify(Submission submission, SplitRequest split) {
    String tenant = submission.run().tenant();
    Owner owner = submission.owner();
    if (submission.threadName().isPresent()) {
      return ThreadIdentity.named(tenant, owner, submission.threadName().get());
    }
    var body = submission.request().body();
    JsonNode previous =
        submission.request().api() == ModelApi.ANTHROPIC
            ? body.field("thread").path("previous_message_id")
            : body.field("previous_response_id");
    return Optional.ofNullable(previous.textValue())
        .flatMap(id -> pastCalls.findCall(tenant, owner, id))
        .flatMap(ModelCallRecord::request)
        .flatMap(it -> ThreadDigests.parse(it.thread()))
        .map(id -> new ThreadIdentity(id, tenant, owner, Optional.empty(), false))
        .orElseGet(() -> ThreadIdentity.unnamed(tenant, owner, split));
  }

  private ThreadWrite planNewThread(
      ThreadIdentity identity, Arrival arrival, ChainedRequest request, boolean isLogged) {
    ThreadVersion thread = ThreadVersion.create(identity.id(), keys);
    return isLogged
        ? ThreadWrite.RequestRows.planLogged(identity, thread, arrival, request)
        : ThreadWrite.RequestRows.plan(
            identity, thread, true, arrival, request, _ -> ThreadCache.StoredPrefix.NONE);
  }

  /** Looks up what is stored. The content is encoded later, when no connection is held. */
  private Supplier<ThreadWrite> planFromDatabase(
      Connection connection,
      ThreadIdentity identity,
      Arrival arrival,
      ChainedRequest request,
      boolean isLogged)
      throws SQLException {
    Sql.forceCustomPlans(connection);
    Optional<ThreadVersion> thread = ThreadVersion.load(connection, keys, identity.id());
    if (thread.isEmpty()) {
      return () -> planNewThread(identity, arrival, request, isLogged);
    }
    ThreadContentReader reader = new ThreadContentReader(connection, thread.get());
    List<ThreadCache.StoredPrefix> stored = new ArrayList<>();
    for (RequestPart part : RequestPart.values()) {
      stored.add(reader.findPrefix(request.chain(part), cache));
    }
    return () ->
        ThreadWrite.RequestRows.plan(
            identity, thread.get(), false, arrival, request, part -> stored.get(part.index()));
  }

  @Override
  public CompletionStage<?> record(List<ModelCallRecord> attempts, Optional<Response> response) {
    return recordUntil(System.nanoTime() + MAX_RECORD_WAIT.toNanos(), attempts, response)
        .thenRun(() -> attempts.stream().findFirst().ifPresent(it -> replaceLost(it.origin())));
  }

  @Override
  public CompletionStage<?> recordStart(String node, ModelCallRecord ifLost) {
    String sql = "insert into system_call_open (id, node, entry) values (?, ?, ?)";
    return database.call(
        it -> Sql.update(it, sql, ifLost.id(), node, Json.tree(ifLost).toString()));
  }

  @Override
  public CompletionStage<?> forgetStart(String id) {
    return database.call(it -> Sql.update(it, "delete from system_call_open where id = ?", id));
  }

  /** Moves some of the starts that {@link #LOST_STARTS} finds to the call log. It blocks. */
  public void logLostStarts() {
    String sql =
        "select id, entry from system_call_open where id in (" + LOST_STARTS + " limit 100)";
    Sql.RowMapper<ModelCallRecord> read = row -> Sql.json(row, "entry", ModelCallRecord.class);
    for (ModelCallRecord lost :
        database.callOrRefuse(it -> Sql.queryReadable(it, "system_call_open", sql, read))) {
      var _ =
          Blocking.await(
              record(List.of(lost), Optional.empty()).thenCompose(_ -> forgetStart(lost.id())));
    }
  }

  /**
   * A run that cancels its call has it logged as lost, because the executor may be dead. An agent's
   * turn waits for its call instead. The caller does not wait, because the views can hold the lock.
   */
  private void replaceLost(ModelCallRecord.Origin origin) {
    if (origin.run().isPresent() && origin.agent().isEmpty()) {
      String run = origin.run().get();
      var _ =
          database
              .call(connection -> LostCallLog.withdrawEnded(connection, origin.tenant(), run))
              .exceptionally(
                  failure -> {
                    LOG.warn("A call of the run {} may also be listed as lost.", run, failure);
                    return 0;
                  });
    }
  }

  /** A reply has been paid for, so it outlasts an outage. Recording it twice changes nothing. */
  private CompletionStage<Boolean> recordUntil(
      long deadline, List<ModelCallRecord> attempts, Optional<Response> response) {
    return tryRecord(attempts, response)
        .exceptionallyCompose(
            failure ->
                DatabaseOutage.isUnavailable(failure) && System.nanoTime() - deadline < 0
                    ? CompletableFuture.completedStage(deadline)
                        .thenComposeAsync(it -> recordUntil(it, attempts, response), RETRY_DELAY)
                    : CompletableFuture.failedStage(failure));
  }

  private CompletionStage<Boolean> tryRecord(
      List<ModelCallRecord> attempts, Optional<Response> response) {
    if (attempts.isEmpty()) {
      return CompletableFuture.completedStage(true);
    }
    Optional<byte[]> body = response.flatMap(Response::body);
    Optional<UUID> thread =
        body.flatMap(_ -> attempts.getLast().request())
            .flatMap(it -> ThreadDigests.parse(it.thread()));
    Function<Optional<ThreadVersion>, ThreadWrite> plan =
        version ->
            new ThreadWrite.CallRows(
                attempts, response, version.map(it -> encode(it, body.orElseThrow())));
    if (thread.isEmpty()) {
      ThreadWrite write = plan.apply(Optional.empty());
      return commit(Optional.of(write), _ -> () -> write);
    }
    return commit(
        cache.find(thread.get()).map(it -> plan.apply(Optional.of(it))),
        connection -> {
          Optional<ThreadVersion> version = ThreadVersion.load(connection, keys, thread.get());
          return () -> plan.apply(version);
        });
  }

  private static ThreadWrite.EncodedBody encode(ThreadVersion thread, byte[] body) {
    return new ThreadWrite.EncodedBody(
        thread, SegmentCodec.encode(List.of(RequestBlock.of(body)), thread.cipher()));
  }

  /** Commits a write, which is planned from the database if there is no plan or it is rejected. */
  private CompletionStage<Boolean> commit(
      Optional<ThreadWrite> planned, Database.Work<Supplier<ThreadWrite>> planner) {
    return planned
        .map(this::submit)
        .orElseGet(() -> CompletableFuture.completedStage(false))
        .thenCompose(accepted -> retryUnless(accepted, planner, 1))
        .exceptionallyCompose(failure -> CompletableFuture.failedStage(refusal(failure)));
  }

  private CompletionStage<Boolean> retryUnless(
      boolean accepted, Database.Work<Supplier<ThreadWrite>> planner, int attempt) {
    if (accepted) {
      return CompletableFuture.completedStage(true);
    }
    if (attempt > MAX_ATTEMPTS) {
      throw new RejectedExecutionException("Too many calls are changing this thread at once.");
    }
    return database
        .call(planner)
        .thenComposeAsync(plan -> submit(plan.get()), database.threads())
        .thenCompose(result -> retryUnless(result, planner, attempt + 1));
  }

  private CompletionStage<Boolean> submit(ThreadWrite write) {
    var submitted = writer.submit(write);
    return submitted.thenApply(
        accepted -> {
          if (accepted && write instanceof ThreadWrite.RequestRows rows) {
            rows.segments().forEach(it -> cache.putSegment(rows.thread(), it.id(), it.digests()));
            cache.put(rows.thread());
          }
          return accepted;
        });
  }

  private static Throwable refusal(Throwable failure) {
    Throwable cause = StageFailures.unwrap(failure);
    if (cause instanceof RejectedExecutionException) {
      return RefusalException.busy(cause.getMessage() + " Retry later.");
    }
    if (cause instanceof SQLException sql && Database.isCausedByData(sql)) {
      return new IllegalArgumentException("The database refused a value of a model call.", sql);
    }
    if (cause instanceof SQLException) {
      LOG.warn("A model call could not be stored: {}", cause.toString());
      return RefusalException.busy(DatabaseFailureMessage.of(cause))
          .withCode(ErrorCode.DATABASE_UNAVAILABLE);
    }
    return cause;
  }

  @Override
  public Optional<ClientRequest> loadRequest(String tenant, Owner owner, StoredRequest reference) {
    return pastCalls.loadRequest(tenant, owner, reference);
  }

  @Override
  public Optional<JsonNode> loadResponse(String tenant, String thread, String responseId) {
    return pastCalls.loadResponse(tenant, thread, responseId);
  }

  @Override
  public Optional<PastCall> findByClientId(String tenant, Owner owner, String clientId) {
    return pastCalls.findByClientId(tenant, owner, clientId);
  }

  @Override
  public List<String> findUnknownClientIds(String tenant, Owner owner, List<String> clientIds) {
    return pastCalls.findUnknownClientIds(tenant, owner, clientIds);
  }

  @Override
  public HeldReplyStore heldReplies() {
    return new PostgresHeldReplyStore(database);
  }
}
