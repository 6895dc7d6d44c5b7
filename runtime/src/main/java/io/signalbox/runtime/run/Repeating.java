package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.Flow;
import io.signalbox.protocol.definition.Step;
import io.signalbox.protocol.definition.Task;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.Outcome;
import java.time.Duration;
import java.util.Optional;

/**
 * Resumes an abandoned call when its task runs again. The call may have taken effect, so its policy
 * settles it first. It is not made again under a new key.
 */
final class Repeating {
  private final Deciding turn;

  Repeating(Deciding turn) {
    this.turn = turn;
  }

  /**
   * Resumes an earlier call if it matches the one that the task is about to make, and returns
   * whether it did.
   */
  boolean takesUp(Activation a, CallKind kind, String target, JsonNode arguments) {
    Optional<Unsettled> found =
        Unsettled.at(turn.state(), a)
            .filter(it -> it.call().kind() == kind && it.call().target().equals(target))
            .filter(it -> same(kind, it.call().arguments(), arguments));
    found.ifPresent(it -> takeUp(a, it));
    return found.isPresent();
  }

  private void takeUp(Activation a, Unsettled open) {
    Work.Calling call = open.call();
    if (open.result().isPresent()) {
      turn.complete(a, open.result().get(), false, Optional.empty());
    } else if (call.kind() == CallKind.WORKFLOW) {
      turn.calls.send(a, call, "the run was retried, and its child run with it");
    } else if (call.stage() == Work.Stage.TOLD) {
      if (!turn.held.frozen(
          a,
          call.kind(),
          call.target(),
          call.arguments(),
          call.tool(),
          call.onUnknownOutcome(),
          Optional.empty(),
          call.cleared())) {
        turn.calls.send(a, call, "the workflow retried it");
      }
    } else {
      turn.held.later(
          a, call, "its task was cancelled before the outcome was known", Duration.ZERO);
      turn.ready(a.id());
    }
  }

  /**
   * Arguments may contain the current time. If the workflow has no jumps, the call is the same even
   * with other arguments.
   */
  private boolean same(CallKind kind, JsonNode before, JsonNode now) {
    return kind == CallKind.WORKFLOW
        ? before.path("input").equals(now.path("input"))
        : before.equals(now) || turn.definition.steps().values().stream().noneMatch(this::jumps);
  }

  private boolean jumps(Step step) {
    return step.then() instanceof Flow.Goto
        || (step.task() instanceof Task.Switch choice
            && choice.cases().stream().anyMatch(it -> it.then() instanceof Flow.Goto));
  }

  /** Records a late answer to an abandoned call, which is used if the task runs again. */
  void answered(Stimulus.Performed p) {
    Optional<Work.Calling> open = Unsettled.of(turn.state(), p.key()).map(Unsettled::call);
    if (open.isEmpty() || open.get().kind() == CallKind.WORKFLOW || p.guarded().isPresent()) {
      return;
    }
    Work.Calling call = open.get();
    boolean known =
        switch (p.outcome()) {
          case Outcome.Succeeded _ -> true;
          // A failure is only conclusive if no other attempt may have taken effect.
          case Outcome.Failed f ->
              call.doubts() <= 1
                  && p.attempt() == call.attempt()
                  && !UnknownOutcomes.saysNothing(f);
          case Outcome.Unknown _, Outcome.Absent _ -> false;
        };
    if (known) {
      Unsettled it = Unsettled.of(turn.state(), p.key()).orElseThrow();
      turn.record(new Fact.CallSettled(it.id(), it.task(), p.key(), p.outcome(), "answer"));
    }
  }
}
