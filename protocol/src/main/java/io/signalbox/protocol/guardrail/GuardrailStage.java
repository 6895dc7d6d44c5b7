package io.signalbox.protocol.guardrail;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Locale;

/** The point at which content is inspected. */
public enum GuardrailStage {
  /** A model request, or a message to an agent before its session accepts it. */
  @JsonProperty("input")
  INPUT,
  /** The arguments of an outbound call or a local tool call, before they are sent. */
  @JsonProperty("arguments")
  ARGUMENTS,
  /** The result of an outbound call or a local tool call. */
  @JsonProperty("result")
  RESULT,
  /** An agent's final reply. */
  @JsonProperty("output")
  OUTPUT;

  /** Returns the name used in JSON. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
