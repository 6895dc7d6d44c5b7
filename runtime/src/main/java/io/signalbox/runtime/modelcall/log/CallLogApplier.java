package io.signalbox.runtime.modelcall.log;

import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.calllog.CallEnd;
import io.signalbox.protocol.calllog.CallStart;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.local.TaintEvidence;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.quota.ShareCharge;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.modelcall.store.LoggedCallRows;
import io.signalbox.runtime.modelcall.store.PendingRequest;
import io.signalbox.runtime.modelcall.store.PostgresThreadStore;
import io.signalbox.runtime.quota.ShareUsageTable;
import io.signalbox.runtime.storage.Database;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import kamon.Kamon;
import kamon.metric.Counter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves staged entries to the journal, the threads, the usage totals and the budgets. One
 * transaction counts a batch and advances its writer's position, so any node may apply any writer's
 * entries, and each counts once. Methods block.
 */
record CallLogApplier(
    Database database, ContentKeyStore keys, PostgresThreadStore threads, StagedEntryCodec codec) {
  private static final Logger log = LoggerFactory.getLogger(CallLogApplier.class);
  static final int MAX_ENTRIES = 500;

  /** Each round waits for a commit, so one busy thread must not have one for each request. */
  private static final int MAX_ROUNDS = 16;

  private static final Counter LOST =
      Kamon.counter(
              "signalbox.calllog.lost", "Model calls that were counted as lost with their node")
          .withoutTags();
  private static final Counter REJECTED =
      Kamon.counter(
              "signalbox.calllog.rejected", "Entries of the call log that could not be applied")
          .withoutTags();

  /** The number of the last applied entry, and whether the next batch should follow at once. */
  record Progress(long applied, boolean hasMore) {}

  /**
   * Applies the next batch, unless another node is at it. A batch with an entry that can never be
   * applied is halved until that entry is alone, so that it does not hold up the others.
   *
   * @param own present for this node's writer
   */
  Optional<Progress> apply(long writer, Optional<UnappliedEntries> own) throws SQLException {
    return locked(
        writer,
        stage -> {
          for (int max = MAX_ENTRIES; max > 0; max /= 2) {
            int limit = max;
            Optional<Progress> progress = attempt(stage, _ -> applyBatch(stage, own, limit));
            if (progress.isPresent()) {
              return progress.get();
            }
          }
          EntryFrame faulty = stage.readAfter(stage.applied(), 1).getFirst();
          reject(stage, faulty.entry(), it -> record(stage, new HashMap<>(Map.of(it.run(), it))));
          stage.markApplied(faulty.number(), own.isPresent());
          return new Progress(faulty.number(), true);
        });
  }

  private interface StageWork<T> {
    T execute(CallStageTable stage) throws SQLException;
  }

  private <T> Optional<T> locked(long writer, StageWork<T> work) throws SQLException {
    return database.callBlocking(
        connection -> {
          CallStageTable stage = new CallStageTable(connection, writer);
          return stage.tryLock() ? Optional.of(work.execute(stage)) : Optional.empty();
        });
  }

  private Progress applyBatch(CallStageTable stage, Optional<UnappliedEntries> own, int max)
      throws SQLException {
    long applied = stage.applied();
    NavigableMap<Long, UnappliedEntries.Item> held =
        own.map(it -> it.after(applied, max)).orElseGet(TreeMap::new);
    boolean reads = held.isEmpty() && own.map(it -> it.lacks(applied + 1)).orElse(true);
    NavigableMap<Long, UnappliedEntries.Item> items = reads ? load(stage, applied, max) : held;
    long last = items.isEmpty() ? applied : items.lastKey();
    if (last - applied > items.size()) {
      log.error(
          "The call log lacks {} entries of writer {}. A database failover or a damaged spool has lost them.",
          last - applied - items.size(),
          stage.writer());
    }
    if (!items.isEmpty()) {
      storeRequests(items.values());
      Map<RunId, StagedEntry> latest = new LinkedHashMap<>();
      items.values().forEach(it -> latest.put(it.entry().run(), withFindings(it)));
      record(stage, latest);
    }
    stage.markApplied(last, own.isPresent());
    return new Progress(last, items.size() == max || (reads && !items.isEmpty()));
  }

  private NavigableMap<Long, UnappliedEntries.Item> load(
      CallStageTable stage, long applied, int max) throws SQLException {
    Map<Long, StagedEntry> entries = new HashMap<>();
    stage
        .readAfter(applied, max)
        .forEach(it -> entries.put(it.number(), StagedEntryCodec.decode(it.entry(), keys)));
    Set<RunId> stored =
        LoggedCallRows.findStored(
            stage.connection(), entries.values().stream().map(StagedEntry::run).toList());
    NavigableMap<Long, UnappliedEntries.Item> items = new TreeMap<>();
    entries.forEach(
        (number, entry) -> {
          var unstored = entry.request().filter(_ -> !stored.contains(entry.run()));
          Optional<PendingRequest> request =
              unstored.map(it -> PendingRequest.restore(threads, entry.call().start(), it));
          items.put(number, new UnappliedEntries.Item(entry, request, Optional.empty(), 0));
        });
    return items;
  }

  /** Requests have commits of their own, so that no thread stays locked for a whole batch. */
  private static void storeRequests(Collection<UnappliedEntries.Item> items) {
    List<PendingRequest> requests = items.stream().flatMap(it -> it.request().stream()).toList();
    for (List<PendingRequest> round : inRounds(requests)) {
      var writes = round.stream().map(it -> it.store().toCompletableFuture());
      CompletableFuture.allOf(writes.toArray(CompletableFuture<?>[]::new))
          .exceptionally(_ -> null)
          .join();
    }
    // A request may have failed only because it continues an earlier one of this batch.
    for (PendingRequest request : requests) {
      try {
        Blocking.join(request.store());
      } catch (IllegalStateException | IllegalArgumentException e) {
        String thread = request.reference().thread();
        log.warn("A call in thread {} is logged without its content: {}", thread, e.toString());
      }
    }
  }

  /**
   * Puts the requests of a thread into successive rounds. Written together, each would bring the
   * messages of those before it, and would be rejected and planned again.
   */
  private static Collection<List<PendingRequest>> inRounds(List<PendingRequest> requests) {
    Map<String, Integer> counts = new HashMap<>();
    Map<Integer, List<PendingRequest>> rounds = new TreeMap<>();
    for (PendingRequest request : requests) {
      int round = Math.min(counts.merge(request.reference().thread(), 1, Integer::sum), MAX_ROUNDS);
      rounds.computeIfAbsent(round, _ -> new ArrayList<>()).add(request);
    }
    return rounds.values();
  }

  private StagedEntry withFindings(UnappliedEntries.Item item) {
    StagedEntry entry = item.entry();
    Optional<CallEnd> marked = entry.call().end().filter(LateFindings::isMarked);
    if (marked.isEmpty()) {
      return entry;
    }
    CallStart start = entry.call().start();
    Supplier<Optional<ClientRequest>> request =
        () ->
            threads.loadRequest(
                start.run().tenant(), start.caller().owner(), start.request().stored());
    List<TaintEvidence> evidence =
        item.evidence()
            .map(Supplier::get)
            .or(() -> request.get().map(it -> LateFindings.analyze(start, marked.get(), it).join()))
            .orElseGet(() -> LateFindings.unknown(marked.get()));
    return entry.endedWith(LateFindings.complete(marked.get(), evidence));
  }

  private void record(CallStageTable stage, Map<RunId, StagedEntry> latest) throws SQLException {
    Connection connection = stage.connection();
    OpenCallTable open = new OpenCallTable(connection, stage.writer());
    for (var lost : open.remove(latest.keySet()).entrySet()) {
      RunId run = lost.getKey();
      if (LoggedCallRows.withdraw(connection, run)) {
        open.unmarkLost(run);
        ShareUsageTable.add(
            connection, run.tenant(), lost.getValue().stream().map(ShareCharge::negated).toList());
      } else {
        log.info(
            "The lost call {} keeps its estimate, because it has been erased or deleted.", run);
        latest.remove(run);
      }
    }
    open.put(latest.values().stream().filter(it -> !it.hasEnded()).toList(), codec);
    count(
        stage,
        latest.values().stream().filter(it -> it.hasEnded() && !it.leavesAllToRun()).toList());
  }

  private void count(CallStageTable stage, List<StagedEntry> ended) throws SQLException {
    Connection connection = stage.connection();
    List<LoggedCallRows.Call> calls = new ArrayList<>();
    for (List<StagedEntry> entries :
        ended.stream().collect(Collectors.groupingBy(it -> it.run().tenant())).values()) {
      String tenant = entries.getFirst().run().tenant();
      calls.addAll(CallChainTable.append(connection, keys, stage.writer(), tenant, entries));
      ShareUsageTable.add(
          connection, tenant, entries.stream().flatMap(it -> it.charges().stream()).toList());
    }
    new LoggedCallRows(threads, keys).insert(connection, calls);
    LoggedCallIndex.storeAuditEntries(connection, ended.stream().map(StagedEntry::call).toList());
  }

  /** Counts some of a silent writer's calls in flight as lost, each with its estimate. */
  int countLost(long writer) throws SQLException {
    int lost =
        locked(
                writer,
                stage -> {
                  OpenCallTable open = new OpenCallTable(stage.connection(), writer);
                  List<byte[]> taken = open.take(MAX_ENTRIES);
                  if (attempt(stage, _ -> countAsLost(stage, taken)).isEmpty()) {
                    for (byte[] entry : taken) {
                      if (attempt(stage, _ -> countAsLost(stage, List.of(entry))).isEmpty()) {
                        reject(stage, entry, it -> countAsLost(stage, List.of(codec.encode(it))));
                      }
                    }
                  }
                  return taken.size();
                })
            .orElse(0);
    LOST.increment(lost);
    if (lost > 0) {
      log.warn(
          "Model calls were lost with their node, and budgets count an estimate for each. `signalbox models calls --failed` lists them. Lost calls: {}",
          lost);
    }
    return lost;
  }

  private int countAsLost(CallStageTable stage, List<byte[]> entries) throws SQLException {
    List<StagedEntry> lost =
        entries.stream()
            .map(it -> StagedEntryCodec.decode(it, keys).lostAt(NodeClock.now()))
            .toList();
    count(stage, lost);
    for (StagedEntry entry : lost) {
      new OpenCallTable(stage.connection(), stage.writer()).markLost(entry);
    }
    return lost.size();
  }

  /** Returns nothing, and undoes the work, if it failed for a reason that lies in the entries. */
  private static <T> Optional<T> attempt(CallStageTable stage, StageWork<T> work)
      throws SQLException {
    Savepoint before = stage.connection().setSavepoint();
    try {
      return Optional.of(work.execute(stage));
    } catch (SQLException | RuntimeException e) {
      if (!liesInEntries(e, stage)) {
        throw e;
      }
      log.warn(
          "Entries of writer {} of the call log cannot be applied: {}",
          stage.writer(),
          e.toString());
      stage.connection().rollback(before);
      return Optional.empty();
    }
  }

  /** After another failure, such as a missing master key, the other nodes get time to try. */
  private static boolean liesInEntries(Exception failure, CallStageTable stage)
      throws SQLException {
    return switch (failure) {
      case SQLException it -> Database.isCausedByData(it);
      case UncheckedIOException _, IllegalArgumentException _ -> true;
      case RefusalException _ -> false;
      default -> stage.isStuck();
    };
  }

  private interface EntryWork {
    void execute(StagedEntry entry) throws SQLException;
  }

  /** Applies only the entry's usage. No copy is kept, because erasure would not find it. */
  private void reject(CallStageTable stage, byte[] entry, EntryWork work) throws SQLException {
    Optional<RunId> counted =
        attempt(
            stage,
            _ -> {
              StagedEntry reduced = StagedEntryCodec.decode(entry, keys).reducedToUsage();
              work.execute(reduced);
              return reduced.run();
            });
    REJECTED.increment();
    counted.ifPresentOrElse(
        run ->
            log.error("The call log could record only the caller and the usage of call {}.", run),
        () ->
            log.error("A damaged entry of writer {} of the call log was dropped.", stage.writer()));
  }
}
