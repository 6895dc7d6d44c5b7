package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Ascii;
import io.signalbox.http.core.ApiCall;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.trace.SpanId;
import io.signalbox.protocol.trace.Traces;
import java.util.Optional;
import kamon.Kamon;
import kamon.trace.Span;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * The server span of an MCP message. Its parent is the span in the message's {@code _meta}, or else
 * that of the HTTP request.
 *
 * @param call the request, whose work is traced below this span
 */
record McpRequestSpan(ApiCall call, Span span) implements AutoCloseable {
  private static final int MAX_LENGTH = 200;

  static McpRequestSpan start(ApiCall call, JsonNode message) {
    Optional<SpanId> transport = call.request().getAttribute(ApiCall.SPAN);
    if (transport.isEmpty() || !message.has("method")) {
      return new McpRequestSpan(call, Span.Key().emptyValue());
    }
    Optional<SpanId> client = SpanId.parse(text(message, "/params/_meta/traceparent"));
    String method = text(message, "/method");
    String name = text(message, "/params/name");
    Span span =
        Kamon.serverSpanBuilder((method + " " + name).strip(), "signalbox.mcp")
            .asChildOf(Traces.parent(client.orElse(transport.get())))
            .tag("mcp.method.name", method)
            .start(NodeClock.now());
    if (message.hasNonNull("id")) {
      span.tag("jsonrpc.request.id", text(message, "/id"));
    }
    if (!name.isEmpty()) {
      span.tag(method.equals("prompts/get") ? "gen_ai.prompt.name" : "gen_ai.tool.name", name);
    }
    var request =
        call.request().addAttribute(ApiCall.SPAN, Traces.sampledId(span).orElse(transport.get()));
    if (client.isPresent()) { // A job tells by this header that the client has named a trace.
      request = request.addHeader(RawHeader.create(SpanId.HEADER, client.get().toHeader()));
    }
    return new McpRequestSpan(call.withRequest(request), Traces.sample(span));
  }

  private static String text(JsonNode message, String pointer) {
    return Ascii.truncate(message.at(pointer).asText(), MAX_LENGTH, "");
  }

  @Override
  public void close() {
    span.finish(NodeClock.now());
  }
}
