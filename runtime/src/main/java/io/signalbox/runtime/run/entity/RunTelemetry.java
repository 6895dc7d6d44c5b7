package io.signalbox.runtime.run.entity;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.Turn;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.trace.SpanId;
import io.signalbox.protocol.trace.Traces;
import io.signalbox.runtime.run.Activation;
import io.signalbox.runtime.run.Begun;
import io.signalbox.runtime.run.RunState;
import io.signalbox.runtime.run.Summaries;
import io.signalbox.runtime.run.Work;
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
final class RunTelemetry {
  private static final Metric.Counter ENDED =
      Kamon.counter("signalbox.runs.ended", "Runs that ended, by final status");
  private static final Metric.Counter DOUBTED =
      Kamon.counter(
          "signalbox.calls.unknown", "Calls whose outcome became unknown, by the policy applied");

  static { // A rate misses the first increment of a series that was never reported as 0.
    Stream.of(RunStatus.values())
        .filter(RunStatus::ended)
        .forEach(it -> ENDED.withTag("status", it.text()));
    Stream.of(OnUnknownOutcome.values()).forEach(it -> DOUBTED.withTag("policy", it.text()));
  }

  private RunTelemetry() {}

  static void tell(RunId run, RunState before, Turn turn, RunState after) {
    Map<Long, String> ends =
        new HashMap<>(); // The error type by task execution; empty for a success.
    for (Fact fact : turn.facts()) {
      switch (fact) {
        case Fact.CallUnknown it -> DOUBTED.withTag("policy", it.policy().text()).increment();
        case Fact.CallSettled it ->
            ends.putIfAbsent(
                it.id(),
                it.outcome() instanceof Outcome.Failed no ? Integer.toString(no.status()) : "");
        case Fact.TaskFaulted it ->
            ends.putIfAbsent(it.id(), Integer.toString(it.error().status()));
        case Fact.TaskCancelled it -> ends.putIfAbsent(it.id(), "cancelled");
        default -> {} // Other events end no call.
      }
    }
    ends.forEach((id, error) -> message(run, before, id, error, turn.at()));
    if (turn.status().ended() && !Summaries.status(before).ended()) {
      ENDED.withTag("status", turn.status().text()).increment();
      whole(run, after.began(), turn.status(), turn.at());
    }
  }

  private static void message(RunId run, RunState state, long id, String error, Instant to) {
    Activation a = state.live().get(id);
    if (a != null && a.work() instanceof Work.Calling call && call.kind() == CallKind.AGENT) {
      Span span =
          span("invoke_agent", call.target(), run, state.began().span(run, call.key()))
              .asChildOf(Traces.parent(state.began().span(run)))
              .tag("gen_ai.agent.name", call.target())
              .start(a.startedAt());
      finish(span, error, to);
    }
  }

  private static void whole(RunId run, Begun begun, RunStatus status, Instant to) {
    SpanId id = begun.span(run);
    SpanBuilder span =
        span("invoke_workflow", begun.workflow().name(), run, id)
            .traceId(Kamon.identifierScheme().traceIdFactory().from(id.trace()))
            .tag("gen_ai.workflow.name", begun.workflow().name())
            .tag("signalbox.run.status", status.text());
    finish(
        begun.trace().map(Traces::parent).map(span::asChildOf).orElse(span).start(begun.at()),
        status == RunStatus.FAULTED ? "faulted" : "",
        to);
  }

  private static SpanBuilder span(String operation, String name, RunId run, SpanId id) {
    return Kamon.internalSpanBuilder(operation + " " + name, "signalbox.runs")
        .tag(Traces.ID, id.span())
        .tag("gen_ai.operation.name", operation)
        .tag("signalbox.run.id", run.id());
  }

  private static void finish(Span span, String error, Instant at) {
    (error.isEmpty() ? span : span.tag("error.type", error).fail("")).finish(at);
  }
}
