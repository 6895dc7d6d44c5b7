package io.signalbox.protocol.recording;

import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.ReplayNote;
import java.util.Optional;

/**
 * A replay's answer to a tool call.
 *
 * @param step the recorded step that the call uses up
 */
public record ReplayAnswer(Optional<Integer> step, Outcome outcome, ReplayNote note) {

  /** Returns a copy whose call first repeats this wait. */
  public ReplayAnswer after(RecordedWait wait) {
    return new ReplayAnswer(
        step,
        outcome,
        new ReplayNote(note.match(), note.approval(), note.refusedBy(), Optional.of(wait.kind())));
  }
}
