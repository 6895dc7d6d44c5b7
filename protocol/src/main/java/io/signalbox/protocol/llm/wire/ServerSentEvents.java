package io.signalbox.protocol.llm.wire;

import com.fasterxml.jackson.databind.JsonNode;

/** Formats Server-Sent Events. */
public final class ServerSentEvents {
  /** A comment, which keeps a stream open and which a conforming client ignores. */
  public static final String COMMENT = ": still here\n\n";

  private ServerSentEvents() {}

  /** Formats an event without a name. */
  public static String data(JsonNode data) {
    return "data: " + data + "\n\n";
  }

  /** Formats an event that is named after the field {@code type} of its data. */
  public static String typed(JsonNode data) {
    return "event: " + data.path("type").asText() + "\n" + data(data);
  }
}
