package io.signalbox.engine.run.interpreter;

import io.signalbox.engine.run.effect.RunEffectDeriver;
import io.signalbox.engine.run.interpreter.RunInterpreter.Decision;
import io.signalbox.engine.run.interpreter.decision.RunBounds;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.snapshot.RunSnapshot;
import io.signalbox.engine.run.state.RunPhase;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.StartRun;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/**
 * Drives a run as its entity does, without the actor. Event batches pass through the journal's
 * serializer. A crash discards the state and recovers it, from a snapshot if there is one. Every
 * batch is checked against {@link RunInvariants}.
 */
final class RecoverableRunSimulator {
  static final RunId RUN = new RunId("default", "r1");
  private static final ContentCipher SEAL = ContentCipher.generate();

  /** A snapshot, and how many turns it holds. */
  private static final class Saved {
    private final byte[] bytes;
    private final int turns;

    Saved(byte[] bytes, int turns) {
      this.bytes = bytes;
      this.turns = turns;
    }
  }

  private final WorkflowDefinition definition;
  private final RunInterpreter interpreter;
  private final IntPredicate crashAfter;
  private final int mostTurns;
  private final List<byte[]> journal = new ArrayList<>();
  private final List<Object> stimuli = new ArrayList<>();
  private final RunInvariants laws;
  private Optional<Saved> snapshot = Optional.empty();
  final List<RunEvent> facts = new ArrayList<>();
  Instant now = Instant.parse("2026-01-01T00:00:00Z");
  RunState state = RunState.UNSTARTED;
  boolean cutShort;
  boolean split;
  int crashes;

  /**
   * A run that has not begun.
   *
   * @param crashAfter whether to crash after the turn of this number
   */
  RecoverableRunSimulator(
      WorkflowDefinition definition,
      RunBounds bounds,
      IntPredicate crashAfter,
      TransitionCoverage visited) {
    this.definition = definition;
    this.interpreter = new RunInterpreter(bounds, _ -> true);
    this.mostTurns = 20 + 3000 / bounds.eventsPerBatch();
    this.crashAfter = crashAfter;
    this.laws = new RunInvariants(visited);
  }

  WorkflowDefinition definition() {
    return definition;
  }

  void start(long seed) {
    give(
        new RunInput.Start(
            new StartRun(
                definition.ref(),
                definition.digest(),
                RandomExpressions.input(seed),
                Map.of(),
                "user:ada",
                false),
            ""));
  }

  void pass(Duration time) {
    now = now.plus(time);
    give(new RunInput.Tick());
  }

  /** Decides, and goes on while there is more to do; a run that never rests is cancelled. */
  void give(RunInput stimulus) {
    stimuli.add(now);
    stimuli.add(stimulus);
    RunInput next = stimulus;
    boolean unfinished = true;
    for (int i = 0; unfinished; i++) {
      if (i == mostTurns) {
        cutShort = true;
        next = cancel();
      }
      unfinished = turn(next);
      split |= unfinished;
      next = new RunInput.Tick();
    }
  }

  static RunInput cancel() {
    return new RunInput.Control(
        RunCommand.Verb.CANCEL, "user:ada", Optional.empty(), Optional.empty());
  }

  private boolean turn(RunInput stimulus) {
    RunState before = state;
    Decision decision =
        interpreter.decide(RUN, definition, RandomEnvironments.RULES, before, stimulus, now);
    laws.decided(stimulus, before, decision);
    if (decision.events().isEmpty()) {
      laws.ended(decision, before);
      return decision.unfinished();
    }
    RunState after = before;
    for (RunEvent fact : decision.events()) {
      RunState next = after.after(fact, now);
      laws.happened(fact, after, next);
      after = next;
    }
    laws.ended(decision, after);
    RunEventBatch turn =
        new RunEventBatch(
            before.nextSeq(),
            now,
            "",
            decision.events(),
            RunViews.status(after),
            RunViews.nextWakeUp(after, now, Duration.ofMinutes(1)));
    byte[] row = JournalRow.of(turn).bytes();
    journal.add(row);
    facts.addAll(decision.events());
    RunEffectDeriver.of(RUN, RandomEnvironments.RULES, decision.events(), before, after);
    RunEffectDeriver.pending(RUN, RandomEnvironments.RULES, after);
    RunViews.view(RUN, after);
    laws.sound(after);
    laws.same("replay of a turn", after, before.after(read(row)));
    if (RunViews.status(after).ended()) {
      laws.same("a run whose key is gone", erased(after), erased(withoutContent()));
    }
    state = after;
    if (journal.size() % 7 == 0) {
      snapshot = Optional.of(new Saved(saved(after), journal.size()));
    }
    if (crashAfter.test(journal.size()) && alive()) {
      crash();
      return false;
    }
    return decision.unfinished();
  }

  private RunState erased(RunState ended) {
    return ended.after(new RunEvent.RunErased("user:ada", "asked to"), now);
  }

  /** What is made of the journal once nobody can open its content any more. */
  private RunState withoutContent() {
    RunState known = RunState.UNSTARTED;
    for (byte[] row : journal) {
      byte[] closed = JournalRow.of(read(row), Optional.of(SEAL)).bytes();
      known = known.after(JournalRow.read(closed, RunEventBatch.class).batch());
    }
    return known;
  }

  boolean alive() {
    return state.phase() instanceof RunPhase.Running || state.phase() instanceof RunPhase.Suspended;
  }

  private void crash() {
    crashes++;
    stimuli.add(now + " CRASH after turn " + journal.size());
    RunState replayed = RunState.UNSTARTED;
    for (byte[] row : journal) {
      replayed = replayed.after(read(row));
    }
    laws.same("whole replay", state, replayed);
    RunState back =
        snapshot.map(s -> from(s.bytes, journal.subList(s.turns, journal.size()))).orElse(replayed);
    laws.same("replay from the snapshot", state, back);
    state = back;
    give(new RunInput.Recovered(Set.of()));
  }

  private static RunState from(byte[] snapshot, List<byte[]> rest) {
    RunState state = StoredSnapshots.read(snapshot).toState();
    for (byte[] row : rest) {
      state = state.after(read(row));
    }
    return state;
  }

  private static RunEventBatch read(byte[] row) {
    return JournalRow.read(row, RunEventBatch.class).batch();
  }

  private static byte[] saved(RunState state) {
    return StoredSnapshots.write(RunSnapshot.of(state, "", false));
  }

  /** The state in the form it is kept: two states that are kept alike are the same. */
  static String text(RunState state) {
    return new String(saved(state), StandardCharsets.UTF_8);
  }

  /** What was given to the run, in order, to play it again by hand. */
  String told() {
    return stimuli.stream().map(Object::toString).collect(Collectors.joining("\n"));
  }
}
