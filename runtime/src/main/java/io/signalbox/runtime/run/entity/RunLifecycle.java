package io.signalbox.runtime.run.entity;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.runtime.run.entity.RunEntity.PersistedRun;
import io.signalbox.runtime.run.interpreter.decision.RunInput;
import io.signalbox.runtime.run.state.RunState;
import io.signalbox.runtime.run.state.RunViews;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.persistence.typed.javadsl.EffectFactories;
import org.apache.pekko.persistence.typed.javadsl.ReplyEffect;

/**
 * Continues a run after its entity has recovered or is woken, and determines when the entity leaves
 * memory and whether the run must then continue in its next entity. Not thread-safe.
 */
final class RunLifecycle {
  private static final String EVICT_TIMER = "evict";
  private static final Duration EVICT_RETRY_INTERVAL = Duration.ofMillis(500);

  private final RunId run;
  private final RunDependencies dependencies;
  private final ActorContext<RunCommand> context;
  private final TimerScheduler<RunCommand> timers;
  private final EffectFactories<JournalRow<RunEventBatch>, PersistedRun> pekkoEffects;
  private final EffectDispatcher dispatcher;
  private final RunResponder responder;
  private final RunBlobCache blobCache;
  private final RunMemoryMonitor memoryMonitor;
  private final DecisionMemoryLimiter.Permit memoryPermit;
  private final RunInputQueue queue;
  private final InFlightCallTracker calls;
  private final FailoverSuspender suspender;
  private final RunPassivation passivation;
  private final PendingEffectRepeater effectRepeater;
  private final LongSupplier lastRow;
  private final BatchPipeline pipeline;

  RunLifecycle(RunEntityComponents components, BatchPipeline pipeline) {
    this.run = components.run;
    this.context = components.context;
    this.dependencies = components.dependencies;
    this.timers = components.timers;
    this.pekkoEffects = components.pekkoEffects;
    this.dispatcher = components.dispatcher;
    this.responder = components.responder;
    this.blobCache = components.blobCache;
    this.memoryMonitor = components.memoryMonitor;
    this.memoryPermit = components.memoryPermit;
    this.queue = components.queue;
    this.calls = components.calls;
    this.suspender = components.suspender;
    this.passivation = components.passivation;
    this.effectRepeater = components.effectRepeater;
    this.lastRow = components.lastRow;
    this.pipeline = pipeline;
  }

  void onRecovered(RunState state) {
    passivation.startIdleTimer();
    suspender.onRecovered();
    // This also counts an ended run that is only being read.
    memoryMonitor.measure(state);
    if (RunActivity.isActive(state)) {
      effectRepeater.onRecovered();
      if (dependencies.crashLoopDetector().isSuspect(run)) {
        dependencies.crashLoopDetector().forget(run);
        queue.add(suspendAfterCrashes());
      }
      calls.onRecovered(state);
    }
  }

  private static RunInput suspendAfterCrashes() {
    return new RunInput.Control(
        Verb.SUSPEND,
        "system:runs",
        Optional.of(
            "Twice the node that hosted this run stopped while the run was deciding its next step,"
                + " so the run may be the cause. Resume it to try again, or cancel it."),
        Optional.empty());
  }

  /** Handles a wake-up from the table of due times, unless the run has written a row since. */
  void onWake(RunState state, long seenAt) {
    suspender.onWake(state);
    boolean stale = lastRow.getAsLong() > seenAt;
    if (!stale && RunActivity.isActive(state)) {
      if (pipeline.hasDefinition()) {
        effectRepeater.repeatAll(dependencies.tenantRules().current(run.tenant()), state);
      }
      queue.add(new RunInput.Tick());
      if (RunViews.awaitsConsent(state)) {
        // This node's rules may not have the consent yet. A failed read is left to the next
        // wake-up.
        context.pipeToSelf(
            dependencies.tenantRules().loadLatest(run.tenant()),
            (_, _) -> new InternalRunCommand.TimerDue());
      }
    }
  }

  void onIdle(RunState state) {
    boolean quiet = passivation.isQuiet();
    passivation.startIdleTimer();
    if (!quiet || pipeline.phase().isBatchInProgress() || responder.isReadInProgress()) {
      return;
    }
    blobCache.clear();
    if (queue.isEmpty() && !hasTimerSoon(state) && !isBusy(state)) {
      passivation.request();
    }
  }

  /**
   * Handles an eviction. A waiting run loses nothing by passivating, because its timers are also in
   * the database.
   */
  void onEvicted(RunState state, RunInput.MemoryExceeded reason) {
    if (!memoryMonitor.stillHolds(state, reason.bytes())) {
      return;
    }
    if (isBusy(state)) {
      if (RunMemoryMonitor.canFault(state)) {
        queue.add(reason);
      }
    } else if (pipeline.phase().isBatchInProgress()
        || !queue.isEmpty()
        || responder.isReadInProgress()) {
      // The work in progress determines which case applies.
      timers.startSingleTimer(
          EVICT_TIMER, new InternalRunCommand.Evicted(reason), EVICT_RETRY_INTERVAL);
    } else {
      passivation.request();
    }
  }

  ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onStop(RunState state) {
    boolean owesReplies =
        queue.hasWaitingCallers()
            || pipeline.phase().hasPendingReplies()
            || responder.isReadInProgress();
    if (owesReplies && passivation.tryPostponeStop()) {
      return pekkoEffects.noReply();
    }
    responder.abandonReads();
    List<RunCommand.Performed> remaining = calls.close();
    // A request may have given the run new work, such as a retry or an approved call, after the
    // entity asked to be passivated.
    boolean mustContinue =
        passivation.wasRequested()
            ? passivation.hasChangedSinceRequest() || !calls.callsSentFromHere(state).isEmpty()
            : hasTimerSoon(state) || isBusy(state) || !remaining.isEmpty();
    if (RunActivity.isActive(state) && mustContinue) {
      calls.continueAfterStop(state, passivation.wasRequested(), remaining);
    }
    return pekkoEffects.stop().thenNoReply();
  }

  /** Handles the end of the actor, whether or not it has seen its stop command. */
  void onStopped(RunState state) {
    release();
    calls.onStopped(state);
  }

  /** Returns the quota and the memory that the entity holds, when it restarts or stops. */
  void release() {
    dispatcher.releasePrefetchedQuota();
    memoryPermit.release();
    memoryMonitor.release();
  }

  private boolean hasTimerSoon(RunState state) {
    return RunActivity.hasTimerBefore(
        state, dependencies.clock().instant().plus(dependencies.settings().keepAwake()));
  }

  private boolean isBusy(RunState state) {
    return RunActivity.isBusy(state, dependencies.clock().instant());
  }
}
