package io.signalbox.protocol;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** An enum whose constants are written in lower case in JSON, in tables and in messages. */
public interface LowerCaseEnum {
  String name();

  @JsonValue
  default String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
