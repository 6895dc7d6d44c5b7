package io.signalbox.agents.model.provider.transport;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;

/**
 * Reads a sequence of JSON objects: the JSON Lines of Ollama, or the array in which Gemini streams
 * without Server-Sent Events. An object may span lines.
 */
public final class JsonFrameReader implements FrameReader {
  private static final String SEPARATORS = " \t\r\n[],";

  private int scanned;
  private int depth;
  private boolean inString;
  private boolean escaped;

  @Override
  public int read(byte[] bytes, int start, int end, boolean last, Receiver receiver)
      throws IOException {
    int frame = start;
    for (int at = start + scanned; at < end; at++) {
      byte next = bytes[at];
      if (inString) {
        inString = escaped || next != '"';
        escaped = !escaped && next == '\\';
      } else if (next == '{') {
        depth++;
      } else if (depth == 0) {
        if (SEPARATORS.indexOf(next) < 0) {
          throw new MalformedStreamException();
        }
        frame = at + 1;
      } else if (next == '"') {
        inString = true;
      } else if (next == '}' && --depth == 0) {
        JsonNode data = ProviderJson.parse(bytes, frame, at + 1);
        if (data.isMissingNode()) {
          throw new MalformedStreamException();
        }
        receiver.accept(new StreamFrame("", data, at + 1 - frame));
        frame = at + 1;
      }
    }
    if (last && depth > 0) {
      throw new MalformedStreamException();
    }
    scanned = end - frame;
    return frame;
  }
}
