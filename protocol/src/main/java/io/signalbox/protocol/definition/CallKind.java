package io.signalbox.protocol.definition;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.signalbox.protocol.LowerCaseEnum;
import java.util.Locale;

/** The kind of target that a {@code call} task invokes. */
public enum CallKind implements LowerCaseEnum {
  HTTP,
  OPENAPI,
  TOOL,
  AGENT,
  APPROVAL,
  /** Another workflow, started as a separate run. */
  WORKFLOW,
  /** A shell command, script or container, started as a separate process. */
  PROCESS,
  /** A model or a model route. */
  MODEL,
  /** A remote agent, called through the Agent2Agent protocol. */
  A2A,
  /**
   * No outbound call: an external agent connects to the gateway, and its calls are recorded as
   * children of this one.
   */
  JOB;

  /**
   * Returns whether the target is itself durable. An interrupted call to a durable target is
   * repeated instead of getting an unknown outcome, and the response may take any amount of time.
   */
  public boolean durable() {
    return this == AGENT || this == WORKFLOW || this == JOB;
  }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static CallKind parse(String text) {
    return valueOf(text.toUpperCase(Locale.ROOT));
  }
}
