package io.signalbox.runtime.run.entity;

import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.engine.run.action.ActionLedger;
import io.signalbox.engine.run.interpreter.RunInterpreter;
import io.signalbox.engine.run.interpreter.decision.RunBounds;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.runtime.run.claim.ActionStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Decides the queued inputs as one event batch, bounded in events, bytes and time. Remaining inputs
 * form the next batch. It does not change the run, so it may run on any thread while the run waits.
 */
record BatchProcessor(
    RunId run, RunDependencies dependencies, RunBlobCache blobCache, BatchPseudonyms pseudonyms) {
  private static final long MAX_NANOS = Duration.ofMillis(50).toNanos();

  /** An input and the caller that waits for its result, if any. */
  record PendingInput(RunInput input, Optional<ActorRef<RunReply>> replyTo) {}

  /**
   * A decided batch that is not yet journalled.
   *
   * @param written absent if there are no events
   * @param state the resulting state, with all blobs resolved
   * @param weight the size of its events, in bytes
   * @param hasMoreWork whether more work can be done at once
   * @param actions what it has asked about earlier actions, and its own
   */
  record DecidedBatch(
      Optional<RunBlobCache.PreparedRow> written,
      TenantRules rules,
      RunState state,
      long weight,
      List<RunInput> handled,
      List<RunResponder.PendingReply> replies,
      boolean hasMoreWork,
      ActionLedger actions,
      Instant at) {}

  DecidedBatch decide(
      RunEntity.PersistedRun persisted, WorkflowDefinition definition, List<PendingInput> queue) {
    ActionLedger actions = dependencies.actions().firstLedger(run);
    return decide(persisted, definition, queue, actions, dependencies.clock().instant());
  }

  /**
   * Returns a batch that does not concern the record of actions, or else decides it again at the
   * same time with what the record has, and stores its claims.
   */
  CompletionStage<DecidedBatch> claim(
      RunEntity.PersistedRun persisted,
      WorkflowDefinition definition,
      List<PendingInput> queue,
      DecidedBatch first,
      long row) {
    if (first.actions().size() == 0) {
      return CompletableFuture.completedStage(first);
    }
    Function<ActionLedger, DecidedBatch> decideAgain =
        it -> decide(persisted, definition, queue, it, first.at());
    return dependencies.actions().claim(run, row, first.actions(), decideAgain);
  }

  private DecidedBatch decide(
      RunEntity.PersistedRun persisted,
      WorkflowDefinition definition,
      List<PendingInput> queue,
      ActionLedger actions,
      Instant now) {
    dependencies.crashLoopDetector().begin(run);
    try {
      return decideAll(persisted, definition, queue, actions, now);
    } catch (StackOverflowError e) {
      // An Error would end the node. An exception affects only this run.
      throw new IllegalStateException("A value of the run is nested too deeply.", e);
    } finally {
      dependencies.crashLoopDetector().end(run);
    }
  }

  private DecidedBatch decideAll(
      RunEntity.PersistedRun persisted,
      WorkflowDefinition definition,
      List<PendingInput> queue,
      ActionLedger actions,
      Instant now) {
    long startNanos = System.nanoTime();
    BooleanSupplier isFull =
        () ->
            System.nanoTime() - startNanos > MAX_NANOS || actions.size() >= ActionStore.MAX_CLAIMS;
    RunInterpreter interpreter = dependencies.interpreter().withPseudonyms(pseudonyms::find);
    RunBounds bounds = interpreter.bounds();
    TenantRules rules = dependencies.tenantRules().current(run.tenant());
    List<RunEvent> events = new ArrayList<>();
    List<RunInput> handled = new ArrayList<>();
    List<RunResponder.PendingReply> replies = new ArrayList<>();
    RunState state = blobCache.resolve(persisted);
    long bytes = 0;
    boolean unfinished = false;
    for (PendingInput pending : queue) {
      var input = blobCache.resolve(pending.input());
      var decision = interpreter.decide(run, definition, rules, state, input, now, isFull, actions);
      state = decision.state();
      events.addAll(decision.events());
      handled.add(pending.input());
      unfinished |= decision.unfinished();
      pending
          .replyTo()
          .ifPresent(
              replyTo ->
                  replies.add(
                      new RunResponder.PendingReply(
                          replyTo, pending.input(), decision.refusal(), decision.jobAnswer())));
      bytes += decision.bytes();
      if (isFull.getAsBoolean()
          || events.size() >= bounds.eventsPerBatch()
          || bytes >= bounds.limits().maxBatchBytes()) {
        break;
      }
    }
    pseudonyms.requireLoaded();
    return new DecidedBatch(
        events.isEmpty()
            ? Optional.empty()
            : Optional.of(blobCache.prepareRow(newBatch(persisted, events, state, now))),
        rules,
        state,
        bytes,
        handled,
        replies,
        unfinished,
        actions,
        now);
  }

  RunEventBatch newBatch(
      RunEntity.PersistedRun persisted, List<RunEvent> events, RunState state, Instant now) {
    RunStatus status = RunViews.status(state);
    Optional<Instant> due = RunViews.nextWakeUp(state, now, dependencies.settings().lookAgain());
    return new RunEventBatch(
        persisted.state().nextSeq(), now, persisted.head(), events, status, due);
  }
}
