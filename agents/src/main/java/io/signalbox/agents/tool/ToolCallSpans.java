package io.signalbox.agents.tool;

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
    try {
      Outcome outcome = Kamon.runWithSpan(span, false, () -> action.apply(request));
      if (request.tool().isPresent()) {
        // Only tool arguments are recorded, because the arguments of a plain call may contain
        // credentials.
        Traces.tagContent(span, "gen_ai.tool.call.arguments", request::arguments);
      }
      switch (outcome) {
        case Outcome.Failed failed -> markFailed(span, Integer.toString(failed.status()));
        case Outcome.Unknown _ -> markFailed(span, "unknown");
        case Outcome.Succeeded it -> Traces.tagContent(span, "gen_ai.tool.call.result", it::result);
        case Outcome.Absent _ -> {}
      }
      return outcome;
    } finally {
      span.finish();
    }
  }

  private static void markFailed(Span span, String type) {
    var _ = span.tag("error.type", type).fail("");
  }
}
