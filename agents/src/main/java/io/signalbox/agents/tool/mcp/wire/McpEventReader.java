package io.signalbox.agents.tool.mcp.wire;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Reads one stream of Server-Sent Events across its reconnections, and remembers where and when to
 * resume it. It is not thread-safe.
 */
public final class McpEventReader {
  /** The type of an event that carries messages. */
  public static final String MESSAGE = "message";

  private static final long MIN_RETRY_MILLIS = 100;

  private final int maxLength;
  private String lastEventId = "";
  private Duration retryDelay = Duration.ofSeconds(1);

  /** Creates a reader for events of up to this many characters. */
  public McpEventReader(int maxLength) {
    this.maxLength = maxLength;
  }

  /** Passes the type and data of each event to the receiver, and closes the body at its end. */
  public void read(InputStream body, BiConsumer<String, String> receiver) throws IOException {
    try (var text = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8))) {
      BoundedLineReader lines = new BoundedLineReader(text, maxLength);
      boolean hasMore = true;
      while (hasMore) {
        hasMore = readEvent(lines, receiver);
      }
    }
  }

  private boolean readEvent(BoundedLineReader lines, BiConsumer<String, String> receiver)
      throws IOException {
    StringBuilder data = new StringBuilder();
    String type = MESSAGE;
    String id = lastEventId;
    Optional<String> line = lines.next();
    for (; line.isPresent() && !line.get().isBlank(); line = lines.next()) {
      String[] field = line.get().split(":", 2);
      String value = field.length == 2 ? field[1].strip() : "";
      switch (field[0]) {
        case "data" -> data.append(value).append('\n');
        case "event" -> type = value.isEmpty() ? MESSAGE : value;
        case "id" -> id = value;
        case "retry" -> setRetryDelay(value);
        default -> {} // Comments and unknown fields have no meaning.
      }
      if (data.length() > maxLength) {
        throw new ProtocolException("it sent an event of more than " + maxLength + " characters");
      }
    }
    // Some servers omit the last blank line. An event that was cut off must be fetched again.
    if (line.isPresent() || !McpMessageParser.parse(data.toString()).isEmpty()) {
      lastEventId = id;
      receiver.accept(type, data.toString().strip());
    }
    return line.isPresent();
  }

  private void setRetryDelay(String millis) {
    if (millis.matches("[0-9]{1,9}")) {
      retryDelay = Duration.ofMillis(Math.max(MIN_RETRY_MILLIS, Long.parseLong(millis)));
    }
  }

  /** Returns the position after which the stream can be resumed, if the server named one. */
  public Optional<String> lastEventId() {
    return Optional.of(lastEventId).filter(it -> !it.isEmpty());
  }

  /** Returns how long the server wants a client to wait before it reconnects. */
  public Duration retryDelay() {
    return retryDelay;
  }
}
