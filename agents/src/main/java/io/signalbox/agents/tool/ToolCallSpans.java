package io.signalbox.agents.tool;

import io.signalbox.agents.trace.SpanContent;
import io.signalbox.agents.trace.SpanContentGate;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.trace.Traces;
import java.util.Locale;
import java.util.function.Function;
import kamon.Kamon;
import kamon.trace.Span;

/**
 * Records a span for each outbound call in the trace of its run, regardless of which node makes the
 * call.
 */
final class ToolCallSpans {
  private ToolCallSpans() {}

  /** Executes the call in a span that records the tool and the outcome. */
  static Outcome trace(Perform request, Function<Perform, Outcome> action) {
    String tool = request.tool().map(it -> it.name()).orElse(request.kind().text());
    Span span =
        Kamon.clientSpanBuilder("execute_tool " + tool, "signalbox.hands")
            .asChildOf(request.trace().map(Traces::parent).orElseGet(Kamon::currentSpan))
            .tag("gen_ai.operation.name", "execute_tool")
            .tag("gen_ai.tool.name", tool)
            .tag("gen_ai.tool.call.id", request.key())
            .tag("signalbox.run.id", request.run().id())
            .tag("signalbox.call.attempt", request.attempt())
            .tag("signalbox.call.mode", request.mode().name().toLowerCase(Locale.ROOT))
            .start();
    Outcome outcome;
    try {
      outcome = Kamon.runWithSpan(Traces.sample(span), false, () -> action.apply(request));
    } catch (RuntimeException | Error e) {
      span.finish();
      throw e;
    }
    switch (outcome) {
      case Outcome.Failed failed -> markFailed(span, Integer.toString(failed.status()));
      case Outcome.Unknown _ -> markFailed(span, "unknown");
      case Outcome.Succeeded _, Outcome.Absent _ -> {}
    }
    SpanContentGate.finish(span, Kamon.clock().instant(), () -> addContent(span, request, outcome));
    return outcome;
  }

  private static void addContent(Span span, Perform request, Outcome outcome) {
    // The arguments of a plain call are not recorded, because they may contain credentials.
    if (request.tool().isPresent()) {
      SpanContent.tag(span, "gen_ai.tool.call.arguments", request::arguments);
    }
    if (outcome instanceof Outcome.Succeeded it) {
      SpanContent.tag(span, "gen_ai.tool.call.result", it::result);
    }
  }

  private static void markFailed(Span span, String type) {
    var _ = span.tag("error.type", type).fail("");
  }
}
