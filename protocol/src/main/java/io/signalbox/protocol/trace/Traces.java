package io.signalbox.protocol.trace;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import java.util.function.Supplier;
import kamon.Kamon;
import kamon.trace.Identifier;
import kamon.trace.Span;
import kamon.trace.Trace;
import kamon.trace.Trace$SamplingDecision$Sample$;
import kamon.trace.Trace$SamplingDecision$Unknown$;

/** Puts Kamon's spans into traces that outlive a process. Nothing here waits. */
public final class Traces {
  /**
   * The tag that says under which id a span is sent. Kamon draws ids by chance, but what lasts for
   * days is told at its end, long after spans on other nodes have named it as their parent.
   */
  public static final String ID = "signalbox.span.id";

  private static final String CONTENT = "signalbox.telemetry.content";

  /** Characters of content in one attribute. */
  private static final int LONGEST = 16_384;

  private Traces() {}

  /** What to make a span the child of; this node decides for itself whether it is sent. */
  public static Span parent(SpanId id) {
    Identifier.Scheme ids = Kamon.identifierScheme();
    return new Span.Remote(
        ids.spanIdFactory().from(id.span()),
        Identifier.Empty(),
        Trace.apply(
            ids.traceIdFactory().from(id.trace()), Trace$SamplingDecision$Unknown$.MODULE$));
  }

  /** The id of a span that is sent to a collector; empty for all others. */
  public static Optional<SpanId> sent(Span span) {
    return span.trace().samplingDecision() == Trace$SamplingDecision$Sample$.MODULE$
        ? Optional.of(new SpanId(span.trace().id().string(), span.id().string()))
        : Optional.empty();
  }

  /**
   * Adds what was said or sent, as JSON and cut where it is long, only where the operator has asked
   * for that.
   */
  public static void content(Span span, String attribute, Supplier<JsonNode> content) {
    if (sent(span).isPresent()
        && Kamon.config().hasPath(CONTENT)
        && Kamon.config().getBoolean(CONTENT)) {
      String text = content.get().toString();
      var _ =
          span.tag(attribute, text.length() <= LONGEST ? text : text.substring(0, LONGEST) + "…");
    }
  }
}
