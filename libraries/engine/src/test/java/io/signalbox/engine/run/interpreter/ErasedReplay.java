package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.state.RunState;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import java.util.Optional;

/** Checks that a run recovers and shows its history after its key has been destroyed. */
final class ErasedReplay {

  private static final ContentCipher KEY = ContentCipher.generate();

  private ErasedReplay() {}

  /** Applies a batch without its content. An ended run must be erased to the same state. */
  static RunState after(RunState withoutContent, RunEventBatch batch, RunState withContent) {
    byte[] stored = JournalRow.of(batch, Optional.of(KEY)).bytes();
    RunState next = withoutContent.after(JournalRow.read(stored, RunEventBatch.class).batch());
    if (batch.status().ended()) {
      RunEvent erasure = new RunEvent.RunErased("user:ada", "requested");
      assertThat(next.after(erasure, batch.at()))
          .as("the run after its erasure")
          .isEqualTo(withContent.after(erasure, batch.at()));
    }
    return next;
  }
}
