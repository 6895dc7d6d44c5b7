package io.signalbox.runtime.run;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.definition.Definition;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.runtime.catalog.Rulebook;
import io.signalbox.runtime.expression.Expressions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Decides how a run reacts to an input. It is a pure function of definition, rules, state, input
 * and time. It reads no clock or network, and never throws because of a definition or a caller.
 */
public final class Interpreter {
  private final Bounds bounds;
  private final Predicate<String> secrets;

  /**
   * The limits of one run.
   *
   * @param factsPerTurn the number of events after which a batch ends and the run continues in the
   *     next, so that an endless loop can be stopped between batches
   * @param httpTimeout the timeout of a plain {@code call: http}
   * @param eventsPerListen the maximum number of events that one listen task consumes
   * @param eventsQueued the maximum number of events queued for one listen task; further ones are
   *     deferred
   * @param nesting the maximum nesting depth of {@code run: workflow}
   * @param processTimeout the timeout of a shell command, script or container, unless its task has
   *     a shorter one
   * @param beyond the limits of the DSL extensions
   */
  public record Bounds(
      int factsPerTurn,
      Duration httpTimeout,
      int attempts,
      int toolCallsPerMessage,
      int eventsPerListen,
      int eventsQueued,
      int nesting,
      Duration processTimeout,
      Limits limits,
      BeyondBounds beyond) {
    public static final Bounds STANDARD = new Bounds(1000, Duration.ofSeconds(30), 10, 200);

    /** Uses the default limits for the DSL extensions. */
    public Bounds(
        int factsPerTurn,
        Duration httpTimeout,
        int attempts,
        int toolCallsPerMessage,
        int eventsPerListen,
        int eventsQueued,
        int nesting,
        Duration processTimeout,
        Limits limits) {
      this(
          factsPerTurn,
          httpTimeout,
          attempts,
          toolCallsPerMessage,
          eventsPerListen,
          eventsQueued,
          nesting,
          processTimeout,
          limits,
          BeyondBounds.STANDARD);
    }

    /** Uses the defaults for all other limits. */
    public Bounds(int factsPerTurn, Duration httpTimeout, int attempts, int toolCallsPerMessage) {
      this(
          factsPerTurn,
          httpTimeout,
          attempts,
          toolCallsPerMessage,
          10_000,
          1000,
          10,
          Duration.ofSeconds(60),
          Limits.STANDARD);
    }
  }

  /** The events to journal, and possibly a refusal for the caller. */
  public record Decision(List<Fact> facts, Optional<Refusal> refusal, boolean unfinished) {
    public Decision {
      facts = List.copyOf(facts);
    }

    static Decision no(Refusal refusal) {
      return new Decision(List.of(), Optional.of(refusal), false);
    }
  }

  /**
   * Creates an interpreter with these limits.
   *
   * @param secrets tests whether a secret of this name currently exists
   */
  public Interpreter(Bounds bounds, Predicate<String> secrets) {
    this.bounds = bounds;
    this.secrets = secrets;
  }

  public Bounds bounds() {
    return bounds;
  }

  public Decision decide(
      RunId run,
      Definition definition,
      Rulebook rules,
      RunState state,
      Stimulus stimulus,
      Instant now) {
    return decide(run, definition, rules, state, stimulus, now, () -> false);
  }

  /**
   * Decides like the other overload, but can end the batch early.
   *
   * @param enough whether the remaining work should continue in the next batch
   */
  public Decision decide(
      RunId run,
      Definition definition,
      Rulebook rules,
      RunState state,
      Stimulus stimulus,
      Instant now,
      BooleanSupplier enough) {
    return Expressions.during(
        now, () -> decided(run, definition, rules, state, stimulus, now, enough));
  }

  private Decision decided(
      RunId run,
      Definition definition,
      Rulebook rules,
      RunState state,
      Stimulus stimulus,
      Instant now,
      BooleanSupplier enough) {
    Deciding turn = new Deciding(run, definition, rules, bounds, secrets, state, now, enough);
    Freezing.look(turn);
    return switch (stimulus) {
      case Stimulus.Start s -> start(turn, s.order(), s.tag());
      case Stimulus.Control c -> Controls.decide(turn, c);
      case Stimulus.Performed p -> turn.calls.performed(p);
      case Stimulus.Noticed n -> turn.guards.noticed(n);
      case Stimulus.Delivered d -> turn.hearing.delivered(d);
      case Stimulus.Decided d -> turn.voting.decided(d);
      case Stimulus.Handled h -> turn.voting.handled(h);
      case Stimulus.Resolved r -> turn.unknowns.resolved(r);
      case Stimulus.ToolWanted w -> turn.calls.wanted(w);
      case Stimulus.Forked f -> new Forks(turn).forked(f);
      case Stimulus.ChildFound f -> turn.children.found(f);
      case Stimulus.ChildGone g -> turn.children.gone(g);
      case Stimulus.Overgrown o -> turn.faults.overgrown(o);
      case Stimulus.Driven d -> turn.jobs.driven(d);
      case Stimulus.Tick _ -> turn.timers.tick();
      case Stimulus.Recovered r -> turn.unknowns.recovered(r.underWay());
    };
  }

  private static Decision start(Deciding turn, StartRun order, String tag) {
    if (!(turn.state().phase() instanceof Phase.Unstarted)) {
      return Decision.no(
          new Refusal.Conflict("A run with this id was started before.")
              .withCode(ErrorCode.RUN_ALREADY_EXISTS));
    }
    turn.begin(order, tag);
    Freezing.look(turn);
    return turn.drive();
  }
}
