package io.signalbox.sandbox;

import com.fasterxml.jackson.databind.JsonNode;

/** A change that a request made. {@code kind} is a name such as {@code github.comment}. */
public record SandboxEffect(String kind, JsonNode data) {
  /** Returns whether a field of the data has this value. */
  public boolean has(String field, String value) {
    return data.path(field).asText().equals(value);
  }
}
