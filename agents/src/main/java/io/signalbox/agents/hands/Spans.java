package io.signalbox.agents.hands;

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
final class Spans {
  private Spans() {}

  /** Executes the call in a span that records the tool and the outcome. */
  static Outcome around(Perform order, Function<Perform, Outcome> call) {
    String tool = order.tool().map(it -> it.name()).orElse(order.kind().text());
    Span span =
        Kamon.clientSpanBuilder("execute_tool " + tool, "signalbox.hands")
            .asChildOf(order.trace().map(Traces::parent).orElseGet(Kamon::currentSpan))
            .tag("gen_ai.operation.name", "execute_tool")
            .tag("gen_ai.tool.name", tool)
            .tag("gen_ai.tool.call.id", order.key())
            .tag("signalbox.run.id", order.run().id())
            .tag("signalbox.call.attempt", order.attempt())
            .tag("signalbox.call.mode", order.mode().name().toLowerCase(Locale.ROOT))
            .start();
    try {
      Outcome outcome = Kamon.runWithSpan(span, false, () -> call.apply(order));
      if (order
          .tool()
          .isPresent()) { // Only tool arguments are recorded, because the arguments of a plain call
                          // may contain credentials.
        Traces.content(span, "gen_ai.tool.call.arguments", order::arguments);
      }
      switch (outcome) {
        case Outcome.Failed failed -> failed(span, Integer.toString(failed.status()));
        case Outcome.Unknown _ -> failed(span, "unknown");
        case Outcome.Succeeded it -> Traces.content(span, "gen_ai.tool.call.result", it::result);
        case Outcome.Absent _ -> {}
      }
      return outcome;
    } finally {
      span.finish();
    }
  }

  private static void failed(Span span, String type) {
    var _ = span.tag("error.type", type).fail("");
  }
}
