package io.signalbox.agents.trace;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.agent.ClientTool;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.quota.LimitExceeded;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.trace.Traces;
import java.util.Locale;
import java.util.function.Supplier;
import kamon.Kamon;
import kamon.trace.Span;

/** The span of an outbound call. It begins before guardrails and limits decide on the call. */
public record ToolCallSpan(Perform call, Span span) {
  public static ToolCallSpan start(Perform call) {
    if (!Traces.isExporting()) {
      // The caller's span records nothing, but log lines still name its trace.
      return new ToolCallSpan(
          call, call.trace().map(Traces::parent).orElse(Span.Key().emptyValue()));
    }
    String tool = call.tool().map(it -> it.name()).orElse(call.kind().text());
    Span span =
        Kamon.clientSpanBuilder("execute_tool " + tool, "signalbox.hands")
            .asChildOf(call.trace().map(Traces::parent).orElseGet(Kamon::currentSpan))
            .tag("gen_ai.operation.name", "execute_tool")
            .tag("gen_ai.tool.name", tool)
            .tag("gen_ai.tool.call.id", call.callId().orElse(call.key()))
            .tag("signalbox.run.id", call.run().id())
            .tag("signalbox.call.key", call.key())
            .tag("signalbox.call.attempt", call.attempt())
            .tag("signalbox.call.mode", call.mode().name().toLowerCase(Locale.ROOT))
            .start(NodeClock.now());
    return new ToolCallSpan(call, Traces.sample(span));
  }

  /** Executes a call that no guardrail checks. */
  public static Outcome trace(Perform call, Supplier<Outcome> work) {
    ToolCallSpan span = start(call);
    Outcome outcome = span.run(work);
    span.finish(outcome, true);
    return outcome;
  }

  /** Runs the work with this span as the current one. */
  public <T> T run(Supplier<T> work) {
    return Kamon.runWithSpan(span, false, work::get);
  }

  public void finish(Outcome outcome, boolean mayHaveContent) {
    if (outcome instanceof Outcome.Failed it && ClientTool.findHandedOver(it).isPresent()) {
      span.finish(NodeClock.now());
      return;
    }
    if (outcome instanceof Outcome.Failed it) {
      if (it.limited().filter(LimitExceeded::waits).isPresent()) {
        return; // The call gets its span when the wait is over.
      }
      it.error().flatMap(WorkflowError::rule).ifPresent(rule -> span.tag("signalbox.rule", rule));
      fail(outcome, Integer.toString(it.status()), it.errorCode());
    } else if (outcome instanceof Outcome.Unknown it) {
      fail(outcome, "unknown", it.errorCode());
    }
    if (mayHaveContent && SpanContent.isEnabled(span)) {
      addContent(outcome);
    }
    span.finish(NodeClock.now());
  }

  private void fail(Outcome outcome, String type, ErrorCode code) {
    boolean isToolError =
        code == ErrorCode.TOOL_ERROR
            || outcome.errorResponse().filter(it -> it.has("result")).isPresent();
    Traces.fail(span, isToolError ? "tool_error" : type, code);
  }

  private void addContent(Outcome outcome) {
    // The arguments of a plain call are not recorded, because they may contain credentials.
    call.tool()
        .ifPresent(_ -> SpanContent.tag(span, "gen_ai.tool.call.arguments", call.arguments()));
    switch (outcome) {
      case Outcome.Succeeded it -> SpanContent.tag(span, "gen_ai.tool.call.result", it.result());
      case Outcome.Failed it -> SpanContent.addError(span, it.detail());
      case Outcome.Unknown it -> SpanContent.addError(span, it.detail());
      case Outcome.Absent _ -> {}
    }
  }
}
