package io.signalbox.runtime.run.entity;

import io.signalbox.engine.run.state.RunState;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.runtime.run.entity.BatchProcessor.DecidedBatch;
import java.util.Optional;

/**
 * The phase of the event batch that a run's entity is working on. A batch passes through {@link
 * Loading}, {@link Deciding}, {@link Storing} and {@link Writing} in this order, and skips each
 * phase that it does not need. All transitions are pure.
 *
 * <p>A load cannot be cancelled, and a batch can overtake it, for example when a migration supplies
 * the definition first. Each later phase therefore carries the phase that the entity returns to,
 * which keeps a second load from starting before the first has ended.
 */
sealed interface BatchPhase {
  /** A phase in which a new batch may be decided. */
  sealed interface BetweenBatches extends BatchPhase {
    @Override
    default BetweenBatches afterBatch() {
      return this;
    }
  }

  /** No batch and no load is in progress. Inputs may be waiting for a flush or for memory. */
  record Idle() implements BetweenBatches {}

  /** The definition and the tenant's rules, or the blobs for a decision, are being loaded. */
  record Loading() implements BetweenBatches {}

  /** The interpreter runs on another thread. The inputs that it decides are still queued. */
  record Deciding(BetweenBatches afterBatch) implements BatchPhase {}

  /** The new blobs of a decided batch are being stored. */
  record Storing(DecidedBatch batch, BetweenBatches afterBatch) implements BatchPhase {}

  /**
   * A row is being written to the journal. Pekko stashes all commands in the meantime.
   *
   * @param result the state after the row, if it is known without applying the row
   */
  record Writing(
      JournalRow<RunEventBatch> row, Optional<RunState> result, BetweenBatches afterBatch)
      implements BatchPhase {}

  /** Returns the phase that follows the batch in progress, or this phase if there is none. */
  BetweenBatches afterBatch();

  /** Returns whether a batch is in progress that is not yet in the journal. */
  default boolean isBatchInProgress() {
    return !(this instanceof BetweenBatches);
  }

  /** Returns whether the result of a load is still to arrive. */
  default boolean isLoadInProgress() {
    return afterBatch() instanceof Loading;
  }

  /** Returns whether callers wait for a batch whose inputs have already left the queue. */
  default boolean hasPendingReplies() {
    return this instanceof Storing storing && !storing.batch().replies().isEmpty();
  }

  /** Returns the state after this very row, so that its events need not be applied twice. */
  default Optional<RunState> stateAfter(JournalRow<RunEventBatch> row) {
    return this instanceof Writing writing && writing.row() == row
        ? writing.result()
        : Optional.empty();
  }

  default BatchPhase loadStarted() {
    return returningTo(new Loading());
  }

  /** Returns the phase after a load succeeded or failed. A batch in progress continues. */
  default BatchPhase loadEnded() {
    return returningTo(new Idle());
  }

  default BatchPhase decisionStarted() {
    return new Deciding(afterBatch());
  }

  /** Returns the phase after a decision, which may also have run on the actor's own thread. */
  default BatchPhase decisionEnded() {
    return this instanceof Deciding ? afterBatch() : this;
  }

  default BatchPhase storeStarted(DecidedBatch batch) {
    return new Storing(batch, afterBatch());
  }

  default BatchPhase writeStarted(JournalRow<RunEventBatch> row, Optional<RunState> result) {
    return new Writing(row, result, afterBatch());
  }

  /** Returns the phase after a write succeeded, or after the recovery that follows its failure. */
  default BatchPhase writeEnded() {
    return this instanceof Writing ? afterBatch() : this;
  }

  private BatchPhase returningTo(BetweenBatches next) {
    return switch (this) {
      case Idle _, Loading _ -> next;
      case Deciding _ -> new Deciding(next);
      case Storing storing -> new Storing(storing.batch(), next);
      case Writing writing -> new Writing(writing.row(), writing.result(), next);
    };
  }
}
