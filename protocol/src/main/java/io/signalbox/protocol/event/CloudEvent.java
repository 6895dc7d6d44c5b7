package io.signalbox.protocol.event;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.CausingPerson;
import io.signalbox.protocol.encryption.ErasableContent;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * A CloudEvents 1.0 event, identified by {@code source} and {@code id} together.
 *
 * @param bare the names of the extensions that are numbers or booleans instead of strings
 * @param causedBy the people behind its publication; it is no attribute, so no publisher can set it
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
    Optional<Set<String>> bare,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<CausingPerson> causedBy) {
  @JsonCreator
  public CloudEvent {
    causedBy = List.copyOf(Objects.requireNonNullElse(causedBy, List.of()));
    extensions = Map.copyOf(extensions);
    bare = bare.map(Set::copyOf).filter(names -> !names.isEmpty());
  }

  /** Creates an event that has no publisher yet. */
  public CloudEvent(
      String id,
      String source,
      String type,
      Optional<String> subject,
      Instant time,
      Optional<String> datacontenttype,
      Map<String, String> extensions,
      JsonNode data,
      Optional<Set<String>> bare) {
    this(id, source, type, subject, time, datacontenttype, extensions, data, bare, List.of());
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

  public CloudEvent withSubject(String other) {
    return new CloudEvent(
        id,
        source,
        type,
        Optional.of(other),
        time,
        datacontenttype,
        extensions,
        data,
        bare,
        causedBy);
  }

  /** Returns a copy with another ID and other extension attributes. */
  public CloudEvent with(String otherId, Map<String, String> others) {
    return new CloudEvent(
        otherId, source, type, subject, time, datacontenttype, others, data, bare, causedBy);
  }

  /** Returns the event as the people behind this caller publish it. */
  public CloudEvent publishedBy(Caller caller) {
    List<CausingPerson> people =
        caller.people().stream().map(it -> it.through(CausingPerson.Via.EVENT, it.team())).toList();
    return new CloudEvent(
        id, source, type, subject, time, datacontenttype, extensions, data, bare, people);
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
