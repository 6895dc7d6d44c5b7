package io.signalbox.agents.model.provider.transport;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.ByteBuffer;

/**
 * One event of a provider's stream.
 *
 * @param type the event's name, or an empty string
 * @param data the event's JSON; a text node for other data, and a missing node if it has none
 * @param raw the bytes of a Server-Sent Event with its closing blank line, which are valid only
 *     until the next frame is read; empty in other framings
 * @param size the number of bytes that the event took
 */
public record StreamFrame(String type, JsonNode data, ByteBuffer raw, int size) {
  private static final ByteBuffer NO_BYTES = ByteBuffer.allocate(0);

  /** Creates a frame that is not a Server-Sent Event. */
  StreamFrame(String type, JsonNode data, int size) {
    this(type, data, NO_BYTES, size);
  }

  /** Returns whether the provider sent the frame only to show that it is still working. */
  public boolean isPing() {
    if (data.isMissingNode() && raw.hasRemaining() && raw.get(raw.position()) == ':') {
      return true;
    }
    String name = type.isEmpty() ? data.path("type").asText() : type;
    return name.equals("ping") || name.equals("keepalive");
  }
}
