package io.signalbox.protocol;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** Identifies a run within its tenant. The text form and entity id is {@code tenant|id}. */
public record RunId(String tenant, String id) {
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static RunId parse(String text) {
    int bar = text.indexOf('|');
    if (bar < 1 || bar == text.length() - 1) {
      throw new IllegalArgumentException("not a run id of the form tenant|id: " + text);
    }
    return new RunId(text.substring(0, bar), text.substring(bar + 1));
  }

  @JsonValue
  public String text() {
    return tenant + "|" + id;
  }

  /**
   * Returns the W3C trace id for a run that started outside any trace. It is derived from the run
   * id, so all nodes agree on it however long the run waits.
   */
  public String trace() {
    UUID id = UUID.nameUUIDFromBytes(text().getBytes(StandardCharsets.UTF_8));
    return id.toString().replace("-", "");
  }

  @Override
  public String toString() {
    return text();
  }
}
