package io.signalbox.agents.hands.mcp.stdio;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.Optional;

/** Reads lines up to a maximum length. */
record BoundedLines(BufferedReader from, int longest) {
  /** Returns the next line without its terminator, or empty at the end of the input. */
  Optional<String> next() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int c = from.read(); c >= 0; c = from.read()) {
      if (c == '\n') {
        return Optional.of(line.toString());
      }
      if (line.length() == longest) {
        throw new IOException("it wrote a line of more than " + longest + " characters");
      }
      line.append((char) c);
    }
    return line.isEmpty() ? Optional.empty() : Optional.of(line.toString());
  }
}
