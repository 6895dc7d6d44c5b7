package io.signalbox.replay;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.recording.RecordedStep;

/**
 * A tool step with its place in its recording, and with its tool and arguments in the form to
 * compare.
 *
 * @param digest equal for equal arguments
 */
record IndexedCall(
    int index, RecordedStep.ToolStep step, String tool, JsonNode arguments, String digest) {
  /** A read counts too if a person must approve it. */
  boolean isEffect() {
    return step.effect() || step.needsApproval();
  }
}
