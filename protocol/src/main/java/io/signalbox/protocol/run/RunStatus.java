package io.signalbox.protocol.run;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.signalbox.protocol.LowerCaseEnum;
import java.util.Locale;

/** The status phases of a run, as the DSL defines them. */
public enum RunStatus implements LowerCaseEnum {
  PENDING,
  RUNNING,
  WAITING,
  SUSPENDED,
  CANCELLED,
  FAULTED,
  COMPLETED;

  /** Returns whether the run has ended. A faulted run may still be retried. */
  public boolean ended() {
    return this == CANCELLED || this == FAULTED || this == COMPLETED;
  }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static RunStatus parse(String text) {
    return valueOf(text.toUpperCase(Locale.ROOT));
  }
}
