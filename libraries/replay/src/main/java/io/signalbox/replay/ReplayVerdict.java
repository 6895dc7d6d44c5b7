package io.signalbox.replay;

import com.fasterxml.jackson.annotation.JsonProperty;

/** What is known about a replay, or about one of its texts. */
public enum ReplayVerdict {
  /** Everything that was compared is equal, or a judge or a person has accepted the difference. */
  @JsonProperty("same")
  SAME,
  @JsonProperty("different")
  DIFFERENT,
  /** Something differs whose meaning the gateway cannot know, or the replay is not finished. */
  @JsonProperty("undecided")
  UNDECIDED
}
