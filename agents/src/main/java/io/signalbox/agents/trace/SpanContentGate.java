package io.signalbox.agents.trace;

import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import kamon.trace.Span;

/**
 * Delays the spans of one call until its guardrails have decided whether the spans may carry its
 * content. The first decision counts, and the spans are not exported before there is one.
 */
public final class SpanContentGate {
  private static final ScopedValue<SpanContentGate> CURRENT = ScopedValue.newInstance();

  private final CompletableFuture<Boolean> allowsContent = new CompletableFuture<>();

  /** Runs the call. The spans that it finishes on this thread wait for the decision. */
  public <T> T apply(Supplier<T> call) {
    return ScopedValue.where(CURRENT, this).call(call::get);
  }

  /** Exports the spans, with or without their content. */
  public void decide(boolean withContent) {
    allowsContent.complete(withContent);
  }

  /** Ends the span, and adds its content unless the gate of this thread's call withholds it. */
  public static void finish(Span span, Instant end, Runnable addContent) {
    var decision =
        CURRENT.isBound() ? CURRENT.get().allowsContent : CompletableFuture.completedFuture(true);
    var _ =
        decision.thenAccept(
            withContent -> {
              try {
                if (withContent && SpanContent.isEnabled(span)) {
                  addContent.run();
                }
              } finally {
                span.finish(end);
              }
            });
  }
}
