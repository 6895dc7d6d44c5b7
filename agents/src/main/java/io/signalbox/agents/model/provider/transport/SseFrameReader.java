package io.signalbox.agents.model.provider.transport;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.formats.wire.SseParser;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Reads a provider's Server-Sent Events as frames of JSON. */
public final class SseFrameReader implements FrameReader {
  private final SseParser parser =
      new SseParser(it -> ProviderJson.parse(it.array(), it.position(), it.limit()).isObject());

  @Override
  public int read(byte[] bytes, int start, int end, boolean last, Receiver receiver)
      throws IOException {
    return parser.read(
        bytes,
        start,
        end,
        last,
        (type, data, raw) ->
            receiver.accept(new StreamFrame(type, parse(data), raw, raw.remaining())));
  }

  private static JsonNode parse(ByteBuffer text) throws IOException {
    int first = text.arrayOffset() + text.position();
    int end = first + text.remaining();
    byte[] bytes = text.array();
    while (first < end && bytes[first] >= 0 && bytes[first] <= ' ') {
      first++;
    }
    if (first == end) {
      return MissingNode.getInstance();
    }
    if (bytes[first] != '{') {
      return TextNode.valueOf(
          new String(bytes, first, end - first, StandardCharsets.UTF_8).strip());
    }
    JsonNode data = ProviderJson.parse(bytes, first, end);
    if (data.isMissingNode()) {
      throw new MalformedStreamException();
    }
    return data;
  }
}
