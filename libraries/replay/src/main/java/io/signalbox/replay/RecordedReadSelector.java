package io.signalbox.replay;

import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.tool.InternalTools;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Chooses among equal recorded reads by the writes that a replay has made so far, so that an agent
 * sees neither the state before its write nor that after a write to come. Thread-safe and pure.
 */
final class RecordedReadSelector {
  private final List<IndexedCall> writes = new ArrayList<>();

  /** The index of the last write that preceded each read, by the read's index. */
  private final Map<Integer, Integer> precedingWrites = new HashMap<>();

  RecordedReadSelector(Recording recording, List<IndexedCall> calls) {
    boolean isJob = recording.source().kind().equals("job");
    Set<String> listed =
        recording.tools().stream().map(Recording.Tool::name).collect(Collectors.toSet());
    for (IndexedCall call : calls) {
      RecordedStep.ToolStep step = call.step();
      // Only a write that the recording answers is known to have been made in the replay.
      boolean isAnswered =
          !step.local()
              && InternalTools.find(call.tool()).isEmpty()
              && (isJob || (step.agent().isEmpty() && listed.contains(call.tool())));
      if (!step.effect()) {
        writes.reversed().stream()
            .limit(CallComparator.MAX_CANDIDATES)
            .filter(it -> !CallDependencies.wereParallel(it.step(), step))
            .findFirst()
            .ifPresent(it -> precedingWrites.put(call.index(), it.index()));
      } else if (isAnswered && step.outcome().orElse(null) instanceof Outcome.Succeeded) {
        writes.add(call);
      }
    }
  }

  /** Returns the read that fits, or nothing if the writes do not decide among these calls. */
  Optional<IndexedCall> select(List<IndexedCall> equal, Set<Integer> used) {
    if (writes.isEmpty() || equal.size() < 2 || equal.stream().anyMatch(IndexedCall::isEffect)) {
      return Optional.empty();
    }
    Optional<IndexedCall> lastWrite =
        writes.reversed().stream().filter(it -> used.contains(it.index())).findFirst();
    int position = lastWrite.map(IndexedCall::index).orElse(-1);
    List<IndexedCall> fresh =
        equal.stream()
            .filter(
                it ->
                    it.index() > position
                        || CallDependencies.wereParallel(it.step(), lastWrite.orElseThrow().step()))
            .toList();
    List<IndexedCall> current =
        fresh.stream()
            .filter(it -> precedingWrites.getOrDefault(it.index(), -1) <= position)
            .toList();
    List<IndexedCall> eligible = current.isEmpty() ? fresh : current;
    return eligible.stream()
        .filter(it -> !used.contains(it.index()))
        .findFirst()
        .or(() -> eligible.reversed().stream().findFirst());
  }
}
