package io.signalbox.protocol.event;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.encryption.ErasableContent;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A CloudEvents 1.0 event, identified by {@code source} and {@code id} together.
 *
 * @param bare the names of the extensions that are numbers or booleans instead of strings
 */
public record CloudEvent(
    String id,
    String source,
    String type,
    @ErasableContent.Elements Optional<String> subject,
    Instant time,
    Optional<String> datacontenttype,
    @ErasableContent.Elements Map<String, String> extensions,
    JsonNode data,
    Optional<Set<String>> bare) {
  public CloudEvent {
    extensions = Map.copyOf(extensions);
    bare = bare.map(Set::copyOf).filter(names -> !names.isEmpty());
  }

  /** Creates an event whose extensions are all strings. */
  public CloudEvent(
      String id,
      String source,
      String type,
      Optional<String> subject,
      Instant time,
      Optional<String> datacontenttype,
      Map<String, String> extensions,
      JsonNode data) {
    this(id, source, type, subject, time, datacontenttype, extensions, data, Optional.empty());
  }

  /** The event in the structured JSON format of the CloudEvents specification. */
  public ObjectNode toJson() {
    ObjectNode node = Json.object();
    node.put("specversion", "1.0").put("id", id).put("source", source).put("type", type);
    subject.ifPresent(s -> node.put("subject", s));
    node.put("time", time.toString());
    datacontenttype.ifPresent(t -> node.put("datacontenttype", t));
    extensions.forEach((name, text) -> node.set(name, extension(name, text)));
    node.set("data", data);
    return node;
  }

  private JsonNode extension(String name, String text) {
    if (bare.filter(names -> names.contains(name)).isEmpty()) {
      return TextNode.valueOf(text);
    }
    try {
      return Json.MAPPER.readTree(text);
    } catch (JsonProcessingException _) {
      return TextNode.valueOf(text); // The value has been erased.
    }
  }
}
