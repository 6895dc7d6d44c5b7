package io.signalbox.protocol.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** What is stored of a model call. */
public enum ContentRetention {
  /** The prompt and the response are stored. */
  KEEP,
  /** Only metadata and digests are stored. */
  METADATA;

  @JsonValue
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static ContentRetention parse(String text) {
    return valueOf(text.toUpperCase(Locale.ROOT));
  }
}
