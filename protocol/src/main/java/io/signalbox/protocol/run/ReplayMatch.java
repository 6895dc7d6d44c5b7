package io.signalbox.protocol.run;

import com.fasterxml.jackson.annotation.JsonProperty;

/** Where a replay found the answer to a call. */
public enum ReplayMatch {
  /** The recording has the same call. */
  @JsonProperty("exact")
  EXACT,
  /** The recording has a tool call with other wording, or a similar model request. */
  @JsonProperty("similar")
  SIMILAR,
  @JsonProperty("stand-in")
  STAND_IN,
  /** Nothing answers the call, so it failed. */
  @JsonProperty("missing")
  MISSING
}
