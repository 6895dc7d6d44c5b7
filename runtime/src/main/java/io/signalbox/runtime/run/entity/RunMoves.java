package io.signalbox.runtime.run.entity;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Fault;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.definition.Definition;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.Turn;
import io.signalbox.protocol.seal.Given;
import io.signalbox.runtime.run.Phase;
import io.signalbox.runtime.run.Replay;
import io.signalbox.runtime.run.RunState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Reads the history that a run's entity needs before it migrates to another definition or starts as
 * a fork. It works off the actor's thread, and the entity receives the results as messages.
 */
final class RunMoves {
  private static final int ROUNDS = 20;

  private final RunId run;
  private final RunParts parts;

  RunMoves(RunId run, RunParts parts) {
    this.run = run;
    this.parts = parts;
  }

  // Migration

  /** Returns a refusal if the run's state does not allow a migration. */
  static Optional<Refusal> objection(RunState state, RunId run) {
    if (state.begun().isEmpty()) {
      return Optional.of(
          new Refusal.NotFound("There is no run " + run.id() + ".")
              .withCode(ErrorCode.RUN_NOT_FOUND));
    }
    if (state.saga().cause().isPresent()) {
      return Optional.of(
          new Refusal.Conflict("The run is compensating or has been compensated.")
              .withCode(ErrorCode.RUN_STATE_CONFLICT));
    }
    return switch (state.phase()) {
      case Phase.Deleted _ ->
          Optional.of(
              new Refusal.NotFound("There is no run " + run.id() + ".")
                  .withCode(ErrorCode.RUN_NOT_FOUND));
      case Phase.Erased _ ->
          Optional.of(
              new Refusal.Conflict("The run's content was erased.")
                  .withCode(ErrorCode.CONTENT_ERASED));
      case Phase.Completed _, Phase.Cancelled _ ->
          Optional.of(
              new Refusal.Conflict("The run has ended. Fork it at an earlier point.")
                  .withCode(ErrorCode.RUN_STATE_CONFLICT));
      case Phase.Unstarted _, Phase.Running _, Phase.Suspended _, Phase.Frozen _, Phase.Faulted _ ->
          Optional.empty();
    };
  }

  /** Replays the journal against the target definition. */
  CompletionStage<Own.Checked> check(RunState state, RunCommand.Migrate order) {
    CompletionStage<Definition> was =
        parts.definitions().byDigest(run.tenant(), state.began().digest());
    return was.thenCombine(
            parts.definitions().byDigest(run.tenant(), order.digest()),
            (from, to) -> new Replay(run, from, to))
        .thenCompose(replay -> onward(new Own.Checked(order, replay, 0, 0)));
  }

  /** Continues the check with the rows written since. */
  CompletionStage<Own.Checked> onward(Own.Checked so) {
    return parts
        .turns()
        .read(
            run,
            so.rows() + 1,
            row -> {
              so.replay().follow(row);
              return true;
            })
        .thenApply(rows -> new Own.Checked(so.order(), so.replay(), rows, so.rounds() + 1));
  }

  /** Returns a refusal if a completed check found a difference. */
  static Optional<Refusal> verdict(Replay replay) {
    String version = replay.definition().ref().version();
    return replay
        .difference()
        .map(
            d ->
                new Refusal.Conflict(
                        "The run's history is incompatible with version %s: at %s it was: %s; now: %s"
                            .formatted(version, d.pointer(), d.was(), d.now()),
                        List.of(new Fault(d.pointer(), "was: " + d.was() + "; now: " + d.now())))
                    .withCode(ErrorCode.MIGRATION_INCOMPATIBLE));
  }

  static boolean tooOften(Own.Checked checked) {
    return checked.rounds() >= ROUNDS;
  }

  static Refusal tooFast() {
    return new Refusal.TooBusy(
        "The run advances faster than its journal can be checked. Suspend it first.",
        Duration.ofSeconds(1));
  }

  // Forks

  /**
   * Reads the source run's batches, up to and including the one that contains the history number.
   */
  CompletionStage<Own.Copied> copy(RunCommand.Fork order) {
    List<Turn> prefix = new ArrayList<>();
    int most = parts.settings().forkTurns();
    return parts
        .turns()
        .read(
            order.order().source(run),
            1,
            turn -> {
              boolean wanted = turn.firstSeq() <= order.order().atSeq();
              if (wanted) {
                prefix.add(turn);
              }
              return wanted && prefix.size() <= most;
            })
        .thenCompose(_ -> judged(order, prefix, most));
  }

  /** Returns a batch of the source run as it is stored in the fork's journal. */
  static Turn copyOf(Turn turn, RunCommand.Fork order, String head) {
    return new Turn(
        turn.firstSeq(),
        turn.at(),
        head,
        turn.facts(),
        turn.status(),
        turn.due(),
        turn.claims(),
        turn.copiedFrom().or(() -> Optional.of(order.order().from())));
  }

  private CompletionStage<Own.Copied> judged(RunCommand.Fork order, List<Turn> prefix, int most) {
    RunState state = RunState.UNSTARTED;
    for (Turn turn : prefix) {
      state = state.after(turn);
    }
    Optional<Refusal> refusal = refusal(order, prefix, most, state);
    if (refusal.isPresent()) {
      return CompletableFuture.completedStage(
          new Own.Copied(order, prefix, Optional.empty(), refusal));
    }
    String pinned = state.began().digest();
    CompletionStage<Definition> was = parts.definitions().byDigest(run.tenant(), pinned);
    return was.thenCombine(
            parts.definitions().byDigest(run.tenant(), order.order().digest().orElse(pinned)),
            (from, to) -> {
              Replay replay = new Replay(run, from, to);
              if (!from.digest().equals(to.digest())) {
                prefix.forEach(replay::follow);
              }
              return replay;
            })
        .thenCombine(
            parts.rulebooks().load(run.tenant()),
            (replay, _) ->
                new Own.Copied(order, prefix, Optional.of(replay.definition()), verdict(replay)));
  }

  private static Optional<Refusal> refusal(
      RunCommand.Fork order, List<Turn> prefix, int most, RunState state) {
    if (prefix.isEmpty()) {
      return Optional.of(
          new Refusal.NotFound("There is no run " + order.order().from() + ".")
              .withCode(ErrorCode.RUN_NOT_FOUND));
    }
    if (state.begun().filter(begun -> Given.isErased(begun.input())).isPresent()) {
      return Optional.of(
          new Refusal.Conflict("The run's content was erased.").withCode(ErrorCode.CONTENT_ERASED));
    }
    if (prefix.size() > most) {
      return Optional.of(
          new Refusal.Invalid(
                  "The run has too much history to copy.",
                  List.of(
                      new Fault(
                          "/atSeq",
                          "more than %d event batches come before it (signalbox.runtime.runs.fork-turns)"
                              .formatted(most))))
              .withCode(ErrorCode.LIMIT_EXCEEDED));
    }
    return order.order().atSeq() < 1 || order.order().atSeq() >= state.nextSeq()
        ? Optional.of(
            new Refusal.Invalid(
                "The run's history has no such number.",
                List.of(new Fault("/atSeq", "must be from 1 to " + (state.nextSeq() - 1)))))
        : Optional.empty();
  }

  /** Returns the last CloudEvents that these batches emit, oldest first. */
  static List<Fact.EventEmitted> emitted(List<Turn> turns) {
    return turns.reversed().stream()
        .flatMap(it -> it.facts().reversed().stream())
        .filter(Fact.EventEmitted.class::isInstance)
        .map(Fact.EventEmitted.class::cast)
        .limit(32)
        .toList()
        .reversed();
  }
}
