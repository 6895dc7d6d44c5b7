package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.Step;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.WorkflowError;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs compensations one at a time, in reverse order of completion. A compensation that fails
 * permanently is recorded, and the others continue (decision 10).
 */
final class Compensations {
  private final Deciding turn;

  Compensations(Deciding turn) {
    this.turn = turn;
  }

  // Registering compensations

  /** Fails if the run cannot register another compensation. */
  void room(Step step) {
    int most = turn.bounds.beyond().compensations();
    if (step.beyond().compensation().isPresent() && turn.state().saga().kept().size() >= most) {
      throw new IllegalArgumentException(
          "The run already has %d tasks to undo, which is the limit".formatted(most)
              + " (signalbox.runtime.runs.beyond.compensations).");
    }
  }

  /** Returns the variables that the task's compensation will need; empty if it declares none. */
  Optional<JsonNode> compensable(Step step, Activation a) {
    if (step.beyond().compensation().isEmpty()) {
      return Optional.empty();
    }
    Map<String, JsonNode> variables = new HashMap<>();
    Scope.bind(turn.definition, turn.state(), a, variables);
    ObjectNode bound = Json.object();
    variables.forEach(bound::set);
    return Optional.of(bound);
  }

  /** Binds the variables of a compensation. */
  static void bind(Compensable entry, Map<String, JsonNode> variables) {
    entry.variables().properties().forEach(v -> variables.putIfAbsent(v.getKey(), v.getValue()));
    ObjectNode compensated = Json.object().put("task", entry.task());
    compensated.set("input", entry.input());
    compensated.set("output", entry.output());
    variables.putIfAbsent("compensated", compensated);
  }

  // Compensating the whole run

  /** Returns whether the run must compensate before it ends, or has a compensation in progress. */
  boolean wanted() {
    RunState state = turn.state();
    return state.saga().cause().isEmpty()
        && (!state.saga().kept().isEmpty()
            || state.live().values().stream().anyMatch(a -> a.work() instanceof Work.Undo));
  }

  void fault(WorkflowError error) {
    begin(
        new Fact.RunCompensating(Optional.of(error), Optional.empty(), Optional.empty()),
        "the run faulted");
  }

  void cancel(String by, Optional<String> reason) {
    begin(
        new Fact.RunCompensating(Optional.empty(), Optional.of(by), reason),
        "the run was cancelled");
  }

  /** Cancels everything except compensations that are already in progress. */
  private void begin(Fact.RunCompensating why, String reason) {
    List<Activation> over =
        turn.state().live().values().stream()
            .filter(a -> a.id() != RunState.ROOT && !(a.work() instanceof Work.Leaving))
            .filter(a -> undo(a) == null)
            .sorted(Comparator.comparingLong(Activation::id).reversed())
            .toList();
    List<Activation> around = over.stream().filter(a -> !holdsNone(a)).toList();
    over.stream().filter(this::holdsNone).forEach(a -> turn.cancel(a, reason));
    turn.record(why);
    around.forEach(a -> turn.cancel(a, reason));
    turn.ready(RunState.ROOT);
  }

  /** A task that encloses a running compensation is only cancelled after that has been detached. */
  private boolean holdsNone(Activation a) {
    return turn.state().below(a.id()).stream()
        .noneMatch(id -> turn.state().get(id).work() instanceof Work.Undo);
  }

  /** Returns the compensation that is or encloses the task execution. */
  @Nullable Activation undo(Activation a) {
    for (Activation at = a; at != null; at = turn.state().live().get(at.parent())) {
      if (at.work() instanceof Work.Undo) {
        return at;
      }
    }
    return null;
  }

  // Running compensations in order

  void advance(Activation a, Work.Undoing w) {
    if (!a.children().isEmpty()) {
      return;
    }
    Optional<Compensable> next =
        turn.state().saga().kept().stream().filter(within(a)::covers).findFirst();
    if (next.isPresent()) {
      Compensable entry = next.get();
      long id = turn.nextSeq();
      turn.record(
          new Fact.CompensationStarted(id, a.id(), entry.task() + SagaFacts.PLACE, entry.id()));
      turn.ready(id);
    } else if (a.id() == RunState.ROOT) {
      end();
    } else {
      turn.complete(
          a,
          Json.object().put("completed", w.completed()).put("failed", w.failed()),
          false,
          Optional.empty());
    }
  }

  /** The tasks to compensate: all of them, or those in the body of a try. */
  private record Reach(Optional<Activation> attempt) {
    boolean covers(Compensable entry) {
      return attempt
          .map(t -> entry.within().contains(t.id()) && entry.task().startsWith(t.task() + "/try/"))
          .orElse(true);
    }
  }

  /** A compensate task in the handler of a try covers the body of that try. */
  private Reach within(Activation a) {
    for (Activation at = a; at != null; at = turn.state().live().get(at.parent())) {
      if (at.work() instanceof Work.Trying trying && trying.handling().isPresent()) {
        return new Reach(Optional.of(at));
      }
    }
    return new Reach(Optional.empty());
  }

  /** Completes a compensation after its last task. */
  void done(Activation a) {
    turn.record(new Fact.CompensationCompleted(a.id(), a.task()));
    turn.ready(a.parent());
  }

  void failed(Activation a, WorkflowError error) {
    turn.cancelBelow(a.id(), "the compensation failed");
    turn.record(new Fact.CompensationFaulted(a.id(), a.task(), error));
    turn.ready(a.parent());
  }

  /** Ends the run as originally intended, once nothing is left to compensate. */
  private void end() {
    Saga saga = turn.state().saga();
    Saga.Cause cause =
        saga.cause()
            .orElseThrow(
                () -> new IllegalStateException("The run compensated without a recorded cause."));
    if (cause.error().isPresent()) {
      turn.record(new Fact.RunFaulted(cause.error().get()));
    } else if (saga.failures().isEmpty()) {
      turn.record(new Fact.RunCancelled(cause.by().orElse("unknown"), cause.reason()));
    } else {
      // A run whose compensation failed is faulted and not cancelled, so that a person notices it.
      var first = saga.failures().getFirst();
      turn.record(
          new Fact.RunFaulted(
              WorkflowError.standard(
                      "runtime",
                      500,
                      "Compensation failed",
                      "%s cancelled the run, but %d of its compensations failed; the first: %s"
                          .formatted(
                              cause.by().orElse("unknown"),
                              saga.failures().size(),
                              first.error().detail().orElse(first.error().title())),
                      first.task())
                  .withCode(ErrorCode.COMPENSATION_FAILED)));
    }
  }
}
