package io.signalbox.runtime.run.entity;

import io.signalbox.engine.run.state.RunStartInfo;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.trace.SpanId;
import io.signalbox.protocol.trace.Traces;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import kamon.Kamon;
import kamon.metric.Metric;
import kamon.trace.Span;
import kamon.trace.SpanBuilder;

/**
 * Records metrics and spans for the runs and agent messages that a journalled batch has ended.
 * Spans use the journal's times, whichever node saw them begin. It never blocks.
 */
public final class RunTelemetry {
  private static final Metric.Counter ENDED =
      Kamon.counter("signalbox.runs.ended", "Runs that ended, by final status");
  private static final Metric.Counter UNKNOWN_OUTCOMES =
      Kamon.counter(
          "signalbox.calls.unknown", "Calls whose outcome became unknown, by the policy applied");

  static { // A rate misses the first increment of a series that was never reported as 0.
    Stream.of(RunStatus.values())
        .filter(RunStatus::ended)
        .forEach(it -> ENDED.withTag("status", it.text()));
    Stream.of(OnUnknownOutcome.values())
        .forEach(it -> UNKNOWN_OUTCOMES.withTag("policy", it.text()));
  }

  private RunTelemetry() {}

  static void record(RunId run, RunState before, RunEventBatch batch, RunState after) {
    for (RunEvent event : batch.facts()) {
      if (event instanceof RunEvent.CallUnknown it) {
        UNKNOWN_OUTCOMES.withTag("policy", it.policy().text()).increment();
      }
    }
    if (Traces.isExporting()) {
      new DeniedCallSpans(run, before, after).report(batch.facts());
      finishAgentSpans(run, before, batch);
    }
    if (batch.status().ended() && !RunViews.status(before).ended()) {
      recordEnd(run, after.startInfo(), batch.status(), batch.at());
    }
  }

  private static void finishAgentSpans(RunId run, RunState before, RunEventBatch batch) {
    // The error type by task execution; empty for a success.
    Map<Long, String> endedCalls = new HashMap<>();
    for (RunEvent event : batch.facts()) {
      switch (event) {
        case RunEvent.CallSettled it ->
            endedCalls.putIfAbsent(
                it.id(),
                it.outcome() instanceof Outcome.Failed failure
                    ? Integer.toString(failure.status())
                    : "");
        case RunEvent.TaskFaulted it ->
            endedCalls.putIfAbsent(it.id(), Integer.toString(it.error().status()));
        case RunEvent.TaskCancelled it -> endedCalls.putIfAbsent(it.id(), "cancelled");
        default -> {} // Other events end no call.
      }
    }
    endedCalls.forEach((id, error) -> finishAgentSpan(run, before, id, error, batch.at()));
  }

  private static void finishAgentSpan(
      RunId run, RunState state, long id, String error, Instant endedAt) {
    TaskExecution execution = state.live().get(id);
    if (execution != null
        && execution.work() instanceof TaskState.Calling call
        && call.kind() == CallKind.AGENT) {
      Span span =
          span("invoke_agent", call.target(), run, state.startInfo().span(run, call.key()))
              .asChildOf(Traces.parent(state.startInfo().span(run)))
              .tag("gen_ai.agent.name", call.target())
              .start(execution.startedAt());
      finish(span, error, endedAt);
    }
  }

  /** Counts the end of a run or of a logged call, and reports its span. */
  public static void recordEnd(
      RunId run, RunStartInfo startInfo, RunStatus status, Instant endedAt) {
    ENDED.withTag("status", status.text()).increment();
    if (!Traces.isExporting()) {
      return;
    }
    SpanId id = startInfo.span(run);
    SpanBuilder span =
        span("invoke_workflow", startInfo.workflow().name(), run, id)
            .traceId(Kamon.identifierScheme().traceIdFactory().from(id.trace()))
            .tag("gen_ai.workflow.name", startInfo.workflow().name())
            .tag("signalbox.run.status", status.text());
    finish(
        startInfo
            .trace()
            .map(Traces::parent)
            .map(span::asChildOf)
            .orElse(span)
            .start(startInfo.at()),
        status == RunStatus.FAULTED ? "faulted" : "",
        endedAt);
  }

  private static SpanBuilder span(String operation, String name, RunId run, SpanId id) {
    return Kamon.internalSpanBuilder(operation + " " + name, "signalbox.runs")
        .tag(Traces.ID, id.span())
        .tag("gen_ai.operation.name", operation)
        .tag("signalbox.run.id", run.id());
  }

  private static void finish(Span span, String error, Instant at) {
    if (!error.isEmpty()) {
      span.tag("error.type", error).fail("The work ended with the status " + error + ".");
    }
    Traces.sample(span).finish(at);
  }
}
