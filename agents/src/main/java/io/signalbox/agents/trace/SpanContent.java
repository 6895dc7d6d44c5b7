package io.signalbox.agents.trace;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.trace.Traces;
import io.signalbox.text.credential.CredentialMasker;
import java.util.function.Supplier;
import kamon.Kamon;
import kamon.trace.Span;

/** Adds the content of calls to their spans, without recognized credentials. */
public final class SpanContent {
  private static final String CONTENT = "signalbox.telemetry.content";

  /** The maximum number of content characters in one attribute. */
  private static final int MAX_CONTENT_LENGTH = 16_384;

  private SpanContent() {}

  /**
   * Adds content to the span as JSON, truncated if long, but only if the operator has enabled
   * content capture.
   */
  public static void tag(Span span, String attribute, Supplier<JsonNode> content) {
    if (Traces.sampledId(span).isPresent()
        && Kamon.config().hasPath(CONTENT)
        && Kamon.config().getBoolean(CONTENT)) {
      String text = CredentialMasker.mask(content.get()).toString();
      var _ =
          span.tag(
              attribute,
              text.length() <= MAX_CONTENT_LENGTH
                  ? text
                  : text.substring(0, MAX_CONTENT_LENGTH) + "…");
    }
  }
}
