package io.signalbox.runtime.run.job;

import io.signalbox.protocol.job.JobRequest.TranscriptResult;
import io.signalbox.protocol.job.JobRequestFacts.Slot;
import io.signalbox.protocol.job.ModelToolCall;
import io.signalbox.runtime.run.job.JobModelDetails.ShownResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The calls of one tool in a conversation, and which of their results the model has not seen. */
final class JobTranscript {
  private final JobHistory history;
  private final boolean readOnly;

  /** Maps a slot to the earlier one that it asks for again. */
  private final Map<Slot, Slot> repeats = new HashMap<>();

  private final List<Slot> unseen = new ArrayList<>();
  private long lastSuccess;

  /** Reads the conversation up to the response that contains the slot. */
  JobTranscript(JobHistory history, Slot slot, boolean readOnly) {
    this.history = history;
    this.readOnly = readOnly;
    String tool = history.requestedAt(slot).name();
    List<JobCall> path = history.path(history.get(slot.reply()));
    for (int step = 0; step < path.size(); step++) {
      List<Slot> round = new ArrayList<>();
      List<ModelToolCall> requested = history.requestedBy(path.get(step));
      for (int i = 0; i < requested.size(); i++) {
        if (requested.get(i).name().equals(tool)) {
          round.add(link(new Slot(path.get(step).id(), i)));
        }
      }
      if (step + 1 < path.size()) {
        JobModelDetails next = path.get(step + 1).model();
        round.forEach(it -> read(it, next.resultAt(it.index())));
      }
    }
  }

  private Slot link(Slot slot) {
    unseen.stream()
        .filter(it -> JobHistory.isSameRequest(history.requestedAt(it), history.requestedAt(slot)))
        .findFirst()
        .ifPresent(
            it -> {
              unseen.remove(it);
              repeats.put(slot, it);
            });
    return slot;
  }

  /** A client may report a timeout for a call that succeeded, so the journal must agree. */
  private void read(Slot slot, ShownResult shown) {
    if (shown.kind() == TranscriptResult.RESULT) {
      lastSuccess = slot.reply();
      return;
    }
    boolean failed =
        shown.kind() == TranscriptResult.FAILURE
            && (shown.seen()
                || callOf(slot)
                    .filter(it -> it.hasFailed() || (readOnly && !it.isOpen()))
                    .isPresent());
    if (!failed) {
      unseen.add(slot);
    }
  }

  /** Returns the earlier slots that this one asks for again, nearest first. */
  List<Slot> repeatedBy(Slot slot) {
    List<Slot> earlier = new ArrayList<>();
    for (Slot it = repeats.get(slot); it != null; it = repeats.get(it)) {
      earlier.add(it);
    }
    return earlier;
  }

  /** Returns the call that a slot asks for again. */
  Optional<JobCall> awaitedBy(Slot slot) {
    return repeatedBy(slot).stream()
        .flatMap(it -> history.latestBinding(it).stream())
        .findFirst()
        .map(JobHistory.Binding::call);
  }

  private Optional<JobCall> callOf(Slot slot) {
    return history.latestBinding(slot).map(JobHistory.Binding::call).or(() -> awaitedBy(slot));
  }

  /**
   * Returns the calls that the model neither saw end nor asks for again. A call with other
   * arguments may be a rewording of one of them.
   */
  List<JobCall> abandoned() {
    return unseen.stream()
        .flatMap(
            slot -> callOf(slot).filter(it -> it.isOpen() || slot.reply() >= lastSuccess).stream())
        .filter(it -> !it.hasFailed())
        .toList();
  }
}
