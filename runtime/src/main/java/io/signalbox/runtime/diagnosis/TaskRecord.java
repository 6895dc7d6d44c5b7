package io.signalbox.runtime.diagnosis;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.WorkflowError;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One execution of a task, reconstructed from the history. */
final class TaskRecord {
  /** An event with its history number and time. */
  record Recorded<T>(T event, long seq, Instant at) {}

  final long id;
  final Optional<TaskRecord> parent;
  final String task;
  final Instant startedAt;
  final JsonNode input;

  /** The position among the parent's children. */
  final int index;

  /** Whether the children run in parallel. */
  final boolean parallel;

  final List<TaskRecord> children = new ArrayList<>();
  final List<Recorded<RunEvent.CallUnknown>> unknownOutcomes = new ArrayList<>();
  Optional<JsonNode> output = Optional.empty();
  Optional<Recorded<RunEvent.CallDispatched>> call = Optional.empty();
  Optional<Recorded<RunEvent.CallSettled>> settled = Optional.empty();
  Optional<Recorded<RunEvent.ApprovalRequested>> approval = Optional.empty();
  Optional<Recorded<RunEvent.ApprovalDecided>> decided = Optional.empty();
  Optional<Recorded<RunEvent.ApprovalExpired>> expired = Optional.empty();
  Optional<Recorded<RunEvent.CallHeld>> held = Optional.empty();
  Optional<Recorded<RunEvent.CallGuarded>> guarded = Optional.empty();
  Optional<Recorded<RunEvent.RetryScheduled>> retry = Optional.empty();
  Optional<Recorded<WorkflowError>> error = Optional.empty();

  /** For a try, the last error that it caught and did not retry. */
  Optional<Recorded<WorkflowError>> caught = Optional.empty();

  /** The latest timer, event or child run that the task waits for. */
  Optional<Recorded<RunEvent>> waitingFor = Optional.empty();

  Optional<Instant> endedAt = Optional.empty();
  int attempts;

  TaskRecord(
      long id,
      Optional<TaskRecord> parent,
      String task,
      Instant startedAt,
      JsonNode input,
      boolean parallel) {
    this.id = id;
    this.parent = parent;
    this.task = task;
    this.startedAt = startedAt;
    this.input = input;
    this.parallel = parallel;
    this.index = parent.map(it -> it.children.size()).orElse(0);
    parent.ifPresent(it -> it.children.add(this));
  }

  /** Returns the preceding task, whose output is this task's input. */
  Optional<TaskRecord> predecessor() {
    if (parent.isEmpty() || parent.get().parallel) {
      return Optional.empty();
    }
    for (int i = index - 1; i >= 0; i--) {
      TaskRecord other = parent.get().children.get(i);
      if (other.output.isPresent()) {
        return Optional.of(other);
      }
    }
    return Optional.empty();
  }

  Optional<Outcome> outcome() {
    return settled.map(it -> it.event().outcome());
  }

  boolean calls(CallKind kind) {
    return call.filter(it -> it.event().kind() == kind).isPresent();
  }

  /** Returns the call's target, or else the task's own name. */
  String name() {
    return call.map(it -> it.event().target())
        .or(() -> approval.flatMap(it -> it.event().tool()))
        .filter(it -> !it.isEmpty())
        .orElse(task.substring(task.lastIndexOf('/') + 1));
  }

  boolean isOpen() {
    return endedAt.isEmpty();
  }
}
