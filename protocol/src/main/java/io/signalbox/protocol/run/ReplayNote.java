package io.signalbox.protocol.run;

import java.util.Optional;

/**
 * How a replay answered one call.
 *
 * @param approval the approval that the call needed, with the recorded decision
 * @param refusedBy the rule that denied the recorded call, if the replay repeats that denial
 */
public record ReplayNote(
    ReplayMatch match, Optional<RecordedApproval> approval, Optional<String> refusedBy) {
  /** Returns whether the recording has the call, and no one has stopped it there. */
  public boolean letsCallThrough() {
    return (match == ReplayMatch.EXACT || match == ReplayMatch.SIMILAR)
        && refusedBy.isEmpty()
        && approval.filter(it -> !it.allowsCall() && !it.decision().equals("open")).isEmpty();
  }
}
