package io.signalbox.runtime.run.failover;

import io.signalbox.protocol.audit.AuditLogEvent;
import io.signalbox.protocol.audit.AuditLogEventBatch;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.view.AffectedRun.LostCall;
import java.util.ArrayList;
import java.util.List;

/**
 * The facts about a journal row that an operator needs if the row is lost.
 *
 * @param nextSeq the history number after a run's row
 * @param calls the calls that a run's row dispatches
 * @param changes the administrative changes that an audit log's row records
 * @param deletion whether the row deletes its run, whose rows may then disappear on purpose
 */
public record RowSummary(
    long nextSeq, List<LostCall> calls, List<AuditLogEvent.Noted> changes, boolean deletion) {
  /** The summary of a row without such facts. */
  public static final RowSummary NONE = new RowSummary(0, List.of(), List.of(), false);

  public RowSummary {
    calls = List.copyOf(calls);
    changes = List.copyOf(changes);
  }

  /** Summarizes the event batch of any entity. */
  public static RowSummary of(Object batch) {
    if (batch instanceof RunEventBatch run) {
      return ofRun(run);
    }
    if (batch instanceof AuditLogEventBatch log) {
      List<AuditLogEvent.Noted> changes =
          log.facts().stream()
              .map(AuditLogEvent.Noted.class::cast)
              .filter(it -> it.result().equals("done") && !it.action().equals("login"))
              .toList();
      return new RowSummary(0, List.of(), changes, false);
    }
    return NONE;
  }

  private static RowSummary ofRun(RunEventBatch batch) {
    long nextSeq = batch.firstSeq();
    boolean deletion = false;
    List<LostCall> calls = new ArrayList<>();
    for (RunEvent event : batch.facts()) {
      nextSeq += event.sequenceCount();
      deletion |= event instanceof RunEvent.RunDeleted;
      if (batch.copiedFrom().isPresent()) {
        continue; // The calls in a copied batch belong to the run that was forked.
      }
      if (event instanceof RunEvent.CallDispatched it && it.kind() != CallKind.JOB) {
        calls.add(new LostCall(it.key(), it.task(), it.kind().text(), it.target(), batch.at()));
      }
    }
    return new RowSummary(nextSeq, calls, List.of(), deletion);
  }
}
