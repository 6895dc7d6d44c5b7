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
import io.signalbox.runtime.modelcall.taint.CachingTranscriptAnalyzer;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Adds the notes of taint tracking to a call whose reply did not wait for them. The call's end is
 * committed with a mark in their place, and is applied only once they have replaced it. Readers
 * wait for that as they do for any entry. The analysis needs only the entry and its request, so any
 * node can repeat it after a crash. Thread-safe.
 */
final class LateFindings {

  private static final String MARK = "taint-pending the call has not been analysed yet";

  /** The log waits for the running analyses, so this bounds its delay. Further replies wait. */
  private static final int MAX_REQUEST_BYTES = 2 << 20;

  /** A request counts as at least this size, which also bounds the number of analyses. */
  private static final int MIN_REQUEST_BYTES = 32 << 10;

  /** The analyses take turns of their own, so that no tenant's other work delays the log. */
  private static final String POOL_SHARE = "|call log";

  private final Semaphore requestBytes = new Semaphore(MAX_REQUEST_BYTES);

  /** Starts the analysis, unless the end lacks a part of the calls or too many are running. */
  Optional<CompletableFuture<List<TaintEvidence>>> tryStart(
      CallStart start, CallEnd end, List<LocalToolCall> calls, ClientRequest request) {
    int bytes = Math.max(request.body().bytes().length, MIN_REQUEST_BYTES);
    boolean isRepeatable =
        callsIn(end).equals(calls.stream().map(it -> it.withSchema(Optional.empty())).toList());
    return isRepeatable && requestBytes.tryAcquire(bytes)
        ? Optional.of(
            analyze(start, end, request).whenComplete((_, _) -> requestBytes.release(bytes)))
        : Optional.empty();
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
