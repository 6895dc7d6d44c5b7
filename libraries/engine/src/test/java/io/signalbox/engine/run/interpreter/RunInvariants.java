package io.signalbox.engine.run.interpreter;

import io.signalbox.engine.run.interpreter.RunInterpreter.Decision;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.RunPhase;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Checks the invariants of every run and reports the observed transitions to {@link
 * TransitionCoverage}.
 */
final class RunInvariants {
  private final TransitionCoverage visited;
  private final Map<String, Integer> attempts = new HashMap<>();
  private final Set<String> doubted = new HashSet<>();
  private final Set<String> unsent = new HashSet<>();
  private final Set<String> settled = new HashSet<>();
  private long seq = 1;

  RunInvariants(TransitionCoverage visited) {
    this.visited = visited;
  }

  void decided(RunInput stimulus, RunState before, Decision decision) {
    visited.decided(stimulus, before, decision);
    if (stimulus instanceof RunInput.Performed p && p.outcome() instanceof Outcome.Absent) {
      unsent.add(p.key());
    }
    require(
        decision.refusal().isEmpty() || decision.events().isEmpty(),
        () -> "a refusal leaves no facts");
  }

  void ended(Decision decision, RunState after) {
    require(decision.state().equals(after), () -> "a decision's state follows from its facts");
  }

  void happened(RunEvent fact, RunState before, RunState after) {
    visited.happened(fact, before, after);
    require(
        before.nextSeq() == seq, () -> "history numbers are contiguous: " + seq + " at " + fact);
    seq += fact.sequenceCount();
    require(
        after.nextSeq() == seq, () -> "history numbers are contiguous: " + seq + " after " + fact);
    if (fact instanceof RunEvent.TaskStarted f) {
      require(f.id() == before.nextSeq(), () -> "an activation has its fact's number: " + f);
    }
    call(fact);
  }

  /**
   * A key is new, or its call is sent again after a doubt or because it never was; what is settled
   * stays settled.
   */
  private void call(RunEvent fact) {
    switch (fact) {
      case RunEvent.CallDispatched f -> {
        require(!settled.contains(f.key()), () -> "a settled call is not sent again: " + f);
        Integer last = attempts.put(f.key(), f.attempt());
        if (last == null) {
          require(f.attempt() == 1, () -> "the first attempt is 1: " + f);
        } else {
          require(f.attempt() > last, () -> "attempts count up: " + f);
          boolean doubt = doubted.remove(f.key());
          boolean late = unsent.remove(f.key());
          require(doubt || late, () -> "sent again without doubt: " + f);
        }
      }
      case RunEvent.CallProbed f -> {
        require(!settled.contains(f.key()), () -> "a settled call is not probed: " + f);
        require(doubted.contains(f.key()), () -> "probed without doubt: " + f);
        attempts.put(f.key(), f.attempt());
      }
      case RunEvent.CallUnknown f -> doubted.add(f.key());
      case RunEvent.CallHeld f when f.rule().equals(RunEvent.CallHeld.UNKNOWN_OUTCOME_RULE) ->
          doubted.add(f.key());
      case RunEvent.CallSettled f
          when f.settledBy().equals("answer") && !f.key().endsWith("-" + f.id()) -> {
        // An earlier call answers a retried agent's request, and the event names that call.
      }
      case RunEvent.CallSettled f ->
          require(settled.add(f.key()), () -> "a call is settled once: " + f);
      default -> {}
    }
  }

  /**
   * The tree of what is under way hangs together, and a run that is over holds only abandoned
   * calls.
   */
  void sound(RunState state) {
    boolean over =
        state.phase() instanceof RunPhase.Completed || state.phase() instanceof RunPhase.Cancelled;
    require(
        !over || state.live().size() == state.index().abandoned().size(),
        () -> "nothing is under way in a run that is over");
    for (TaskExecution a : state.live().values()) {
      for (long child : a.children()) {
        TaskExecution below = state.live().get(child);
        require(below != null && below.parent() == a.id(), () -> "child " + child + " of " + a);
      }
      TaskExecution parent = state.live().get(a.parent());
      require(
          a.id() == RunState.ROOT
              || a.work() instanceof TaskState.Abandoned
              || (parent != null && parent.children().contains(a.id())),
          () -> "an orphan: " + a);
    }
  }

  void same(String what, RunState one, RunState other) {
    String expected = RecoverableRunSimulator.text(one);
    String actual = RecoverableRunSimulator.text(other);
    require(expected.equals(actual), () -> what + " differs:\n" + expected + "\n" + actual);
  }

  static void require(boolean holds, Supplier<String> law) {
    if (!holds) {
      throw new AssertionError(law.get());
    }
  }
}
