package io.signalbox.http.rest.apply;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.util.Optional;

/**
 * A resource in the form that files have.
 *
 * @param leftOut the reason why files do not hold this resource, such as {@code built in}
 */
record ResourceDocument(String kind, String name, ObjectNode spec, Optional<String> leftOut) {
  ResourceDocument(String kind, String name, ObjectNode spec) {
    this(kind, name, spec, Optional.empty());
  }

  ObjectNode toJson() {
    ObjectNode json = Json.object().put("kind", kind).put("name", name).set("spec", spec);
    leftOut.ifPresent(it -> json.put("leftOut", it));
    return json;
  }
}
