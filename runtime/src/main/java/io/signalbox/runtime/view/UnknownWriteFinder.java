package io.signalbox.runtime.view;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.CallState;
import io.signalbox.protocol.run.CallTimeline;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.WriteRule;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.runtime.encryption.ContentKeyStore;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds a write whose outcome is unknown, and which a retry of its run could send again. It blocks.
 */
record UnknownWriteFinder(Connection connection, ContentKeyStore keys) {
  private static final int MAX_RUNS = 200;
  private static final int ROWS_PER_READ = 500;

  /**
   * Returns the task of such a write. A child beyond the limit counts as one, because it is
   * unchecked.
   */
  Optional<String> find(RunId top) throws SQLException {
    Deque<RunId> pending = new ArrayDeque<>(List.of(top));
    Set<String> seen = new HashSet<>();
    while (!pending.isEmpty()) {
      for (CallTimeline.Call call : read(pending.remove()).calls()) {
        Optional<RunEvent.CallDispatched> sent = call.first(RunEvent.CallDispatched.class);
        if (sent.isEmpty() || call.state() == CallState.SUCCEEDED) {
          continue;
        }
        call.first(RunEvent.ChildPinned.class)
            .map(RunEvent.ChildPinned::run)
            .filter(seen::add)
            .ifPresent(it -> pending.add(new RunId(top.tenant(), it)));
        if (seen.size() > MAX_RUNS
            || (call.state().mayHaveTakenEffect() && needsCheck(sent.get()))) {
          return Optional.of(sent.get().task());
        }
      }
    }
    return Optional.empty();
  }

  private static boolean needsCheck(RunEvent.CallDispatched call) {
    return WriteRule.writes(call.kind(), call.target(), call.risk())
        && call.onUnknownOutcome() != OnUnknownOutcome.IDEMPOTENT
        && call.onUnknownOutcome() != OnUnknownOutcome.PROBE;
  }

  private CallTimeline read(RunId run) throws SQLException {
    var journal = new RunHistoryQuery(connection, keys, run);
    var timeline = new CallTimeline();
    int row = 1;
    for (List<RunEventBatch> batches = journal.readBatches(row, ROWS_PER_READ);
        !batches.isEmpty();
        batches = journal.readBatches(row, ROWS_PER_READ)) {
      batches.forEach(timeline::add);
      row += batches.size();
    }
    return timeline;
  }
}
