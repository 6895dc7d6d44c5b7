package io.signalbox.protocol.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.trace.SpanId;
import java.util.regex.Pattern;

/** Selects the parts of a client's {@code _meta} that a server may get. It is pure. */
public final class McpRequestMeta {
  /** The entry in which a server gets the key that all attempts of a call share. */
  public static final String IDEMPOTENCY_KEY = "io.signalbox/idempotencyKey";

  private static final Pattern OWN_KEYS =
      Pattern.compile("progressToken|io\\.(modelcontextprotocol|signalbox)/.*");

  private McpRequestMeta() {}

  /** Leaves out the entries that describe the client's own exchange with the gateway. */
  public static ObjectNode forServer(JsonNode meta) {
    ObjectNode kept = Json.object();
    meta.propertyStream()
        .filter(it -> !OWN_KEYS.matcher(it.getKey()).matches())
        .forEach(it -> kept.set(it.getKey(), it.getValue()));
    return kept;
  }

  /** Keeps only the trace's ID, for a call whose content somebody has checked without the rest. */
  public static JsonNode traceOnly(JsonNode meta) {
    String trace = meta.path(SpanId.HEADER).asText();
    return SpanId.parse(trace).isPresent()
        ? Json.object().put(SpanId.HEADER, trace)
        : Json.object();
  }
}
