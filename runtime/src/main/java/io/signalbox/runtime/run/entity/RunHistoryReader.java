package io.signalbox.runtime.run.entity;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.encryption.ContentRestorer;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.runtime.run.interpreter.MigrationChecker;
import io.signalbox.runtime.run.state.RunPhase;
import io.signalbox.runtime.run.state.RunState;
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
final class RunHistoryReader {
  private static final int MAX_ROUNDS = 20;

  private final RunId run;
  private final RunDependencies dependencies;

  RunHistoryReader(RunId run, RunDependencies dependencies) {
    this.run = run;
    this.dependencies = dependencies;
  }

  // Migration

  /** Returns a refusal if the run's state does not allow a migration. */
  static Optional<Refusal> checkMigratable(RunState state, RunId run) {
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
      case RunPhase.Deleted _ ->
          Optional.of(
              new Refusal.NotFound("There is no run " + run.id() + ".")
                  .withCode(ErrorCode.RUN_NOT_FOUND));
      case RunPhase.Erased _ ->
          Optional.of(
              new Refusal.Conflict("The run's content was erased.")
                  .withCode(ErrorCode.CONTENT_ERASED));
      case RunPhase.Completed _, RunPhase.Cancelled _ ->
          Optional.of(
              new Refusal.Conflict("The run has ended. Fork it at an earlier point.")
                  .withCode(ErrorCode.RUN_STATE_CONFLICT));
      case RunPhase.Unstarted _,
          RunPhase.Running _,
          RunPhase.Suspended _,
          RunPhase.Frozen _,
          RunPhase.Faulted _ ->
          Optional.empty();
    };
  }

  /** Replays the journal against the target definition. */
  CompletionStage<InternalRunCommand.Checked> checkMigration(
      RunState state, RunCommand.Migrate request) {
    CompletionStage<WorkflowDefinition> oldDefinition =
        dependencies.definitions().byDigest(run.tenant(), state.startInfo().digest());
    return oldDefinition
        .thenCombine(
            dependencies.definitions().byDigest(run.tenant(), request.digest()),
            (from, to) -> new MigrationChecker(run, from, to))
        .thenCompose(
            replay -> continueCheck(new InternalRunCommand.Checked(request, replay, 0, 0)));
  }

  /** Continues the check with the rows written since. */
  CompletionStage<InternalRunCommand.Checked> continueCheck(InternalRunCommand.Checked progress) {
    return dependencies
        .journal()
        .read(
            run,
            progress.rows() + 1,
            row -> {
              progress.replay().apply(row);
              return true;
            })
        .thenApply(
            rows ->
                new InternalRunCommand.Checked(
                    progress.order(), progress.replay(), rows, progress.rounds() + 1));
  }

  /** Returns a refusal if a completed check found a difference. */
  static Optional<Refusal> mismatch(MigrationChecker replay) {
    String version = replay.definition().ref().version();
    return replay
        .difference()
        .map(
            difference ->
                new Refusal.Conflict(
                        "The run's history is incompatible with version %s: at %s it was: %s; now: %s"
                            .formatted(
                                version, difference.pointer(), difference.was(), difference.now()),
                        List.of(
                            new ValidationError(
                                difference.pointer(),
                                "was: " + difference.was() + "; now: " + difference.now())))
                    .withCode(ErrorCode.MIGRATION_INCOMPATIBLE));
  }

  static boolean exceededRounds(InternalRunCommand.Checked checked) {
    return checked.rounds() >= MAX_ROUNDS;
  }

  static Refusal cannotCatchUp() {
    return new Refusal.TooBusy(
        "The run advances faster than its journal can be checked. Suspend it first.",
        Duration.ofSeconds(1));
  }

  // Forks

  /**
   * Reads the source run's batches, up to and including the one that contains the history number.
   */
  CompletionStage<InternalRunCommand.Copied> readForkSource(RunCommand.Fork request) {
    List<RunEventBatch> prefix = new ArrayList<>();
    int max = dependencies.settings().forkTurns();
    return dependencies
        .journal()
        .read(
            request.order().source(run),
            1,
            batch -> {
              boolean wanted = batch.firstSeq() <= request.order().atSeq();
              if (wanted) {
                prefix.add(batch);
              }
              return wanted && prefix.size() <= max;
            })
        .thenCompose(_ -> validateFork(request, prefix, max));
  }

  /** Returns a batch of the source run as it is stored in the fork's journal. */
  static RunEventBatch copyOf(RunEventBatch batch, RunCommand.Fork request, String head) {
    return new RunEventBatch(
        batch.firstSeq(),
        batch.at(),
        head,
        batch.facts(),
        batch.status(),
        batch.due(),
        batch.claims(),
        batch.copiedFrom().or(() -> Optional.of(request.order().from())));
  }

  private CompletionStage<InternalRunCommand.Copied> validateFork(
      RunCommand.Fork request, List<RunEventBatch> prefix, int max) {
    RunState state = RunState.UNSTARTED;
    for (RunEventBatch batch : prefix) {
      state = state.after(batch);
    }
    Optional<Refusal> refusal = refusal(request, prefix, max, state);
    if (refusal.isPresent()) {
      return CompletableFuture.completedStage(
          new InternalRunCommand.Copied(request, prefix, Optional.empty(), refusal));
    }
    String pinned = state.startInfo().digest();
    CompletionStage<WorkflowDefinition> oldDefinition =
        dependencies.definitions().byDigest(run.tenant(), pinned);
    return oldDefinition
        .thenCombine(
            dependencies
                .definitions()
                .byDigest(run.tenant(), request.order().digest().orElse(pinned)),
            (from, to) -> {
              MigrationChecker replay = new MigrationChecker(run, from, to);
              if (!from.digest().equals(to.digest())) {
                prefix.forEach(replay::apply);
              }
              return replay;
            })
        .thenCombine(
            dependencies.rulebooks().load(run.tenant()),
            (replay, _) ->
                new InternalRunCommand.Copied(
                    request, prefix, Optional.of(replay.definition()), mismatch(replay)));
  }

  private static Optional<Refusal> refusal(
      RunCommand.Fork request, List<RunEventBatch> prefix, int max, RunState state) {
    if (prefix.isEmpty()) {
      return Optional.of(
          new Refusal.NotFound("There is no run " + request.order().from() + ".")
              .withCode(ErrorCode.RUN_NOT_FOUND));
    }
    if (state
        .begun()
        .filter(startInfo -> ContentRestorer.isErased(startInfo.input()))
        .isPresent()) {
      return Optional.of(
          new Refusal.Conflict("The run's content was erased.").withCode(ErrorCode.CONTENT_ERASED));
    }
    if (prefix.size() > max) {
      return Optional.of(
          new Refusal.Invalid(
                  "The run has too much history to copy.",
                  List.of(
                      new ValidationError(
                          "/atSeq",
                          "more than %d event batches come before it (signalbox.runtime.runs.max-fork-batches)"
                              .formatted(max))))
              .withCode(ErrorCode.LIMIT_EXCEEDED));
    }
    return request.order().atSeq() < 1 || request.order().atSeq() >= state.nextSeq()
        ? Optional.of(
            new Refusal.Invalid(
                "The run's history has no such number.",
                List.of(
                    new ValidationError("/atSeq", "must be from 1 to " + (state.nextSeq() - 1)))))
        : Optional.empty();
  }

  /** Returns the last CloudEvents that these batches emit, oldest first. */
  static List<RunEvent.EventEmitted> emitted(List<RunEventBatch> batches) {
    return batches.reversed().stream()
        .flatMap(it -> it.facts().reversed().stream())
        .filter(RunEvent.EventEmitted.class::isInstance)
        .map(RunEvent.EventEmitted.class::cast)
        .limit(32)
        .toList()
        .reversed();
  }
}
