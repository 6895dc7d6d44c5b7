package io.signalbox.runtime.rehearsal;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.blob.Weight;
import io.signalbox.protocol.catalog.CatalogCommand.TryWorkflow;
import io.signalbox.protocol.catalog.CatalogReply.Rehearsed;
import io.signalbox.protocol.definition.Definition;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.protocol.run.Turn;
import io.signalbox.protocol.view.ViewQuery.HistoryEvent;
import io.signalbox.runtime.catalog.Rulebook;
import io.signalbox.runtime.catalog.Stage;
import io.signalbox.runtime.run.Interpreter;
import io.signalbox.runtime.run.RunState;
import io.signalbox.runtime.run.Stimulus;
import io.signalbox.runtime.run.Summaries;
import io.signalbox.runtime.run.Timers;
import io.signalbox.runtime.view.HistoryEvents;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Executes one run in memory with the real interpreter and the tenant's rules. Stubs answer its
 * external calls, and the clock skips ahead to timers. The run stops where a stub is missing, so no
 * result is invented.
 */
public final class Rehearsal {
  private static final int MOST_EVENTS = 5_000;
  private static final long MOST_BYTES = 8 << 20;
  private static final long LONGEST = Duration.ofSeconds(5).toNanos();

  /** No real run has this tag, so its secret markers are never replaced by values. */
  private static final String TAG = "0000000000000000";

  private final long began = System.nanoTime();
  private final Interpreter interpreter;
  private final Definition definition;
  private final Rulebook rules;
  private final RunId run;
  private final Understudy outside;
  private final Deque<Stimulus> due = new ArrayDeque<>();
  private final List<HistoryEvent> history = new ArrayList<>();
  private RunState state = RunState.UNSTARTED;
  private Instant now;
  private long bytes;

  private Rehearsal(
      Interpreter interpreter, TryWorkflow order, Definition definition, Rulebook rules) {
    this.interpreter = interpreter;
    this.definition = definition;
    this.rules = rules;
    this.run = new RunId(order.by().tenant(), "trial");
    this.outside = new Understudy(run, order.standIns());
    this.now = order.now();
  }

  /**
   * Returns an executor for the given run limits. It runs on the caller's thread for a few seconds
   * at most, and assumes that every secret exists.
   */
  public static Stage within(Interpreter.Bounds bounds) {
    Interpreter interpreter = new Interpreter(bounds, _ -> true);
    return (order, definition, rules) ->
        new Rehearsal(interpreter, order, definition, rules).play(order);
  }

  private Rehearsed play(TryWorkflow order) {
    due.add(
        new Stimulus.Start(
            new StartRun(
                definition.ref(),
                definition.digest(),
                order.input(),
                Map.of(),
                order.by().id(),
                false,
                Optional.empty(),
                Optional.of(order.by().caller())),
            TAG));
    while (!due.isEmpty() && !full()) {
      decide(due.remove());
      if (due.isEmpty() && !outside.lacksAny(state)) {
        Timers.next(state).ifPresent(this::jump);
      }
    }
    RunView view = Summaries.view(run, state);
    return new Rehearsed(
        view.status(),
        view.output(),
        view.error(),
        outside.asked(),
        history,
        !due.isEmpty() || tooMuch());
  }

  private void jump(Instant to) {
    now = to.isAfter(now) ? to : now;
    due.add(new Stimulus.Tick());
  }

  private void decide(Stimulus stimulus) {
    var decision = interpreter.decide(run, definition, rules, state, stimulus, now, this::full);
    for (Fact fact : decision.facts()) {
      long seq = state.nextSeq();
      state = state.after(fact, now);
      if (!tooMuch()) {
        bytes +=
            Weight.of(
                fact); // Each event is measured separately, because shared values are written out
                       // each time.
        history.addAll(
            HistoryEvents.of(
                new Turn(seq, now, "", List.of(fact), RunStatus.RUNNING, Optional.empty())));
        due.addAll(outside.answer(fact));
      }
    }
    if (decision.unfinished()) {
      due.add(new Stimulus.Tick());
    }
  }

  private boolean tooMuch() {
    return history.size() >= MOST_EVENTS || bytes >= MOST_BYTES;
  }

  private boolean full() {
    return tooMuch() || System.nanoTime() - began > LONGEST;
  }
}
