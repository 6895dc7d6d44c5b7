package io.signalbox.protocol.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.signalbox.protocol.LowerCaseEnum;
import java.util.Locale;

/** What is stored of a model call. */
public enum ContentRetention implements LowerCaseEnum {
  /** The prompt and the response are stored. */
  KEEP,
  /** Only metadata and digests are stored. */
  METADATA;

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static ContentRetention parse(String text) {
    return valueOf(text.toUpperCase(Locale.ROOT));
  }
}
