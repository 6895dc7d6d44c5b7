package io.signalbox.protocol.run;

import java.util.Optional;

/**
 * How a replay answered one call.
 *
 * @param approval the approval that the call needed, with the recorded decision
 * @param refusedBy the rule that denied the recorded call, if the replay repeats that denial
 */
public record ReplayNote(
    ReplayMatch match, Optional<RecordedApproval> approval, Optional<String> refusedBy) {}
