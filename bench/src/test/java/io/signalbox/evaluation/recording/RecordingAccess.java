package io.signalbox.evaluation.recording;

import io.signalbox.engine.run.state.RunState;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.run.RunEventBatch;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Gives the simulator the reader behind recordings, which is private to this package. */
public final class RecordingAccess {
  private RecordingAccess() {}

  /** Returns the tool steps of a run's recording, without those of its child runs. */
  public static List<RecordedStep> toolSteps(RunId run, List<RunEventBatch> batches) {
    var collector = new JournalledCallCollector(run);
    batches.forEach(collector::add);
    return collector.callsBelow(RunState.ROOT).stream()
        .filter(it -> it.kind() == CallKind.TOOL)
        .<RecordedStep>map(it -> it.toStep(Optional.empty(), 0, Set.of()))
        .toList();
  }
}
