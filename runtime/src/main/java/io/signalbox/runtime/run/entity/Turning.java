package io.signalbox.runtime.run.entity;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.blob.Weight;
import io.signalbox.protocol.definition.Definition;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.Turn;
import io.signalbox.runtime.catalog.Rulebook;
import io.signalbox.runtime.run.Interpreter.Bounds;
import io.signalbox.runtime.run.RunState;
import io.signalbox.runtime.run.Stimulus;
import io.signalbox.runtime.run.Summaries;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Decides the queued inputs as one event batch, bounded in events, bytes and time. Remaining inputs
 * form the next batch. It does not change the run, so it may run on any thread while the run waits.
 */
record Turning(RunId run, RunParts parts, RunClaims claims) {
  private static final long LONGEST = Duration.ofMillis(50).toNanos();

  /** An input and the caller that waits for its result, if any. */
  record Pending(Stimulus stimulus, Optional<ActorRef<RunReply>> replyTo) {}

  /**
   * A decided batch that is not yet journalled.
   *
   * @param written absent if there are no events
   * @param state the resulting state, with all blobs resolved
   * @param weight the size of its events, in bytes
   * @param goOn whether more work can be done at once
   */
  record Decided(
      Optional<RunClaims.Written> written,
      Rulebook rules,
      RunState state,
      long weight,
      List<Stimulus> heeded,
      List<RunAnswers.Owed> owed,
      boolean goOn) {}

  Decided decide(RunEntity.Kept kept, Definition pinned, List<Pending> arrived) {
    parts.longTurns().begin(run);
    try {
      return decided(kept, pinned, arrived);
    } finally {
      parts.longTurns().end(run);
    }
  }

  private Decided decided(RunEntity.Kept kept, Definition pinned, List<Pending> arrived) {
    long began = System.nanoTime();
    BooleanSupplier late = () -> System.nanoTime() - began > LONGEST;
    Bounds bounds = parts.interpreter().bounds();
    Instant now = parts.clock().instant();
    Rulebook rules = parts.rulebooks().current(run.tenant());
    List<Fact> facts = new ArrayList<>();
    List<Stimulus> heeded = new ArrayList<>();
    List<RunAnswers.Owed> owed = new ArrayList<>();
    Weight weight = new Weight();
    RunState state = claims.whole(kept);
    long bytes = 0;
    boolean unfinished = false;
    for (Pending p : arrived) {
      var stimulus = claims.whole(p.stimulus());
      var decision = parts.interpreter().decide(run, pinned, rules, state, stimulus, now, late);
      for (Fact fact : decision.facts()) {
        state = state.after(fact, now);
      }
      facts.addAll(decision.facts());
      heeded.add(p.stimulus());
      unfinished |= decision.unfinished();
      p.replyTo()
          .ifPresent(to -> owed.add(new RunAnswers.Owed(to, p.stimulus(), decision.refusal())));
      bytes = weight.plus(decision.facts());
      if (late.getAsBoolean()
          || facts.size() >= bounds.factsPerTurn()
          || bytes >= bounds.limits().turnBytes()) {
        break;
      }
    }
    return new Decided(
        facts.isEmpty()
            ? Optional.empty()
            : Optional.of(claims.written(turnOf(kept, facts, state, now))),
        rules,
        state,
        bytes,
        heeded,
        owed,
        unfinished);
  }

  Turn turnOf(RunEntity.Kept kept, List<Fact> facts, RunState state, Instant now) {
    return new Turn(
        kept.state().nextSeq(),
        now,
        kept.head(),
        facts,
        Summaries.status(state),
        Summaries.due(state, now, parts.settings().lookAgain()));
  }
}
