package io.signalbox.runtime.run.entity;

import static io.signalbox.runtime.run.entity.RunEntityComponents.EFFECTS;

import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.engine.run.effect.RunEffectDeriver;
import io.signalbox.engine.run.interpreter.decision.FreezeRules;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.DueTimes;
import io.signalbox.engine.run.state.RunEffect;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.blob.BlobReference;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.protocol.support.concurrent.StageFailures;
import io.signalbox.runtime.run.claim.ActionTable;
import io.signalbox.runtime.run.entity.BatchProcessor.DecidedBatch;
import io.signalbox.runtime.run.entity.BatchProcessor.PendingInput;
import io.signalbox.runtime.run.entity.RunEntity.PersistedRun;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.persistence.typed.javadsl.ReplyEffect;

/**
 * Takes a run's queued inputs to the journal. One batch is in progress at a time, and it goes
 * through these steps (see {@link BatchPhase}):
 *
 * <ol>
 *   <li>Each command is queued as a {@link RunInput}. A message to the entity ({@link
 *       InternalRunCommand.Flush}) closes the batch.
 *   <li>The pipeline loads the definition and the tenant's rules ({@link
 *       InternalRunCommand.DependenciesLoaded}), and any blobs ({@link
 *       InternalRunCommand.BlobsFetched}).
 *   <li>The interpreter, a pure function, turns the state and the inputs into events. A batch that
 *       concerns the record of actions is decided again within its claim, and one that restores
 *       pseudonyms once their values are loaded.
 *   <li>Large values are stored as blobs ({@link InternalRunCommand.BlobsStored}), and then the row
 *       that refers to them.
 *   <li>Only now does anything become visible: the pipeline executes the effects, replies to the
 *       callers, sets the timers and starts the next batch.
 * </ol>
 *
 * <p>Every failure is retried or reported to the waiting callers. Not thread-safe.
 */
final class BatchPipeline {
  private static final String STORE_TIMER = "store";

  private final RunId run;
  private final RunDependencies dependencies;
  private final RunEntityComponents entity;
  private final SlowDecisionExecutor.CpuUsage cpuUsage = new SlowDecisionExecutor.CpuUsage();

  private BatchPhase phase = new BatchPhase.Idle();

  /** The run's definition. It is loaded for the first batch and kept for all later ones. */
  private Optional<WorkflowDefinition> definition = Optional.empty();

  BatchPipeline(RunEntityComponents entity) {
    this.run = entity.run;
    this.dependencies = entity.dependencies;
    this.entity = entity;
  }

  BatchPhase phase() {
    return phase;
  }

  /** Ends a write that failed, because this object survives the restart that follows it. */
  void onRecovered() {
    phase = phase.writeEnded();
  }

  boolean hasDefinition() {
    return definition.isPresent();
  }

  /** Sets the definition for all later batches, once a migration or a fork is in the journal. */
  void useDefinition(WorkflowDefinition next) {
    definition = Optional.of(next);
  }

  /** Queues an input, and decides it at once if no other input is expected to join its batch. */
  ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> submit(
      PersistedRun persisted, RunInput input, Optional<ActorRef<RunReply>> replyTo) {
    if (entity.queue.isIdle()
        && !phase.isBatchInProgress()
        && persisted.state().index().awaitsAtMostOneAnswer()) {
      entity.queue.addWithoutFlush(input, replyTo);
      return flush(persisted);
    }
    entity.queue.add(input, replyTo);
    return EFFECTS.noReply();
  }

  ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> flush(PersistedRun persisted) {
    entity.queue.onFlush();
    if (phase.isBatchInProgress()) {
      return EFFECTS.noReply(); // The inputs are decided after the previous batch is stored.
    }
    Optional<String> digest = digest(persisted.state());
    if (digest.isEmpty()) {
      entity.queue.refuseCallers(RunResponder.notFound(run.id()));
      entity.queue.clear();
      return EFFECTS.noReply();
    }
    if (definition.isPresent() && dependencies.tenantRules().isRecent(run.tenant())) {
      return decideBatch(persisted, definition.get());
    }
    return phase.isLoadInProgress() ? EFFECTS.noReply() : load(persisted, digest.get());
  }

