package io.signalbox.agents.tool.mcp.wire;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.Optional;

/** Reads lines up to a maximum length. */
public record BoundedLineReader(BufferedReader reader, int maxLength) {
  /** Returns the next line without its terminator, or empty at the end of the input. */
  public Optional<String> next() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int c = reader.read(); c >= 0; c = reader.read()) {
      if (c == '\n') {
        return Optional.of(line.toString());
      }
      if (line.length() == maxLength) {
        throw new ProtocolException("it wrote a line of more than " + maxLength + " characters");
      }
      line.append((char) c);
    }
    return line.isEmpty() ? Optional.empty() : Optional.of(line.toString());
  }
}
