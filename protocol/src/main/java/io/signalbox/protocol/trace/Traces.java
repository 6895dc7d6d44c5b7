package io.signalbox.protocol.trace;

import java.util.Optional;
import kamon.Kamon;
import kamon.trace.Identifier;
import kamon.trace.Span;
import kamon.trace.Trace;
import kamon.trace.Trace$SamplingDecision$Sample$;
import kamon.trace.Trace$SamplingDecision$Unknown$;

/** Attaches Kamon spans to traces that outlive a process. No method blocks. */
public final class Traces {
  /**
   * The tag that holds the id under which a span is exported. Kamon generates random ids, but a
   * span that lasts for days is reported at its end, long after spans on other nodes have named it
   * as their parent.
   */
  public static final String ID = "signalbox.span.id";

  private Traces() {}

  /** Returns a remote span to use as a parent. This node makes its own sampling decision. */
  public static Span parent(SpanId id) {
    Identifier.Scheme ids = Kamon.identifierScheme();
    return new Span.Remote(
        ids.spanIdFactory().from(id.span()),
        Identifier.Empty(),
        Trace.apply(
            ids.traceIdFactory().from(id.trace()), Trace$SamplingDecision$Unknown$.MODULE$));
  }

  /** Returns the span's id if it is exported to a collector. */
  public static Optional<SpanId> sampledId(Span span) {
    return span.trace().samplingDecision() == Trace$SamplingDecision$Sample$.MODULE$
        ? Optional.of(new SpanId(span.trace().id().string(), span.id().string()))
        : Optional.empty();
  }
}
