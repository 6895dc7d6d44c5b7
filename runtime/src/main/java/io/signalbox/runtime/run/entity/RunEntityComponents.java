package io.signalbox.runtime.run.entity;

import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.freeze.CopyFreeze;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.support.cluster.UnjournalledCalls;
import io.signalbox.protocol.support.crypto.EntityEncryption;
import io.signalbox.runtime.run.entity.RunEntity.PersistedRun;
import io.signalbox.runtime.run.failover.LostCommitDetector;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.persistence.typed.javadsl.EffectFactories;
import org.apache.pekko.persistence.typed.javadsl.ReplyEffect;

/** The stateful components of one run's entity, which its handlers share. Not thread-safe. */
final class RunEntityComponents {
  /** Builds the results of the entity's command handler. */
  static final EffectFactories<JournalRow<RunEventBatch>, PersistedRun> EFFECTS =
      new EffectFactories<>();

  final RunId run;
  final String persistenceId;
  final RunDependencies dependencies;
  final ActorContext<RunCommand> context;
  final TimerScheduler<RunCommand> timers;
  final LongSupplier lastRow;
  final EffectDispatcher dispatcher;
  final RunResponder responder;
  final EntityEncryption cipher;
  final Runnable sendPassivate;
  final RunMemoryMonitor memoryMonitor;
  final DecisionMemoryLimiter.Permit memoryPermit;
  final RunBlobCache blobCache;
  final BatchProcessor batchProcessor;
  final RunInputQueue queue;
  final InFlightCallTracker calls;
  final FailoverSuspender suspender;
  final RunWakeUpTimer wakeUpTimer;
  final RunPassivation passivation;
  final PendingEffectRepeater effectRepeater;

  /**
   * Creates the components.
   *
   * @param lastRow returns the number of the run's last journal row
   */
  RunEntityComponents(
      RunId run,
      String persistenceId,
      RunDependencies dependencies,
      ActorContext<RunCommand> context,
      TimerScheduler<RunCommand> timers,
      ActorRef<ClusterSharding.ShardCommand> shard,
      LongSupplier lastRow) {
    this.run = run;
    this.persistenceId = persistenceId;
    this.dependencies = dependencies;
    this.context = context;
    this.timers = timers;
    this.lastRow = lastRow;
    var system = Adapter.toClassic(context.getSystem());
    UnjournalledCalls.RunCalls unjournalled = UnjournalledCalls.of(system).open(run);
    this.dispatcher = new EffectDispatcher(run, dependencies, context, timers, unjournalled);
    int maxListed = dependencies.interpreter().bounds().limits().maxListedItems();
    this.responder =
        new RunResponder(
            run,
            dispatcher,
            dependencies.settings().maxWaiters(),
            maxListed,
            CopyFreeze.of(context.getSystem()));
    EntityEncryption cipher = new EntityEncryption(system, persistenceId);
    this.cipher = cipher;
    ActorRef<RunCommand> self = context.getSelf();
    this.sendPassivate = () -> shard.tell(new ClusterSharding.Passivate<>(self));
    this.memoryMonitor =
        new RunMemoryMonitor(
            run,
            dependencies.interpreter().bounds().limits().maxDataBytes(),
            dependencies.memoryAccounting(),
            reason -> self.tell(new InternalRunCommand.Evicted(reason)));
    this.memoryPermit =
        dependencies
            .decisionMemory()
            .newPermit(run.tenant(), () -> self.tell(new InternalRunCommand.Flush()));
    this.blobCache =
        new RunBlobCache(
            run.tenant(),
            dependencies.blobs(),
            batch -> cipher.encrypt(batch, batch.previous().isEmpty()));
    this.batchProcessor = new BatchProcessor(run, dependencies, blobCache, new BatchPseudonyms());
    this.queue =
        new RunInputQueue(
            dependencies.settings().maxArrived(), () -> self.tell(new InternalRunCommand.Flush()));
    this.suspender = new FailoverSuspender(run, LostCommitDetector.of(system).suspensions(), queue);
    this.wakeUpTimer = new RunWakeUpTimer(dependencies.clock(), timers);
    this.passivation =
        new RunPassivation(dependencies.settings().idle(), timers, sendPassivate, lastRow);
    this.effectRepeater =
        new PendingEffectRepeater(
            run,
            dispatcher::execute,
            delay -> timers.startSingleTimer("thaw", new InternalRunCommand.TimerDue(), delay));
    this.calls = new InFlightCallTracker(run, dependencies, context, timers, queue, unjournalled);
  }

  /**
   * Awaits a read for a caller. Its result comes back as a command, and a failure refuses the
   * caller.
   */
  ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> read(
      ActorRef<RunReply> replyTo, CompletionStage<? extends InternalRunCommand> result) {
    responder.onReadStarted(replyTo);
    context.pipeToSelf(
        result,
        (it, failure) ->
            failure == null ? it : new InternalRunCommand.ReadFailed(replyTo, failure));
    return EFFECTS.noReply();
  }

  static ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> refuse(
      ActorRef<RunReply> replyTo, Refusal reason) {
    return EFFECTS.reply(replyTo, new RunReply.Refused(reason));
  }

  /** The timer that wakes a run's entity when its earliest task is due. Not thread-safe. */
  static final class RunWakeUpTimer {
    private static final String KEY = "due";

    /** Pekko's scheduler accepts at most 248 days, so a later timer is set in several steps. */
    private static final Duration MAX_DELAY = Duration.ofDays(1);

    private final InstantSource clock;
    private final TimerScheduler<RunCommand> timers;
    private Optional<Instant> due = Optional.empty();

    RunWakeUpTimer(InstantSource clock, TimerScheduler<RunCommand> timers) {
      this.clock = clock;
      this.timers = timers;
    }

    /**
     * Sets the timer, unless it is set to an earlier time. Keeping that time costs one extra
     * wake-up, whereas resetting the timer would cost time in every batch.
     */
    void wakeAt(Instant at) {
      if (due.filter(set -> !set.isAfter(at)).isEmpty()) {
        due = Optional.of(at);
        Duration remaining = Duration.between(clock.instant(), at);
        Duration delay = remaining.compareTo(MAX_DELAY) > 0 ? MAX_DELAY : remaining;
        timers.startSingleTimer(
            KEY,
            new InternalRunCommand.TimerDue(),
            delay.isNegative() ? Duration.ZERO : delay.plusMillis(1));
      }
    }

    void onFired() {
      due = Optional.empty();
    }
  }
}
