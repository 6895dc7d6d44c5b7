package io.signalbox.runtime.modelcall.log;

import io.signalbox.engine.policy.TaintFacts;
import io.signalbox.protocol.calllog.CallEnd;
import io.signalbox.protocol.calllog.CallStart;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.local.TaintEvidence;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEvent.CallJudged;
import io.signalbox.protocol.support.concurrent.ComputePool;
import io.signalbox.protocol.support.concurrent.YieldPoint;
import io.signalbox.runtime.modelcall.taint.CachingTranscriptAnalyzer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Adds the notes of taint tracking to a call whose reply did not wait for them. The call's end is
 * committed with a mark in their place, and is applied only once they have replaced it. Readers
 * wait for that as they do for any entry. The analysis needs only the entry and its request, so any
 * node can repeat it after a crash.
 *
 * <p>The log applies its entries in batches, so their analyses run in batches too. Most are shorter
 * than the hand-over to another thread. Thread-safe.
 */
final class LateFindings {

  private static final String MARK = "taint-pending the call has not been analysed yet";

  /** The log waits for the running analyses, so this bounds its delay. Further replies wait. */
  private static final int MAX_REQUEST_BYTES = 2 << 20;

  /** A request counts as at least this size, which also bounds the number of analyses. */
  private static final int MIN_REQUEST_BYTES = 32 << 10;

  /** The analyses take turns of their own, so that no tenant's other work delays the log. */
  private static final String POOL_SHARE = "|call log";

  /** A batch of this size starts before the log asks for it. */
  private static final int BATCH_BYTES = MAX_REQUEST_BYTES / 4;

  private final Duration batchTimeout;
  private final Semaphore requestBytes = new Semaphore(MAX_REQUEST_BYTES);

  // This object's lock guards these fields.
  private List<Analysis> waiting = new ArrayList<>();
  private int waitingBytes;

  /**
   * Creates the analyses of one node.
   *
   * @param batchTimeout the time after which the rest of a batch no longer waits for a slow member
   */
  LateFindings(Duration batchTimeout) {
    this.batchTimeout = batchTimeout;
  }

  private record Analysis(
      CallStart start,
      CallEnd end,
      ClientRequest request,
      CompletableFuture<List<TaintEvidence>> result) {}

  /**
   * Queues the analysis, unless the end lacks a part of the calls or too many are unfinished. The
   * returned supplier waits for the evidence.
   */
  Optional<Supplier<List<TaintEvidence>>> tryQueue(
      CallStart start, CallEnd end, List<LocalToolCall> calls, ClientRequest request) {
    int bytes = Math.max(request.body().bytes().length, MIN_REQUEST_BYTES);
    boolean isRepeatable =
        callsIn(end).equals(calls.stream().map(it -> it.withSchema(Optional.empty())).toList());
    if (!isRepeatable || !requestBytes.tryAcquire(bytes)) {
      return Optional.empty();
    }
    var result = new CompletableFuture<List<TaintEvidence>>();
    var released = result.whenComplete((_, _) -> requestBytes.release(bytes));
    if (add(new Analysis(start, end, request, result), bytes) >= BATCH_BYTES) {
      startWaiting();
    }
    return Optional.of(
        () -> {
          if (!released.isDone()) {
            startWaiting();
          }
          return released.join();
        });
  }

  private synchronized int add(Analysis analysis, int bytes) {
    waiting.add(analysis);
    waitingBytes += bytes;
    return waitingBytes;
  }

  private synchronized List<Analysis> takeWaiting() {
    List<Analysis> batch = waiting;
    waiting = new ArrayList<>();
    waitingBytes = 0;
    return batch;
  }

  /** Starts the queued analyses as one computation. */
  void startWaiting() {
    List<Analysis> batch = takeWaiting();
    if (!batch.isEmpty()) {
      var _ =
          ComputePool.SHARED
              .submit(POOL_SHARE, batchTimeout, () -> analyzeInTurn(batch))
              .exceptionally(_ -> analyzeRestApart(batch));
    }
  }

  private static boolean analyzeInTurn(List<Analysis> batch) {
    for (Analysis it : batch) {
      var evidence =
          CachingTranscriptAnalyzer.analyzeWithoutRules(
              it.start(), it.request(), callsIn(it.end()));
      // An analysis that the batch's deadline has interrupted must not count as a failed one.
      YieldPoint.pass();
      it.result().complete(evidence);
    }
    return true;
  }

  private static boolean analyzeRestApart(List<Analysis> batch) {
    for (Analysis it : batch) {
      if (!it.result().isDone()) {
        var _ = analyze(it.start(), it.end(), it.request()).thenAccept(it.result()::complete);
      }
    }
    return false;
  }

  /** Returns the evidence for each call. The result never fails. */
  static CompletableFuture<List<TaintEvidence>> analyze(
      CallStart start, CallEnd end, ClientRequest request) {
    List<LocalToolCall> calls = callsIn(end);
    return ComputePool.SHARED
        .submit(
            POOL_SHARE,
            CachingTranscriptAnalyzer.TIMEOUT,
            () -> CachingTranscriptAnalyzer.analyzeWithoutRules(start, request, calls))
        .exceptionally(_ -> unknown(end));
  }

  static List<TaintEvidence> unknown(CallEnd end) {
    return Collections.nCopies(callsIn(end).size(), TaintEvidence.UNKNOWN);
  }

  static CallEnd mark(CallEnd end) {
    return withNotes(end, it -> Stream.concat(Stream.of(MARK), it.stream()));
  }

  static boolean isMarked(CallEnd end) {
    return allowedCalls(end).anyMatch(it -> it.notes().contains(MARK));
  }

  /** Replaces each mark with the note that the call would have had if its reply had waited. */
  static CallEnd complete(CallEnd end, List<TaintEvidence> evidence) {
    Iterator<TaintEvidence> next = evidence.iterator();
    return withNotes(
        end, it -> Stream.concat(TaintFacts.toNote(next.next()).stream(), it.stream().skip(1)));
  }

  private static CallEnd withNotes(CallEnd end, Function<List<String>, Stream<String>> change) {
    List<RunEvent> decisions =
        end.decisions().stream()
            .map(
                event ->
                    event instanceof CallJudged it && isAllowedCall(it)
                        ? it.withNotes(change.apply(it.notes()).toList())
                        : event)
            .toList();
    return new CallEnd(end.at(), end.outcome(), decisions, end.cancelled(), end.continuedAsRun());
  }

  private static List<LocalToolCall> callsIn(CallEnd end) {
    return allowedCalls(end)
        .map(
            it -> {
              var facts = it.local().orElseThrow();
              return LocalToolCall.of(facts.callId(), it.tool(), it.arguments().orElseThrow())
                  .withWorkingDirectory(facts.workingDirectory())
                  .withNamespace(facts.toolNamespace());
            })
        .toList();
  }

  private static Stream<CallJudged> allowedCalls(CallEnd end) {
    return end.decisions().stream()
        .filter(CallJudged.class::isInstance)
        .map(CallJudged.class::cast)
        .filter(LateFindings::isAllowedCall);
  }

  private static boolean isAllowedCall(CallJudged it) {
    return it.verdict().equals("allowed") && it.local().isPresent() && it.arguments().isPresent();
  }
}
