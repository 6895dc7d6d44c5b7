package io.signalbox.protocol.quota;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.signalbox.protocol.LowerCaseEnum;
import java.util.Locale;

/** How a run reacts when a call reaches a limit. */
public enum OnLimit implements LowerCaseEnum {
  /** The call fails with status 429; the run may catch that. */
  FAIL,
  /** The call waits for capacity. */
  WAIT;

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static OnLimit parse(String text) {
    return valueOf(text.toUpperCase(Locale.ROOT));
  }
}
