package io.signalbox.http.rest.apply;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.util.Locale;
import java.util.Optional;

/**
 * What a client must know about a kind of resource.
 *
 * @param path the path of the collection
 * @param note the part of this kind that files do not hold, and the reason
 * @param specPointer the JSON pointer of the configuration in a response
 */
public record KindDescription(
    String kind, String path, Management management, Optional<String> note, String specPointer) {

  /** How files treat a kind. */
  public enum Management {
    /** Files create, change and delete it. */
    FULL,
    /** It holds data that no file can restore, so pruning it must be requested by name. */
    PROTECTED,
    /** Each tenant has exactly one, which cannot be deleted. */
    SINGLE,
    /** It is not configuration. It can only be read, listed and deleted. */
    NONE
  }

  static KindDescription managed(String kind, String path) {
    return new KindDescription(kind, path, Management.FULL, Optional.empty(), "");
  }

  KindDescription with(Management other, String otherNote) {
    return new KindDescription(kind, path, other, Optional.of(otherNote), specPointer);
  }

  /** Describes a kind that is not configuration, for the given reason. */
  public static KindDescription state(String kind, String path, String reason) {
    return managed(kind, path).with(Management.NONE, reason);
  }

  boolean isConfiguration() {
    return management != Management.NONE;
  }

  ObjectNode toJson() {
    ObjectNode json = Json.object().put("kind", kind).put("path", path);
    json.put("plural", path.substring(path.lastIndexOf('/') + 1));
    json.put("management", management.name().toLowerCase(Locale.ROOT));
    note.ifPresent(it -> json.put("note", it));
    return json;
  }
}
