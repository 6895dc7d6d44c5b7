package io.signalbox.agents.tool.mcp.stdio;

import java.util.ArrayDeque;
import java.util.Deque;

/** Keeps the latest lines of a process's output that were not protocol messages. */
final class ProcessOutputTail {
  private static final int MAX_LINES = 20;
  private static final int MAX_LENGTH = 280;

  private final Deque<String> lines = new ArrayDeque<>();

  synchronized void add(String line) {
    String plain = line.replaceAll("\\e\\[[0-9;]*[A-Za-z]|\\p{Cntrl}+", " ").strip();
    if (!plain.isEmpty()) {
      lines.addLast(plain.substring(0, Math.min(plain.length(), MAX_LENGTH)));
      if (lines.size() > MAX_LINES) {
        lines.removeFirst();
      }
    }
  }

  /**
   * Returns as many of the latest lines as fit into an error message, or an empty string if there
   * were none.
   */
  synchronized String text() {
    StringBuilder text = new StringBuilder();
    for (String line : (Iterable<String>) lines::descendingIterator) {
      if (!text.isEmpty()) {
        if (text.length() + line.length() + 3 > MAX_LENGTH) {
          break;
        }
        text.insert(0, " | ");
      }
      text.insert(0, line);
    }
    return text.toString();
  }
}
