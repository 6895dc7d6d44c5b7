package io.signalbox.runtime.run.entity;

import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.RunPhase;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.runtime.run.failover.PendingSuspensions;
import io.signalbox.runtime.run.failover.PendingSuspensions.Suspension;
import java.util.List;
import java.util.Optional;

/**
 * Makes a run that lost rows in a database failover suspend itself before it decides anything else.
 * A run that was lost entirely begins suspended if it is started again. Not thread-safe.
 */
final class FailoverSuspender {
  private final RunId run;
  private final PendingSuspensions suspensions;
  private final RunInputQueue queue;
  private Optional<Suspension> queued = Optional.empty();
  private long recoveredAt = System.nanoTime();

  FailoverSuspender(RunId run, PendingSuspensions suspensions, RunInputQueue queue) {
    this.run = run;
    this.suspensions = suspensions;
    this.queue = queue;
  }

  /**
   * Refuses a row that an earlier version wrote behind lost rows, because it would corrupt the
   * state.
   */
  static void requireNoGap(RunId run, RunState state, RunEventBatch batch) {
    if (batch.firstSeq() > state.nextSeq()
        && state.begun().isPresent()
        && !(batch.facts().getFirst() instanceof RunEvent.RunDeleted)) {
      throw new IllegalStateException(
          "The journal of run %s lacks the events %d to %d."
              .formatted(run.id(), state.nextSeq(), batch.firstSeq() - 1));
    }
  }

  void onRecovered() {
    recoveredAt = System.nanoTime();
  }

  boolean isPending() {
    return suspensions.find(run).isPresent();
  }

  /** Starts a batch if a suspension is pending. A deleted run has nothing to suspend. */
  void onWake(RunState state) {
    Optional<Suspension> pending = suspensions.find(run);
    if (pending.isPresent() && state.begun().isPresent()) {
      queue.add(new RunInput.Tick());
    } else if (state.phase() instanceof RunPhase.Deleted) {
      pending.ifPresent(it -> suspensions.markHandled(it, 0));
    }
  }

  /** Puts the suspension before all other inputs if one is pending. */
  void apply(RunState state) {
    queued = suspensions.find(run);
    queued.ifPresent(
        it ->
            queue.suspendFirst(
                new RunInput.RowsLost(it.reason(), it.nextSeq()), state.begun().isPresent()));
  }

  /**
   * Records the end of a batch.
   *
   * @param row the number of the run's last row
   * @return false if the entity may be ahead of its journal and has to be loaded again
   */
  boolean onBatchEnded(List<RunEvent> events, RunState state, long row) {
    if (queued.isEmpty()) {
      return true;
    }
    Suspension suspension = queued.get();
    queued = Optional.empty();
    if (events.stream().anyMatch(RunEvent.RunSuspended.class::isInstance)) {
      suspensions.markHandled(suspension, row);
    } else if (events.isEmpty() && recoveredAt - suspension.knownSince() < 0) {
      return false; // Nothing was written, so the journal has not confirmed this state.
    } else if (state.begun().isPresent() && RunViews.status(state).ended()) {
      suspensions.markHandled(suspension, 0);
    }
    return true;
  }
}
