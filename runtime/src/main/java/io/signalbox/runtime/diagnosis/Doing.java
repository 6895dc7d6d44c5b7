package io.signalbox.runtime.diagnosis;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.WorkflowError;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One execution of a task, reconstructed from the history. */
final class Doing {
  /** An event with its history number and time. */
  record Noted<T>(T fact, long seq, Instant at) {}

  final long id;
  final Optional<Doing> parent;
  final String task;
  final Instant began;
  final JsonNode input;

  /** The position among the parent's children. */
  final int index;

  /** Whether the children run in parallel. */
  final boolean parallel;

  final List<Doing> below = new ArrayList<>();
  final List<Noted<Fact.CallUnknown>> doubts = new ArrayList<>();
  Optional<JsonNode> output = Optional.empty();
  Optional<Noted<Fact.CallDispatched>> call = Optional.empty();
  Optional<Noted<Fact.CallSettled>> settled = Optional.empty();
  Optional<Noted<Fact.ApprovalRequested>> question = Optional.empty();
  Optional<Noted<Fact.ApprovalDecided>> decided = Optional.empty();
  Optional<Noted<Fact.ApprovalExpired>> expired = Optional.empty();
  Optional<Noted<Fact.CallHeld>> held = Optional.empty();
  Optional<Noted<Fact.CallGuarded>> guarded = Optional.empty();
  Optional<Noted<Fact.RetryScheduled>> retry = Optional.empty();
  Optional<Noted<WorkflowError>> error = Optional.empty();

  /** For a try, the last error that it caught and did not retry. */
  Optional<Noted<WorkflowError>> caught = Optional.empty();

  /** The latest timer, event or child run that the task waits for. */
  Optional<Noted<Fact>> waits = Optional.empty();

  Optional<Instant> ended = Optional.empty();
  int attempts;

  Doing(
      long id,
      Optional<Doing> parent,
      String task,
      Instant began,
      JsonNode input,
      boolean parallel) {
    this.id = id;
    this.parent = parent;
    this.task = task;
    this.began = began;
    this.input = input;
    this.parallel = parallel;
    this.index = parent.map(it -> it.below.size()).orElse(0);
    parent.ifPresent(it -> it.below.add(this));
  }

  /** Returns the preceding task, whose output is this task's input. */
  Optional<Doing> before() {
    if (parent.isEmpty() || parent.get().parallel) {
      return Optional.empty();
    }
    for (int i = index - 1; i >= 0; i--) {
      Doing other = parent.get().below.get(i);
      if (other.output.isPresent()) {
        return Optional.of(other);
      }
    }
    return Optional.empty();
  }

  Optional<Outcome> outcome() {
    return settled.map(it -> it.fact().outcome());
  }

  boolean calls(CallKind kind) {
    return call.filter(it -> it.fact().kind() == kind).isPresent();
  }

  /** Returns the call's target, or else the task's own name. */
  String name() {
    return call.map(it -> it.fact().target())
        .or(() -> question.flatMap(it -> it.fact().tool()))
        .filter(it -> !it.isEmpty())
        .orElse(task.substring(task.lastIndexOf('/') + 1));
  }

  boolean isOpen() {
    return ended.isEmpty();
  }
}
