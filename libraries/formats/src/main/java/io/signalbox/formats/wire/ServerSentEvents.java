package io.signalbox.formats.wire;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Formats Server-Sent Events, and reads complete ones as a conforming client does. */
public final class ServerSentEvents {
  /** A comment, which keeps a stream open and which a conforming client ignores. */
  public static final String COMMENT = ": still here\n\n";

  private ServerSentEvents() {}

  /** An event with its whole text, its name and its data, each as it was written. */
  public record RawEvent(String text, String name, String data) {}

  /** An event whose data is JSON. */
  public record Event(RawEvent raw, JsonNode data) {
    /** Returns the field {@code type} of the data, or else the event's name. */
    public String type() {
      return data.has("type") ? data.get("type").asText() : raw.name().strip();
    }
  }

  /** Reads whole events, and leaves out comments and data that is not JSON. */
  public static List<Event> parse(String events) {
    return split(events).stream().flatMap(it -> parseJson(it).stream()).toList();
  }

  /** Reads whole events from their bytes. */
  public static List<Event> parse(byte[] events) {
    return parse(new String(events, StandardCharsets.UTF_8));
  }

  /** Returns the data of each event of a complete response body, unless it is blank. */
  public static List<String> readData(String body) {
    var events = split(body.startsWith("\uFEFF") ? body.substring(1) : body).stream();
    return events.map(RawEvent::data).filter(it -> !it.isBlank()).toList();
  }

  /** Splits whole events and comments. Their texts add up to the input. */
  public static List<RawEvent> split(String events) {
    byte[] bytes = events.getBytes(StandardCharsets.UTF_8);
    List<RawEvent> all = new ArrayList<>();
    SseParser.Receiver add =
        (name, data, raw) -> all.add(new RawEvent(text(raw), name, text(data)));
    try {
      new SseParser().read(bytes, 0, bytes.length, true, add);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return all;
  }

  private static String text(ByteBuffer bytes) {
    return StandardCharsets.UTF_8.decode(bytes).toString();
  }

  private static Optional<Event> parseJson(RawEvent event) {
    try {
      JsonNode data = Json.MAPPER.readTree(event.data());
      return data.isContainerNode() ? Optional.of(new Event(event, data)) : Optional.empty();
    } catch (JsonProcessingException _) {
      return Optional.empty();
    }
  }

  /** Formats an event without a name. */
  public static String data(JsonNode data) {
    return "data: " + data + "\n\n";
  }

  /** Formats an event that is named after the field {@code type} of its data. */
  public static String typed(JsonNode data) {
    return "event: " + data.path("type").asText() + "\n" + data(data);
  }
}
