package io.signalbox.formats.passthrough;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.wire.ServerSentEvents;
import io.signalbox.protocol.Json;
import java.io.ByteArrayOutputStream;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Converts between the Server-Sent Events of a passed-through endpoint and the whole response,
 * which is the form that is inspected, stored and cached. All methods are pure.
 */
public final class PassThroughEvents {
  private static final String DONE = "data: [DONE]\n\n";

  private PassThroughEvents() {}

  /** Returns whether the event ends the response or one of its choices. */
  public static boolean isFinal(JsonNode event) {
    String type = event.path("type").asText();
    return type.endsWith(".done")
        || type.endsWith(".completed")
        || event.asText().equals("[DONE]")
        || event.path("choices").valueStream().anyMatch(it -> it.hasNonNull("finish_reason"));
  }

  /** Returns the whole response that the events of a complete stream add up to. */
  public static ObjectNode assemble(PassThroughEndpoint endpoint, List<JsonNode> events) {
    ObjectNode whole =
        switch (endpoint.output()) {
          case TEXT -> assembleCompletion(events);
          case IMAGES -> assembleImages(events);
          case AUDIO -> assembleAudio(events);
          case TRANSCRIPT -> Json.object().put("text", transcript(events));
          case SCORES, RANKING -> Json.object();
        };
    var usages = events.stream().map(it -> it.path("usage")).filter(JsonNode::isObject);
    usages.forEach(it -> whole.set("usage", it));
    return whole;
  }

  private static ObjectNode assembleCompletion(List<JsonNode> events) {
    ObjectNode whole = Json.object();
    Map<Integer, ObjectNode> choices = new TreeMap<>();
    Map<Integer, StringBuilder> texts = new HashMap<>();
    for (JsonNode event : events) {
      Stream.of("id", "object", "created", "model")
          .filter(event::has)
          .forEach(it -> whole.set(it, event.get(it)));
      for (JsonNode piece : event.path("choices")) {
        int index = piece.path("index").asInt();
        texts
            .computeIfAbsent(index, _ -> new StringBuilder())
            .append(piece.path("text").asText(""));
        ObjectNode choice = choices.computeIfAbsent(index, _ -> Json.object().put("index", index));
        if (piece.hasNonNull("finish_reason")) {
          choice.set("finish_reason", piece.get("finish_reason"));
        }
      }
    }
    texts.forEach(
        (index, text) -> choices.getOrDefault(index, Json.object()).put("text", text.toString()));
    whole.putArray("choices").addAll(choices.values());
    return whole;
  }

  private static ObjectNode assembleImages(List<JsonNode> events) {
    ObjectNode whole = Json.object();
    ArrayNode images = whole.putArray("data");
    for (JsonNode event : events) {
      if (isFinal(event) && event instanceof ObjectNode it) {
        images.addObject().set("b64_json", it.get("b64_json"));
        whole.setAll(it.deepCopy().remove(List.of("type", "b64_json", "created_at")));
        whole.set("created", it.get("created_at"));
      }
    }
    return whole;
  }

  private static ObjectNode assembleAudio(List<JsonNode> events) {
    ByteArrayOutputStream audio = new ByteArrayOutputStream();
    events.forEach(
        it -> audio.writeBytes(Base64.getMimeDecoder().decode(it.path("audio").asText())));
    return MediaDocument.ofAudio("", audio.toByteArray());
  }

  /** OpenAI repeats the whole text in its last event, and vLLM sends chat chunks instead. */
  private static String transcript(List<JsonNode> events) {
    StringBuilder deltas = new StringBuilder();
    for (JsonNode it : events) {
      if (isFinal(it) && it.has("text")) {
        return it.get("text").asText();
      }
      deltas.append(it.path("delta").asText()).append(it.at("/choices/0/delta/content").asText(""));
    }
    return deltas.toString();
  }

  /** Returns the events for a whole response. */
  public static String render(PassThroughEndpoint endpoint, ObjectNode whole) {
    return switch (endpoint.output()) {
      case TEXT, SCORES, RANKING -> ServerSentEvents.data(whole) + DONE;
      case IMAGES -> {
        String kind = endpoint == PassThroughEndpoint.IMAGES ? "image_generation" : "image_edit";
        StringBuilder events = new StringBuilder();
        for (JsonNode image : whole.path("data")) {
          ObjectNode event = event(kind + ".completed").setAll(whole);
          event.setAll(image instanceof ObjectNode it ? it : Json.object());
          event.set("created_at", whole.get("created"));
          events.append(ServerSentEvents.typed(event.remove(List.of("data", "created"))));
        }
        yield events.toString();
      }
      case AUDIO ->
          ServerSentEvents.data(event("speech.audio.delta").set("audio", whole.get("audio")))
              + ServerSentEvents.data(last("speech.audio.done", whole))
              + DONE;
      case TRANSCRIPT ->
          ServerSentEvents.data(event("transcript.text.delta").set("delta", whole.get("text")))
              + ServerSentEvents.data(last("transcript.text.done", whole))
              + DONE;
    };
  }

  private static ObjectNode event(String type) {
    return Json.object().put("type", type);
  }

  private static ObjectNode last(String type, ObjectNode whole) {
    return event(type).setAll(Json.object().<ObjectNode>setAll(whole).retain("text", "usage"));
  }
}
