package io.signalbox.protocol.connection;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.signalbox.protocol.Json;

/** The value of a secret, which is either one string or a JSON object. It is never printed. */
public record SecretValue(String text) {
  @Override
  public String toString() {
    return "***";
  }

  /** Returns a record as a secret. */
  public static SecretValue ofJson(Object value) {
    return new SecretValue(Json.tree(value).toString());
  }

  /** Reads the result of {@link #ofJson}. A failure has no cause, which would quote the value. */
  public <T> T parse(Class<T> type) {
    try {
      return Json.MAPPER.readValue(text, type);
    } catch (JsonProcessingException _) {
      throw new IllegalStateException("A stored " + type.getSimpleName() + " cannot be read.");
    }
  }
}
