package io.signalbox.agents.hands;

import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.trace.Traces;
import java.util.Locale;
import java.util.function.Function;
import kamon.Kamon;
import kamon.trace.Span;

/** A span for each call to the outside, in the trace of its run, whichever node makes the call. */
final class Spans {
  private Spans() {}

  /** Says what is called and how it ended. */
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
      if (order.tool().isPresent()) { // a plain call may have its credentials among its arguments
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
