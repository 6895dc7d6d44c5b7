package io.signalbox.protocol.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.signalbox.protocol.LowerCaseEnum;
import java.util.Locale;

/** What a model call does while the database is unavailable. */
public enum OutageChoice implements LowerCaseEnum {
  /** The call waits for the database, for a limited time. */
  WAIT,
  /** The call is sent under the last known keys and rules, and is recorded later. */
  CONTINUE;

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static OutageChoice parse(String text) {
    return valueOf(text.toUpperCase(Locale.ROOT));
  }
}
