package io.signalbox.runtime.modelcall.log;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.calllog.CallEnd;
import io.signalbox.protocol.calllog.CallStart;
import io.signalbox.protocol.calllog.LoggedCall;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.quota.ShareCharge;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.ThreadStore;
import io.signalbox.runtime.audit.entry.AuditEntryExtractor;
import io.signalbox.runtime.modelcall.store.StagedRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * An entry as a writer commits it, with the content that is yet to be stored. It replaces all
 * earlier entries of its call, apart from their request.
 *
 * @param attempts those to count; for a call in flight, those to count if it is lost
 * @param charges the same for the budgets
 */
record StagedEntry(
    LoggedCall call,
    List<ModelCallRecord> attempts,
    List<ShareCharge> charges,
    Optional<StagedRequest> request,
    Optional<ThreadStore.Response> response) {

  RunId run() {
    return call.start().run();
  }

  boolean hasEnded() {
    return call.end().isPresent();
  }

  /** Returns whether a run took the call over before any attempt, so that it records all of it. */
  boolean leavesAllToRun() {
    return attempts.isEmpty() && call.end().filter(CallEnd::continuedAsRun).isPresent();
  }

  StagedEntry withoutContent() {
    return new StagedEntry(call, attempts, charges, Optional.empty(), Optional.empty());
  }

  StagedEntry lostAt(Instant at) {
    String detail = "The node that made this call was lost, and the provider may have billed it.";
    Outcome lost =
        new Outcome.Failed("communication", 503, detail, Optional.empty())
            .withCode(ErrorCode.NODE_LOST);
    return endedWith(CallEnd.of(at, lost));
  }

  StagedEntry endedWith(CallEnd end) {
    var ended = new LoggedCall(call.start(), Optional.of(end));
    return new StagedEntry(ended, attempts, charges, request, response);
  }

  /** Leaves out or shortens every text that a client or a provider chose. */
  StagedEntry reducedToUsage() {
    Outcome failure =
        new Outcome.Failed(
                "runtime", 500, "The outcome of this call could not be stored.", Optional.empty())
            .withCode(ErrorCode.INTERNAL_ERROR);
    UnaryOperator<CallEnd> reduce =
        it -> new CallEnd(it.at(), failure, List.of(), Optional.empty(), it.continuedAsRun());
    Optional<CallEnd> end = call.end().map(reduce);
    List<ModelCallRecord> counted = leavesAllToRun() ? attempts : listedAttempts();
    var shortened = counted.stream().map(StagedEntry::shorten).toList();
    return new StagedEntry(
        new LoggedCall(call.start(), end), shortened, charges, Optional.empty(), Optional.empty());
  }

  private static ModelCallRecord shorten(ModelCallRecord it) {
    ModelCallRecord.Origin from = it.origin();
    String model = AuditEntryExtractor.truncate(it.model());
    var origin =
        new ModelCallRecord.Origin(
            from.tenant(),
            from.run(),
            from.owner(),
            from.namespace(),
            from.agent(),
            model,
            Map.of());
    return new ModelCallRecord(
        it.id(),
        origin,
        it.request(),
        it.api(),
        model,
        it.result(),
        it.usage(),
        it.costMicros(),
        it.estimated());
  }

  /** Returns the rows of an ended call in the list of calls, which has at least one for each. */
  List<ModelCallRecord> listedAttempts() {
    if (!attempts.isEmpty()) {
      return attempts;
    }
    CallStart start = call.start();
    Optional<Outcome.Failed> failure =
        call.end().map(it -> it.outcome() instanceof Outcome.Failed failed ? failed : null);
    int status = failure.map(Outcome.Failed::status).orElse(500);
    var code = failure.flatMap(Outcome.Failed::code);
    var result =
        new ModelCallRecord.Result(
            status, code, start.at(), Duration.ZERO, Optional.empty(), false);
    return List.of(
        new ModelCallRecord(
            run().id(),
            new ModelCallRecord.Origin(
                run().tenant(),
                Optional.of(run().id()),
                start.caller().owner(),
                MessageOrigin.SYSTEM_NAMESPACE,
                Optional.empty(),
                start.model(),
                start.request().tags()),
            Optional.of(start.request().stored()),
            start.request().api(),
            start.model(),
            result,
            TokenUsage.NONE,
            Optional.of(0L)));
  }
}
