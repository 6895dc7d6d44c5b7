package io.signalbox.protocol.llm.wire;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Formats and reads Server-Sent Events. */
public final class ServerSentEvents {
  /** A comment, which keeps a stream open and which a conforming client ignores. */
  public static final String COMMENT = ": still here\n\n";

  private static final Pattern AFTER_EVENT = Pattern.compile("(?<=\n\n|\n\r\n|\r\r)");

  private ServerSentEvents() {}

  /**
   * An event whose data is JSON.
   *
   * @param text the event as it was written
   */
  public record Event(String text, JsonNode data) {

    /** Returns the field {@code type} of the data. */
    public String type() {
      return data.path("type").asText();
    }
  }

  /** Reads whole events, and leaves out comments and data that is not JSON. */
  public static List<Event> parse(String events) {
    List<Event> parsed = new ArrayList<>();
    for (String text : AFTER_EVENT.split(events, -1)) {
      String data =
          text.lines()
              .filter(it -> it.startsWith("data:"))
              .map(it -> it.substring("data:".length()))
              .collect(Collectors.joining("\n"));
      Optional.of(data)
          .flatMap(ServerSentEvents::parseJson)
          .ifPresent(it -> parsed.add(new Event(text, it)));
    }
    return parsed;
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
