package io.signalbox.formats.wire;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Formats Server-Sent Events, and reads complete ones as a conforming client does. */
public final class ServerSentEvents {
  /** A comment, which keeps a stream open and which a conforming client ignores. */
  public static final String COMMENT = ": still here\n\n";

  private static final Pattern AFTER_EVENT =
      Pattern.compile("(?<=\n\n|\n\r\n|\r\r)|(?<=\n\r)(?!\n)");

  private ServerSentEvents() {}

  /**
   * An event whose data is JSON.
   *
   * @param text the event as it was written
   */
  public record Event(String text, JsonNode data) {

    /** Returns the field {@code type} of the data, or else the event's name. */
    public String type() {
      return data.has("type") ? data.get("type").asText() : field(text, "event:").strip();
    }

    /** Returns the data as it was written. */
    public String json() {
      return field(text, "data:");
    }
  }

  /** Reads whole events, and leaves out comments and data that is not JSON. */
  public static List<Event> parse(String events) {
    List<Event> parsed = new ArrayList<>();
    for (String text : AFTER_EVENT.split(events, -1)) {
      parseJson(field(text, "data:")).ifPresent(it -> parsed.add(new Event(text, it)));
    }
    return parsed;
  }

  /** Reads whole events from their bytes. */
  public static List<Event> parse(byte[] events) {
    return parse(new String(events, StandardCharsets.UTF_8));
  }

  /** Returns the data of each event of a complete response body, unless it is blank. */
  public static List<String> readData(String body) {
    return AFTER_EVENT
        .splitAsStream(body.startsWith("\uFEFF") ? body.substring(1) : body)
        .map(it -> field(it, "data:"))
        .filter(it -> !it.isBlank())
        .toList();
  }

  /** Returns the value of the lines of an event that have this prefix, such as {@code data:}. */
  public static String field(String event, String prefix) {
    return event
        .lines()
        .filter(it -> it.startsWith(prefix))
        .map(it -> it.substring(prefix.length()))
        .map(it -> it.startsWith(" ") ? it.substring(1) : it)
        .collect(Collectors.joining("\n"));
  }

  private static Optional<JsonNode> parseJson(String data) {
    try {
      return Optional.of(Json.MAPPER.readTree(data)).filter(JsonNode::isContainerNode);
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
