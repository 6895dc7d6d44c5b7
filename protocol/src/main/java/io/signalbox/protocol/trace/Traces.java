package io.signalbox.protocol.trace;

import com.typesafe.config.Config;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.Sha256;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BiConsumer;
import kamon.Configuration;
import kamon.Kamon;
import kamon.context.Context;
import kamon.context.Storage;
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

  /** Kamon has no lists, so this tag's text is exported as a list of one element. */
  public static final String FINISH_REASONS = "gen_ai.response.finish_reasons";

  /** Kamon has no fractions, so this tag's text is exported as a number. */
  public static final String FIRST_CHUNK = "gen_ai.response.time_to_first_chunk";

  private static final String SAMPLE_RATIO = "signalbox.telemetry.sample-ratio";
  private static final Context.Key<Optional<RunId>> RUN =
      Context.key("signalbox.run", Optional.empty());

  private static volatile boolean exporting;

  static { // The setting is kept, because every call and every batch asks for it.
    Kamon.onReconfigure((Configuration.OnReconfigureHook) Traces::readSampler);
    readSampler(Kamon.config());
  }

  private Traces() {}

  private static void readSampler(Config config) {
    exporting = config.getString("kamon.trace.sampler").equals("always");
  }

  /**
   * Drops the trace of a new span unless it is among the configured share, and returns the span.
   * The choice depends only on the trace's id, so all nodes keep the same traces.
   */
  public static Span sample(Span span) {
    if (sampledId(span).isPresent()
        && Kamon.config().hasPath(SAMPLE_RATIO)
        && !isSelected(span.trace().id().string(), Kamon.config().getDouble(SAMPLE_RATIO))) {
      span.trace().drop();
    }
    return span;
  }

  /** The id is hashed, because the ids of callers and of runs need not be random. */
  private static boolean isSelected(String traceId, double ratio) {
    return Integer.toUnsignedLong(ByteBuffer.wrap(Sha256.of(traceId)).getInt()) < ratio * 0x1p32;
  }

  /** Makes a span the current one of this thread, so that log lines name its trace. */
  public static Storage.Scope enter(Optional<SpanId> id) {
    return Kamon.storeContext(
        id.map(it -> Context.of(Span.Key(), parent(it))).orElseGet(Kamon::currentContext));
  }

  /** Makes a run and its span the current ones of this thread, so that log lines name both. */
  public static Storage.Scope enter(RunId run, Optional<SpanId> id) {
    return Kamon.storeContext(context(run, id));
  }

  /** Returns the context of work for a run. Without an id, it keeps the current span. */
  public static Context context(RunId run, Optional<SpanId> id) {
    return Context.of(
        RUN, Optional.of(run), Span.Key(), id.map(Traces::parent).orElseGet(Kamon::currentSpan));
  }

  /** Returns the run for which this thread works. */
  public static Optional<RunId> currentRun() {
    return Kamon.currentContext().get(RUN);
  }

  /** Returns a remote span to use as a parent. This node makes its own sampling decision. */
  public static Span parent(SpanId id) {
    Identifier.Scheme ids = Kamon.identifierScheme();
    var trace =
        Trace.apply(ids.traceIdFactory().from(id.trace()), Trace$SamplingDecision$Unknown$.MODULE$);
    return new Span.Remote(ids.spanIdFactory().from(id.span()), Identifier.Empty(), trace);
  }

  /** Sets the header with which a called service joins the current span, if that is exported. */
  public static void propagate(BiConsumer<String, String> setHeader) {
    sampledId(Kamon.currentSpan()).ifPresent(it -> setHeader.accept(SpanId.HEADER, it.toHeader()));
  }

  /** Marks the span as failed. Its message is the code's, because a detail may quote content. */
  public static Span fail(Span span, String type, ErrorCode code) {
    return span.tag("error.type", type).tag("signalbox.error.code", code.id()).fail(code.meaning());
  }

  /** Starts the failed span of a model or tool call that a rule has refused. */
  public static Span startDenied(
      SpanId caller, boolean isModel, String target, String rule, Instant at) {
    String operation = isModel ? "chat" : "execute_tool";
    Span span =
        Kamon.clientSpanBuilder((operation + " " + target).strip(), "signalbox.rules")
            .asChildOf(parent(caller))
            .tag("gen_ai.operation.name", operation)
            .tag(isModel ? "gen_ai.request.model" : "gen_ai.tool.name", target)
            .tag("signalbox.rule", rule)
            .start(at);
    return fail(sample(span), "403", ErrorCode.forRule(rule));
  }

  /** Returns whether this process sends telemetry to a collector. */
  public static boolean isExporting() {
    return exporting;
  }

  /** Returns the span's id if it is exported to a collector. */
  public static Optional<SpanId> sampledId(Span span) {
    return span.trace().samplingDecision() == Trace$SamplingDecision$Sample$.MODULE$
        ? Optional.of(new SpanId(span.trace().id().string(), span.id().string()))
        : Optional.empty();
  }
}
