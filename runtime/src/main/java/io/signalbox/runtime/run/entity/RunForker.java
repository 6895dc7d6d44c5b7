package io.signalbox.runtime.run.entity;

import static io.signalbox.runtime.run.entity.RunEntityComponents.EFFECTS;
import static io.signalbox.runtime.run.entity.RunEntityComponents.refuse;

import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.engine.run.action.ActionLedger;
import io.signalbox.engine.run.interpreter.MigrationChecker;
import io.signalbox.engine.run.interpreter.RunInputValidator;
import io.signalbox.engine.run.interpreter.RunInterpreter;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.blob.BlobReference;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.encryption.ContentRestorer;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.ForkRun;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.runtime.run.entity.RunEntity.PersistedRun;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.persistence.typed.javadsl.ReplyEffect;

/**
 * Starts a run as a fork of another. It reads the source run off the actor's thread. Not
 * thread-safe.
 */
record RunForker(
    RunId run, RunDependencies dependencies, RunEntityComponents entity, BatchPipeline pipeline) {

  ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> begin(
      PersistedRun persisted, RunCommand.Fork request) {
    return isTaken(persisted, request)
        ? refuse(request.replyTo(), idConflict())
        : entity.read(request.replyTo(), readForkSource(request));
  }

  /** Begins each step of a fork, because another request can take the run's id between any two. */
  private boolean isTaken(PersistedRun persisted, RunCommand.Fork request) {
    entity.responder.onReadEnded(request.replyTo());
    return persisted.state().begun().isPresent()
        || !entity.queue.isEmpty()
        || entity.suspender.isPending();
  }

  /** Copies the source's batches and decides the fork's first own batch. */
  ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onSourceRead(
      PersistedRun persisted, InternalRunCommand.ForkSourceRead source) {
    RunCommand.Fork request = source.command();
    if (isTaken(persisted, request)) {
      return refuse(request.replyTo(), idConflict());
    }
    if (source.refusal().isPresent() || source.definition().isEmpty()) {
      return refuse(request.replyTo(), source.refusal().orElseGet(RunForker::idConflict));
    }

    WorkflowDefinition definition = source.definition().get();
    TenantRules rules = dependencies.tenantRules().current(run.tenant());
    Instant now = dependencies.clock().instant();
    List<JournalRow<RunEventBatch>> rows = new ArrayList<>();
    PersistedRun copy = persisted;
    for (RunEventBatch batch : source.prefix()) {
      JournalRow<RunEventBatch> row =
          entity.cipher.encrypt(copyOf(batch, request.order(), copy.head()), rows.isEmpty());
      rows.add(row);
      boolean claimed = copy.claimed() || batch.claims().isPresent();
      copy = new PersistedRun(copy.state().after(batch), row.digest(), claimed);
    }
    Optional<Refusal> secondUse =
        RunInputValidator.checkApprovedCalls(
            copy.state(), source.prefix().stream().flatMap(it -> it.facts().stream()));
    if (rules.separatesTeams() && secondUse.isPresent()) {
      return refuse(request.replyTo(), secondUse.get());
    }
    RunInput forked = toInput(request.order(), source.prefix(), source.approvedTask());
    Set<BlobReference> missing = entity.blobCache.missing(copy, List.of(forked));
    if (!missing.isEmpty()) {
      var fetched = entity.blobCache.fetch(missing);
      return entity.read(
          request.replyTo(),
          fetched.thenApply(values -> new InternalRunCommand.ForkBlobsFetched(source, values)));
    }
    RunState state = entity.blobCache.resolve(copy);
    RunInput input = entity.blobCache.resolve(forked);
    var decision =
        decideFork(dependencies.interpreter(), run, definition, rules, state, input, now);
    if (decision.refusal().isPresent()) {
      return refuse(request.replyTo(), decision.refusal().get());
    }

    RunBlobCache.PreparedRow last =
        entity.blobCache.prepareRow(
            entity.batchProcessor.newBatch(copy, decision.events(), decision.state(), now));
    rows.add(last.row());
    InternalRunCommand.WriteFork ready =
        new InternalRunCommand.WriteFork(
            request, definition, rows, decision.events(), decision.unfinished(), last.newBlobs());
    // Blobs are stored before the batch that refers to them.
    return last.newBlobs().isEmpty()
        ? write(persisted, ready)
        : entity.read(
            request.replyTo(), entity.blobCache.store(last.newBlobs()).thenApply(_ -> ready));
  }

  /** Journals all rows in one write, so that a fork is never partial. */
  ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> write(
      PersistedRun persisted, InternalRunCommand.WriteFork copy) {
    if (isTaken(persisted, copy.command())) {
      return refuse(copy.command().replyTo(), idConflict());
    }
    TenantRules rules = dependencies.tenantRules().current(run.tenant());
    return EFFECTS
        .persist(copy.rows())
        .thenRun((PersistedRun updated) -> pipeline.onForkWritten(persisted, updated, rules, copy))
        .thenReply(
            copy.command().replyTo(), (PersistedRun it) -> entity.responder.viewReply(it.state()));
  }

  /** A fork's first row has no claims, so the calls that need one are left to its next batch. */
  static RunInterpreter.Decision decideFork(
      RunInterpreter interpreter,
      RunId run,
      WorkflowDefinition definition,
      TenantRules rules,
      RunState state,
      RunInput input,
      Instant now) {
    var actions = new ActionLedger(run.id(), ActionLedger.Facts.NONE);
    var decision =
        interpreter.decide(run, definition, rules, state, input, now, () -> false, actions);
    return actions.size() == 0
        ? decision
        : interpreter.decide(run, definition, rules, state, input, now, () -> true);
  }

  /** Returns the input with which a fork continues after the copied batches. */
  static RunInput toInput(
      ForkRun order, List<RunEventBatch> prefix, Optional<String> approvedTask) {
    return new RunInput.Forked(
        order, prefix.getLast().at(), emitted(prefix), approvedTask, exportingTask(prefix));
  }

  private static Refusal idConflict() {
    return new Refusal.Conflict(
            "A run with this id was started before. If it is not yours, choose another id.")
        .withCode(ErrorCode.RUN_ALREADY_EXISTS);
  }

  /**
   * Reads the source run's batches, up to and including the one that contains the history number.
   */
  private CompletionStage<InternalRunCommand.ForkSourceRead> readForkSource(
      RunCommand.Fork request) {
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
  static RunEventBatch copyOf(RunEventBatch batch, ForkRun order, String head) {
    return new RunEventBatch(
        batch.firstSeq(),
        batch.at(),
        head,
        batch.facts(),
        batch.status(),
        batch.due(),
        batch.claims(),
        batch.copiedFrom().or(() -> Optional.of(order.from())));
  }

  private CompletionStage<InternalRunCommand.ForkSourceRead> validateFork(
      RunCommand.Fork request, List<RunEventBatch> prefix, int max) {
    RunState state = RunState.UNSTARTED;
    for (RunEventBatch batch : prefix) {
      state = state.after(batch);
    }
    Optional<Refusal> refusal = refusal(request, prefix, max, state);
    if (refusal.isPresent()) {
      return CompletableFuture.completedStage(
          new InternalRunCommand.ForkSourceRead(
              request, prefix, Optional.empty(), Optional.empty(), refusal));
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
              } else {
                prefix.forEach(it -> it.facts().forEach(replay.approvals()::apply));
              }
              return replay;
            })
        .thenCompose(replay -> RunMigrator.addChildren(run, dependencies, replay))
        .thenCombine(
            dependencies.tenantRules().load(run.tenant()),
            (replay, _) ->
                new InternalRunCommand.ForkSourceRead(
                    request,
                    prefix,
                    Optional.of(replay.definition()),
                    replay.approvals().granted(),
                    RunMigrator.mismatch(replay, replay.differenceForFork())));
  }

  private static Optional<Refusal> refusal(
      RunCommand.Fork request, List<RunEventBatch> prefix, int max, RunState state) {
    if (prefix.isEmpty()) {
      return Optional.of(RunResponder.notFound(request.order().from()));
    }
    if (state
        .begun()
        .filter(startInfo -> ContentRestorer.isErased(startInfo.input()))
        .isPresent()) {
      return Optional.of(
          new Refusal.Conflict("The run's content was erased.").withCode(ErrorCode.CONTENT_ERASED));
    }
    if (prefix.size() > max) {
      String detail =
          "more than %d event batches come before it (signalbox.runtime.runs.max-fork-batches)"
              .formatted(max);
      var errors = List.of(new ValidationError("/atSeq", detail));
      return Optional.of(
          new Refusal.Invalid("The run has too much history to copy.", errors)
              .withCode(ErrorCode.LIMIT_EXCEEDED));
    }
    if (request.order().atSeq() >= 1 && request.order().atSeq() < state.nextSeq()) {
      return Optional.empty();
    }
    var error = new ValidationError("/atSeq", "must be from 1 to " + (state.nextSeq() - 1));
    return Optional.of(
        new Refusal.Invalid("The run's history has no such number.", List.of(error)));
  }

  /** Returns the last CloudEvents that these batches emit, oldest first. */
  private static List<RunEvent.EventEmitted> emitted(List<RunEventBatch> batches) {
    return batches.reversed().stream()
        .flatMap(it -> it.facts().reversed().stream())
        .filter(RunEvent.EventEmitted.class::isInstance)
        .map(RunEvent.EventEmitted.class::cast)
        .limit(32)
        .toList()
        .reversed();
  }

  /** Returns the last task that has set the context. */
  private static Optional<String> exportingTask(List<RunEventBatch> batches) {
    return batches.stream()
        .flatMap(it -> it.facts().stream())
        .filter(it -> it instanceof RunEvent.TaskCompleted done && done.context().isPresent())
        .map(it -> ((RunEvent.TaskCompleted) it).task())
        .reduce((_, later) -> later);
  }
}
