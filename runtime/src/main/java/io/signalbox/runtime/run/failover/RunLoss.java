package io.signalbox.runtime.run.failover;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.view.AffectedRun;
import io.signalbox.protocol.view.AffectedRun.LostCall;
import io.signalbox.runtime.run.failover.RecentWrites.Write;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * One entry of the table {@code affected_run}.
 *
 * @param nextSeq the first history number that the lost rows did not use
 */
record RunLoss(String id, RunId run, AffectedRun details, long nextSeq) {
  private static final String RUN_PREFIX = RunCommand.KEY.name() + "|";

  /** Returns the run that has this persistence id, or nothing for any other entity. */
  static Optional<RunId> runOf(String persistenceId) {
    return persistenceId.startsWith(RUN_PREFIX)
        ? Optional.of(RunId.parse(persistenceId.substring(RUN_PREFIX.length())))
        : Optional.empty();
  }

  /** Describes the lost rows of one run, given in the order in which they were written. */
  static RunLoss of(RunId run, List<Write> lost, long storedRows, boolean complete, Instant now) {
    List<LostCall> calls = lost.stream().flatMap(it -> it.summary().calls().stream()).toList();
    long lostRows = lost.getLast().row() - storedRows;
    return new RunLoss(
        UUID.randomUUID().toString(),
        run,
        new AffectedRun(
            run.id(),
            "lost-commits",
            now,
            storedRows,
            lostRows,
            calls,
            complete && lostRows == lost.size(),
            Optional.empty()),
        lost.stream().mapToLong(it -> it.summary().nextSeq()).max().orElse(0));
  }
}
