package io.signalbox.agents.sse;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An incremental parser for server-sent events that follows the WHATWG HTML standard. It accepts
 * CR, LF and CRLF line endings, a leading byte order mark, comments and multi-line data. The result
 * does not depend on how the input is split into chunks. The {@code retry} field is ignored because
 * no caller reconnects. Instances are not thread-safe.
 */
public final class SseParser {
  private static final char BYTE_ORDER_MARK = 0xFEFF;

  private final long maxCharacters;
  private final StringBuilder line = new StringBuilder();
  private final StringBuilder data = new StringBuilder();
  private String type = "";
  private String lastEventId = "";
  private boolean atStart = true;
  private boolean afterCarriageReturn;

  /**
   * Creates a parser for one stream.
   *
   * @param maxCharacters the limit for the data of the pending event plus the current line
   */
  public SseParser(long maxCharacters) {
    this.maxCharacters = maxCharacters;
  }

  /** Parses a complete response body, including a last event that lacks its closing blank line. */
  public static List<SseEvent> parseAll(String body) {
    return new SseParser(body.length()).feed(body + "\n\n");
  }

  /**
   * Consumes the next chunk and returns the events that it completes.
   *
   * @throws SseLimitException if an event exceeds the limit; the stream must then be abandoned
   */
  public List<SseEvent> feed(CharSequence chunk) {
    List<SseEvent> events = new ArrayList<>();
    for (int i = 0; i < chunk.length(); i++) {
      char next = chunk.charAt(i);
      boolean skip = (atStart && next == BYTE_ORDER_MARK) || (afterCarriageReturn && next == '\n');
      atStart = false;
      afterCarriageReturn = next == '\r';
      if (skip) {
        continue;
      }
      if (next != '\r' && next != '\n') {
        append(next);
      } else if (line.isEmpty()) {
        flush().ifPresent(events::add);
      } else {
        readField();
      }
    }
    return events;
  }

  /** Returns whether the pending event has at least one complete {@code data} line. */
  private boolean hasPendingData() {
    return !data.isEmpty();
  }

  /** Returns the data that the pending event has so far, without dispatching the event. */
  private String pendingData() {
    return data.substring(0, Math.max(0, data.length() - 1));
  }

  /** Dispatches the pending event as a blank line would. An event without data is dropped. */
  public Optional<SseEvent> flush() {
    Optional<SseEvent> event =
        hasPendingData()
            ? Optional.of(
                new SseEvent(type.isEmpty() ? "message" : type, pendingData(), lastEventId))
            : Optional.empty();
    data.setLength(0);
    type = "";
    return event;
  }

  private void append(char next) {
    if ((long) line.length() + data.length() >= maxCharacters) {
      throw new SseLimitException(maxCharacters);
    }
    line.append(next);
  }

  private void readField() {
    int colon = line.indexOf(":");
    String name = colon < 0 ? line.toString() : line.substring(0, colon);
    int valueStart = colon < 0 ? line.length() : colon + 1;
    if (valueStart < line.length() && line.charAt(valueStart) == ' ') {
      valueStart++;
    }
    String value = line.substring(valueStart);
    line.setLength(0);
    switch (name) {
      case "data" -> data.append(value).append('\n');
      case "event" -> type = value;
      case "id" -> lastEventId = value.indexOf(0) < 0 ? value : lastEventId;
      default -> {} // The standard ignores comments, which have an empty name, and unknown fields.
    }
  }
}
