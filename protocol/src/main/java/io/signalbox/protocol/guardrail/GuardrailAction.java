package io.signalbox.protocol.guardrail;

import com.fasterxml.jackson.annotation.JsonProperty;

/** The action taken on a finding. The constants are ordered by increasing severity. */
public enum GuardrailAction {
  /** Records nothing. This disables a detector that another guardrail enables. */
  @JsonProperty("allow")
  ALLOW,
  /** Records the finding in the history and passes the content unchanged. */
  @JsonProperty("flag")
  FLAG,
  /** Replaces the match with a pseudonym and passes the content. */
  @JsonProperty("redact")
  REDACT,
  /** Holds the content until a person approves it. */
  @JsonProperty("ask")
  ASK,
  /** Rejects the content. */
  @JsonProperty("block")
  BLOCK;
}
