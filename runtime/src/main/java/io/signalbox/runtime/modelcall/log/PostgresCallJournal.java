package io.signalbox.runtime.modelcall.log;

import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.calllog.CallEnd;
import io.signalbox.protocol.calllog.CallJournal;
import io.signalbox.protocol.calllog.CallStart;
import io.signalbox.protocol.calllog.LoggedCall;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.local.TaintEvidence;
import io.signalbox.protocol.outage.DatabaseOutage;
import io.signalbox.protocol.quota.ShareCharge;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.StoredRequest;
import io.signalbox.protocol.thread.ThreadStore;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.modelcall.store.PendingRequest;
import io.signalbox.runtime.modelcall.store.PostgresThreadStore;
import io.signalbox.runtime.storage.Database;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.typed.Cluster;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The call log of one start of a node, on PostgreSQL and the node's spool. */
public final class PostgresCallJournal implements CallJournal, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(PostgresCallJournal.class);

  /** A paused server fails nothing, so a waiting call looks this often for an outage. */
  private static final Duration OUTAGE_CHECK_INTERVAL = Duration.ofMillis(100);

  /** A larger request is stored by a write of its own, so that small calls do not wait for it. */
  private static final int MAX_STAGED_REQUEST_BYTES = 1 << 20;

  private final PostgresThreadStore threads;
  private final DatabaseOutage outage;
  private final CallLogSettings settings;
  private final StagedEntryCodec codec;
  private final UnappliedEntries unapplied = new UnappliedEntries();
  private final LateFindings lateFindings = new LateFindings(Duration.ofSeconds(5));
  private final SharedTimeout outageCheck = new SharedTimeout(OUTAGE_CHECK_INTERVAL);
  private final CallLogWriter writer;
  private final CallLogWorkers workers;

  /**
   * Starts the log's threads.
   *
   * @param id identifies this start of the node, and is never used again
   */
  public PostgresCallJournal(
      long id,
      Database database,
      ContentKeyStore keys,
      PostgresThreadStore threads,
      DatabaseOutage outage,
      CallLogSettings settings) {

    this.threads = threads;
    this.outage = outage;
    this.settings = settings;
    this.codec = new StagedEntryCodec(keys);
    this.writer =
        new CallLogWriter(
            id, database, new CallSpool(settings.spoolFolder(), id), unapplied, outage.detector());
    CallLogApplier applier = new CallLogApplier(database, keys, threads, codec);
    this.workers =
        new CallLogWorkers(id, writer, unapplied, lateFindings, applier, outage.detector());
    database.serverChanges().subscribe(writer::restage);
    workers.start(new CallLogRecovery(id, applier, settings, outage));
  }

  /** Starts a node's log, which is flushed after its last call. */
  public static PostgresCallJournal start(
      ActorSystem<?> system, Database database, PostgresThreadStore threads) {
    long node = Cluster.get(system).selfMember().uniqueAddress().longUid();
    var keys = ContentKeyStore.of(system.classicSystem());
    var outage = DatabaseOutage.of(system);
    var settings = CallLogSettings.from(system.settings().config());
    var journal = new PostgresCallJournal(node, database, keys, threads, outage, settings);
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseClusterLeave(),
            "call-log",
            () ->
                Blocking.runOnVirtualThread(
                    () -> {
                      journal.close();
                      return Done.getInstance();
                    }));
    return journal;
  }

  @Override
  public OpenCall open(ThreadStore.Submission submission, boolean mayContinue) {
    if (unapplied.isFull()) {
      throw RefusalException.busy(
          "Too many model calls are waiting for the database. Retry later.");
    }
    var request = outage.retry(() -> threads.prepare(submission));
    return new Recorder(request, submission.request(), mayContinue);
  }

  @Override
  public void awaitApplied() {
    if (!workers.awaitApplied(outage.settings().maxWait(), () -> true)) {
      throw DatabaseOutage.unavailable();
    }
  }

  /** Updates the gauges, which needs no database. */
  public void reportMetrics() {
    workers.reportMetrics();
  }

  @Override
  public void close() {
    workers.stop(outage);
  }

  private final class Recorder implements OpenCall {
    private final PendingRequest request;
    private final ClientRequest sent;
    private final int requestBytes;
    private final boolean mayContinue;
    private final long openedAtNanos = System.nanoTime();
    private Optional<Supplier<List<TaintEvidence>>> evidence = Optional.empty();
    private boolean isRequestWritten;
    private boolean hasStarted;
    private boolean hasTimedOut;
    private boolean hasSpoolFailed;
    private boolean hasObjections;

    Recorder(PendingRequest request, ClientRequest sent, boolean mayContinue) {
      this.request = request;
      this.sent = sent;
      this.requestBytes = sent.body().bytes().length;
      this.mayContinue = mayContinue;
    }

    @Override
    public StoredRequest request() {
      return request.reference();
    }

    @Override
    public void storeRequest() {
      isRequestWritten |= outage.unlessAway(request::store).isPresent();
    }

    @Override
    public long start(CallStart start, List<ModelCallRecord> ifLost, List<ShareCharge> charges) {
      if (requestBytes > MAX_STAGED_REQUEST_BYTES && !mayContinue) {
        storeRequest();
      }
      var started = new LoggedCall(start, Optional.empty());
      long version = await(append(started, ifLost, charges, Optional.empty()), false);
      hasStarted = true;
      return version;
    }

    @Override
    public boolean hasObjections() {
      return hasObjections;
    }

    @Override
    public boolean analyzeLater(CallStart start, CallEnd end, List<LocalToolCall> calls) {
      evidence = lateFindings.tryQueue(start, end, calls, sent);
      return evidence.isPresent();
    }

    @Override
    public void end(
        CallStart start,
        CallEnd end,
        List<ModelCallRecord> attempts,
        Optional<ThreadStore.Response> response,
        List<ShareCharge> charges) {
      var ended =
          new LoggedCall(start, Optional.of(evidence.isPresent() ? LateFindings.mark(end) : end));
      var _ = await(append(ended, attempts, charges, response), hasStarted);
    }

    private CallLogWriter.Ticket append(
        LoggedCall call,
        List<ModelCallRecord> attempts,
        List<ShareCharge> charges,
        Optional<ThreadStore.Response> response) {
      Optional<PendingRequest> unwritten = Optional.of(request).filter(_ -> !isRequestWritten);
      var staged =
          unwritten.map(it -> it.stage(unapplied.findLatestRequest(it.reference().thread())));
      StagedEntry entry = new StagedEntry(call, attempts, charges, staged, response);
      byte[] encoded = codec.encode(entry);
      long bytes = 2L * encoded.length + (isRequestWritten ? 0 : requestBytes);
      isRequestWritten = true;
      return writer.append(encoded, new UnappliedEntries.Item(entry, unwritten, evidence, bytes));
    }

    private long await(CallLogWriter.Ticket ticket, boolean isPaid) {
      long maxWait = outage.settings().maxWait().toNanos();
      long deadline = System.nanoTime() + maxWait;
      try {
        do {
          // A reply that has been paid for is spooled in any case, so that it survives a restart.
          boolean spools =
              isPaid
                  ? outage.isAway()
                  : mayContinue
                      && outage.allowsContinuing()
                      && writer.spoolBytes() < settings.maxSpoolBytes();
          if (spools && trySpool(ticket) && mayContinue) {
            return 0;
          }
          // An unsent call that has already waited for its budget does not wait as long again.
          boolean hasWaited =
              !hasStarted && System.nanoTime() - openedAtNanos > maxWait && outage.isAway();
          if (hasTimedOut || hasWaited || System.nanoTime() - deadline > 0) {
            if (isPaid && trySpool(ticket)) {
              return 0; // A refusal would make the client pay for the same reply again.
            }
            hasTimedOut = true;
            throw DatabaseOutage.unavailable();
          }
        } while (!outageCheck.awaitDone(ticket.commit()));
        CallStageTable.Staged staged = ticket.commit().join();
        hasObjections = staged.threadsWithObjections().contains(ticket.thread());
        return staged.catalogVersions().getOrDefault(ticket.tenant(), 0L);
      } finally {
        writer.release(ticket);
      }
    }

    private boolean trySpool(CallLogWriter.Ticket ticket) {
      try {
        if (!hasSpoolFailed) {
          writer.spool(ticket.number());
        }
      } catch (IOException e) {
        log.error(
            "The spool cannot be written, so a call waits for the database: {}", e.toString());
        hasSpoolFailed = true;
      }
      return !hasSpoolFailed;
    }
  }

  /**
   * Limits many short waits with one timer. A timed wait of a virtual thread would wake the JVM's
   * timer thread twice, which costs about as much as the commit that it waits for. Thread-safe.
   */
  private static final class SharedTimeout {
    private final Duration interval;
    private volatile CompletableFuture<Boolean> expiry = CompletableFuture.completedFuture(true);

    SharedTimeout(Duration interval) {
      this.interval = interval;
    }

    /** Waits for at most the interval, and returns whether the future is done in any way. */
    boolean awaitDone(CompletableFuture<?> future) {
      if (expiry.isDone()) { // A race only starts a second timer.
        expiry =
            new CompletableFuture<Boolean>()
                .completeOnTimeout(true, interval.toNanos(), TimeUnit.NANOSECONDS);
      }
      try {
        CompletableFuture.anyOf(future, expiry).get();
      } catch (ExecutionException _) {
        // The caller reads the result itself.
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw new CancellationException("The wait was interrupted.");
      }
      return future.isDone();
    }
  }
}