  private Optional<String> digest(RunState state) {
    if (state.begun().isPresent()) {
      return Optional.of(state.startInfo().digest());
    }
    var orders = entity.queue.inputs().stream().flatMap(it -> it.order().stream());
    return orders.findFirst().map(StartRun::digest);
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> load(
      PersistedRun persisted, String digest) {
    // A new run must see everything that was deployed before it started, on any node.
    var loadingDefinition = dependencies.definitions().byDigest(run.tenant(), digest);
    long minVersion = entity.queue.requiredCatalogVersion();
    var loadingRules = dependencies.tenantRules().loadRecent(run.tenant(), minVersion);
    CompletableFuture<InternalRunCommand.DependenciesLoaded> needed =
        loadingDefinition
            .thenCombine(loadingRules, InternalRunCommand.DependenciesLoaded::new)
            .toCompletableFuture();
    if (needed.state() == Future.State.SUCCESS) {
      // The node has it cached, which is the usual case.
      return onLoaded(persisted, needed.resultNow());
    }
    phase = phase.loadStarted();
    entity.context.pipeToSelf(
        needed,
        (ready, failure) -> failure == null ? ready : new InternalRunCommand.LoadFailed(failure));
    return EFFECTS.noReply();
  }

  ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onLoaded(
      PersistedRun persisted, InternalRunCommand.DependenciesLoaded ready) {
    phase = phase.loadEnded();
    if (!digest(persisted.state()).equals(Optional.of(ready.definition().digest()))) {
      return flush(persisted); // The run has migrated to another definition in the meantime.
    }
    definition = Optional.of(ready.definition());
    if (phase.isBatchInProgress()) {
      return EFFECTS.noReply(); // A batch overtook this load and starts the next batch itself.
    }
    return decideBatch(persisted, ready.definition());
  }

  void onLoadFailed(Throwable reason) {
    phase = phase.loadEnded();
    retryLater(reason, "run's definition, rules or blobs are");
  }

  private void retryLater(Throwable reason, String subject) {
    entity.memoryPermit.release();
    entity
        .context
        .getLog()
        .warn("Run {} cannot continue, because the {} unavailable.", run, subject, reason);
    entity.queue.refuseCallers(
        new Refusal.TooBusy(
            "The " + subject + " unavailable. Retry shortly.", Duration.ofSeconds(2)));
    // Inputs without a waiting caller stay queued, such as results and the recovery of calls.
    entity.wakeUpTimer.wakeAt(dependencies.clock().instant().plusSeconds(2));
  }

  /**
   * Fetches the blobs that a decision needs. They arrive as {@link
   * InternalRunCommand.BlobsFetched}.
   */
  private void fetch(Set<BlobReference> missing) {
    if (!phase.isLoadInProgress()) {
      phase = phase.loadStarted();
      entity.context.pipeToSelf(
          entity.blobCache.fetch(missing),
          (values, failure) ->
              failure == null
                  ? new InternalRunCommand.BlobsFetched(values)
                  : new InternalRunCommand.LoadFailed(failure));
    }
  }

  ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onBlobsFetched(
      PersistedRun persisted, InternalRunCommand.BlobsFetched fetched) {
    phase = phase.loadEnded();
    entity.blobCache.cache(fetched.values());
    return flush(persisted);
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> decideBatch(
      PersistedRun persisted, WorkflowDefinition pinned) {
    entity.suspender.apply(persisted.state());
    List<RunInput> inputs = entity.queue.inputs();
    int max = entity.blobCache.batchSize(inputs);
    Set<BlobReference> missing = entity.blobCache.missing(persisted, inputs.subList(0, max));
    long producedBytes =
        dependencies.slowDecisions().isKnownHeavy(pinned.digest(), cpuUsage)
            ? dependencies.interpreter().bounds().limits().maxBatchBytes()
            : 0;
    if (!entity.memoryPermit.tryAcquire(producedBytes + RunBlobCache.sizeOf(missing))) {
      return EFFECTS.noReply(); // The entity is flushed again once memory is available.
    }
    if (!missing.isEmpty()) {
      fetch(missing);
      return EFFECTS.noReply();
    }
    List<PendingInput> next = entity.queue.first(max);
    Supplier<DecidedBatch> decide = () -> entity.batchProcessor.decide(persisted, pinned, next);
    CompletionStage<DecidedBatch> first;
    if (dependencies.slowDecisions().shouldOffload(pinned.digest(), cpuUsage)) {
      first = dependencies.slowDecisions().decide(run.tenant(), pinned.digest(), cpuUsage, decide);
    } else {
      DecidedBatch decided;
      try {
        decided = dependencies.slowDecisions().runInline(pinned.digest(), cpuUsage, decide);
      } catch (BatchPseudonyms.NotLoadedException _) {
        phase = phase.decisionStarted();
        loadPseudonyms();
        return EFFECTS.noReply();
      }
      if (decided.actions().size() == 0) {
        return onDecided(persisted, decided);
      }
      first = CompletableFuture.completedStage(decided);
    }
    long row = entity.lastRow.getAsLong() + 1;
    phase = phase.decisionStarted();
    entity.context.pipeToSelf(
        first.thenCompose(it -> entity.batchProcessor.claim(persisted, pinned, next, it, row)),
        (decided, failure) ->
            failure == null
                ? new InternalRunCommand.BatchDecided(decided)
                : new InternalRunCommand.DecisionFailed(StageFailures.unwrap(failure)));
    return EFFECTS.noReply();
  }

  /** The decision remains in progress meanwhile, so that no other batch begins. */
  private void loadPseudonyms() {
    Set<String> missing = entity.batchProcessor.pseudonyms().takeMissing();
    entity.context.pipeToSelf(
        dependencies.pseudonyms().resolve(run, missing),
        (values, failure) ->
            failure == null
                ? new InternalRunCommand.PseudonymsLoaded(missing, values)
                : new InternalRunCommand.DecisionFailed(StageFailures.unwrap(failure)));
  }

  ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onPseudonymsLoaded(
      PersistedRun persisted, InternalRunCommand.PseudonymsLoaded loaded) {
    phase = phase.decisionEnded();
    entity.batchProcessor.pseudonyms().add(loaded.pseudonyms(), loaded.values());
    return flush(persisted);
  }

  void onDecisionFailed(Throwable reason) {
    if (reason instanceof BatchPseudonyms.NotLoadedException) {
      loadPseudonyms();
      return;
    }
    if (reason instanceof Error error) {
      throw error; // This ends the process, as it would have on the actor's own thread.
    }
    if (!(reason instanceof SQLException || reason instanceof RefusalException)) {
      throw new IllegalStateException("An event batch could not be decided.", reason);
    }
    phase = phase.decisionEnded();
    retryLater(reason, "record of actions or the pseudonym store is");
  }

  ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onDecided(
      PersistedRun persisted, DecidedBatch decided) {
    phase = phase.decisionEnded();
    entity.batchProcessor.pseudonyms().clear();
    entity.queue.removeFirst(decided.handled().size());
    if (decided.written().isEmpty()) {
      entity.calls.markJournalled(decided.handled());
      return EFFECTS
          .none()
          .thenRun((PersistedRun updated) -> onNothingWritten(persisted, updated, decided))
          .thenNoReply();
    }
    RunBlobCache.PreparedRow written = decided.written().get();
    if (written.newBlobs().isEmpty()) {
      return persist(persisted, decided, written);
    }
    phase = phase.storeStarted(decided);
    return storeBlobs();
  }

  /** Stores the blobs before the batch that refers to them. */
  ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> storeBlobs() {
    if (phase instanceof BatchPhase.Storing storing) {
      entity.context.pipeToSelf(
          entity.blobCache.store(storing.batch().written().orElseThrow().newBlobs()),
          (_, failure) -> new InternalRunCommand.BlobsStored(Optional.ofNullable(failure)));
    }
    return EFFECTS.noReply();
  }

  ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onBlobsStored(
      PersistedRun persisted, Optional<Throwable> failure) {
    if (failure.isPresent()) {
      entity
          .context
          .getLog()
          .warn("Run {} could not store a blob and will retry.", run, failure.get());
      entity.timers.startSingleTimer(
          STORE_TIMER, new InternalRunCommand.RetryBlobStore(), Duration.ofSeconds(2));
      return EFFECTS.noReply();
    }
    if (!(phase instanceof BatchPhase.Storing storing)) {
      throw new IllegalStateException("Blobs were stored, but no event batch waits for them.");
    }
    DecidedBatch decided = storing.batch();
    RunBlobCache.PreparedRow written = decided.written().orElseThrow();
    entity.blobCache.onBlobsStored(written.newBlobs());
    return persist(persisted, decided, written);
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> persist(
      PersistedRun persisted, DecidedBatch decided, RunBlobCache.PreparedRow written) {
    Instant expiry = decided.at().plus(ActionTable.CLAIM_LIFETIME.dividedBy(2));
    if (decided.actions().size() > 0 && dependencies.clock().instant().isAfter(expiry)) {
      throw new IllegalStateException("The claims of a batch expired before it could be written.");
    }
    List<RunEvent> events = written.row().batch().facts();
    TenantRules rules = decided.rules();
    // Without blobs, the decided state is exactly the state after the row.
    Optional<RunState> result =
        !persisted.claimed() && written.row().batch().claims().isEmpty()
            ? Optional.of(decided.state())
            : Optional.empty();
    phase = phase.writeStarted(written.row(), result);
    Optional<List<RunEffect>> derivedEffects =
        result.map(after -> RunEffectDeriver.of(run, rules, events, persisted.state(), after));
    derivedEffects.ifPresent(effects -> entity.dispatcher.prefetchQuota(effects, rules));
    return EFFECTS
        .persist(written.row())
        .thenRun(
            (PersistedRun updated) -> {
              phase = phase.writeEnded();
              dependencies.actions().markTold(run.tenant(), decided.actions().told());
              onWritten(persisted, updated, decided, written.row().batch(), derivedEffects);
            })
        .thenNoReply();
  }

  // After the write

  /**
   * Completes a batch whose row has been written.
   *
   * @param derivedEffects the batch's effects, if they could be derived before the write
   */
  private void onWritten(
      PersistedRun before,
      PersistedRun updated,
      DecidedBatch decided,
      RunEventBatch written,
      Optional<List<RunEffect>> derivedEffects) {
    List<RunEvent> events = written.facts();
    TenantRules rules = decided.rules();
    entity.dispatcher.onBatchWritten();
    entity.calls.markJournalled(decided.handled());
    entity.blobCache.onBatchStored(
        updated, decided.state(), RunViews.status(decided.state()) != RunStatus.RUNNING);
    derivedEffects
        .orElseGet(() -> RunEffectDeriver.of(run, rules, events, before.state(), updated.state()))
        .forEach(effect -> execute(effect, updated.claimed()));
    afterBatch(before, updated, rules, events, decided.replies());
    RunTelemetry.record(run, before.state(), written, updated.state());
    entity
        .memoryMonitor
        .afterBatch(decided.state(), updated.state(), decided.weight())
        .ifPresent(reason -> entity.queue.add(reason));
    startNextBatch(updated.state(), decided.hasMoreWork());
  }

  /** Completes a batch that has no events and therefore no row. */
  private void onNothingWritten(PersistedRun before, PersistedRun updated, DecidedBatch decided) {
    afterBatch(before, updated, decided.rules(), List.of(), decided.replies());
    startNextBatch(updated.state(), decided.hasMoreWork());
  }

  /** Completes the write of all rows of a fork. */
  void onForkWritten(
      PersistedRun before,
      PersistedRun updated,
      TenantRules rules,
      InternalRunCommand.WriteFork copy) {
    useDefinition(copy.definition());
    entity.memoryMonitor.onRecovered(updated.state());
    entity.blobCache.clear();
    // Start from an empty state, so that no work of the source run is cancelled.
    RunEffectDeriver.of(run, rules, copy.events(), RunState.UNSTARTED, updated.state())
        .forEach(entity.dispatcher::execute);
    afterBatch(before, updated, rules, List.of(), List.of());
    if (copy.unfinished()) {
      entity.queue.add(new RunInput.Tick());
    }
    entity.dispatcher.onBatchEnded(() -> mayListenSoon(updated.state()));
  }

  /** A queued tick stands for work that a batch has left. */
  private boolean mayListenSoon(RunState state) {
    return entity.queue.find(RunInput.Tick.class).isPresent()
        && definition
            .filter(it -> CompetingListens.shouldWait(it, state, dependencies.clock().instant()))
            .isPresent();
  }

  private void execute(RunEffect effect, boolean claimed) {
    if (claimed) {
      entity.dispatcher.execute(effect);
    } else {
      entity.dispatcher.execute(effect, effect); // The run has no blobs to resolve.
    }
  }

  private void afterBatch(
      PersistedRun before,
      PersistedRun persisted,
      TenantRules rules,
      List<RunEvent> events,
      List<RunResponder.PendingReply> replies) {
    if (!entity.suspender.onBatchEnded(events, persisted.state(), entity.lastRow.getAsLong())) {
      entity.passivation.request();
    }
    entity.calls.signalIfCancelled(persisted.state());
    entity.effectRepeater.repeatIfRecovered(rules, persisted.state());
    entity.responder.replyToBatch(replies, before.state(), events, persisted.state());

    RunState state = FreezeRules.pauseIfCopy(rules, persisted.state());
    entity.effectRepeater.pollForThaw(rules, state);
    DueTimes.nextDueTime(state).ifPresent(entity.wakeUpTimer::wakeAt);
    if (!events.isEmpty() && !RunActivity.isActive(persisted.state()) && entity.queue.isEmpty()) {
      // The run has ended. A later reader recovers it from its journal.
      entity.blobCache.clear();
      entity.passivation.request();
    }
  }

  /** Starts the next batch for unfinished work or for inputs that arrived in the meantime. */
  private void startNextBatch(RunState state, boolean unfinished) {
    entity.blobCache.trim();
    entity.memoryPermit.release();
    if (unfinished) {
      entity.queue.add(new RunInput.Tick());
    } else {
      entity.queue.requestFlush();
    }
    entity.dispatcher.onBatchEnded(() -> mayListenSoon(state));
  }
}
