package io.signalbox.protocol.run;

import com.fasterxml.jackson.annotation.JsonCreator;
import java.util.Optional;

/**
 * How a replay answered one call.
 *
 * @param approval the approval that the call needed, with the recorded decision
 * @param refusedBy the rule that denied the recorded call, if the replay repeats that denial
 * @param waitsFor what the call waits for, if the call is first held, as the recorded one was while
 *     later messages were answered
 */
public record ReplayNote(
    ReplayMatch match,
    Optional<RecordedApproval> approval,
    Optional<String> refusedBy,
    Optional<String> waitsFor) {

  @JsonCreator
  public ReplayNote {}

  /** Creates the note of a call that does not wait. */
  public ReplayNote(
      ReplayMatch match, Optional<RecordedApproval> approval, Optional<String> refusedBy) {
    this(match, approval, refusedBy, Optional.empty());
  }

  /** Returns whether the recording has the call, and no one has stopped it there. */
  public boolean letsCallThrough() {
    return (match == ReplayMatch.EXACT || match == ReplayMatch.SIMILAR)
        && refusedBy.isEmpty()
        && approval.filter(it -> !it.allowsCall() && !it.decision().equals("open")).isEmpty();
  }
}
