package io.signalbox.protocol.tool;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.signalbox.protocol.LowerCaseEnum;
import java.util.Locale;

/** How to handle a call that was sent but may or may not have taken effect. */
public enum OnUnknownOutcome implements LowerCaseEnum {
  /** Resends the call with the same idempotency key, so that the receiver acts once. */
  IDEMPOTENT,
  /** Searches the remote system for the call's marker and then decides. */
  PROBE,
  /** Asks a person to resolve the outcome. */
  ASK,
  /** Faults the task. */
  FAIL;

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static OnUnknownOutcome parse(String text) {
    return valueOf(text.toUpperCase(Locale.ROOT));
  }
}
