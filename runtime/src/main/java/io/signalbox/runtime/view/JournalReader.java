package io.signalbox.runtime.view;

import io.signalbox.protocol.support.concurrent.ExponentialBackoff;
import io.signalbox.protocol.support.concurrent.StageFailures;
import io.signalbox.runtime.audit.CheckpointSigner;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.RecentRowCache;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Keeps the views up to date with the journal and creates signed checkpoints. Every node runs a
 * reader. The lock on the offset row lets one node read at a time, and is released automatically
 * when a node dies.
 */
public final class JournalReader {
  /** The messages that the reader sends to itself. */
  public sealed interface Command {}

  private record Poll() implements Command {}

  private record BatchRead(ViewBatchProcessor.Result done) implements Command {}

  private record Failed(Throwable why) implements Command {}

  private record FaultRecorded() implements Command {}

  private record FillOwners() implements Command {}

  private record OwnersFilled(boolean more, Optional<Throwable> failure) implements Command {}

  /** Looks for a repaired run among the skipped ones that follow this persistence id. */
  private record ReplaySkipped(String after) implements Command {}

  /** The id after which to continue is absent at the end of the list and after a failure. */
  private record SkippedReplayed(Optional<String> next, Optional<Throwable> failure)
      implements Command {}

  private final ActorContext<Command> context;
  private final TimerScheduler<Command> timers;
  private final Database database;
  private final ViewSettings settings;
  private final ViewBatchProcessor processor;
  private final SkippedRunReplayer replayer;
  private final ExponentialBackoff backoff;
  private final Consumer<String> onTampering;
  private int failures;
  private long startedAt;

  private JournalReader(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Database database,
      ViewSettings settings,
      CheckpointSigner signer,
      Consumer<String> onTampering) {
    this.context = context;
    this.timers = timers;
    this.database = database;
    this.settings = settings;
    this.processor =
        new ViewBatchProcessor(
            settings,
            database,
            signer,
            RecentRowCache.of(Adapter.toClassic(context.getSystem())),
            ContentKeyStore.of(Adapter.toClassic(context.getSystem())));
    this.replayer =
        new SkippedRunReplayer(
            settings, ContentKeyStore.of(Adapter.toClassic(context.getSystem())));
    this.onTampering = onTampering;
    this.backoff = new ExponentialBackoff(settings.minBackoff(), settings.maxBackoff());
  }

  /**
   * Creates a reader of this database's journal.
   *
   * @param onTampering receives a description of each row that breaks its hash chain
   */
  public static Behavior<Command> create(
      Database database,
      ViewSettings settings,
      CheckpointSigner signer,
      Consumer<String> onTampering) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new JournalReader(context, timers, database, settings, signer, onTampering)
                        .start()));
  }

  private Behavior<Command> start() {
    poll(Optional.empty());
    scheduleReplay(Optional.empty());
    context.getSelf().tell(new FillOwners());
    return Behaviors.receive(Command.class).onAnyMessage(this::onCommand).build();
  }

  private Behavior<Command> onCommand(Command command) {
    switch (command) {
      case Poll _ -> poll(Optional.empty());
      case BatchRead read -> {
        if (failures > 0) {
          context.getLog().info("Reading the journal again after {} failures.", failures);
          failures = 0;
        }
        read.done().broken().forEach(this::reportTampering);
        if (read.done().ahead().isPresent()) {
          poll(read.done().ahead());
        } else {
          schedulePoll(settings.pauseAfter(Duration.ofNanos(System.nanoTime() - startedAt)));
        }
      }
      case Failed failed -> onFailed(failed.why());
      case FaultRecorded _ -> {}
      case FillOwners _ ->
          context.pipeToSelf(
              database.call(OwnerBackfill::fillNext),
              (more, failure) ->
                  new OwnersFilled(failure == null && more, Optional.ofNullable(failure)));
      case OwnersFilled it -> {
        it.failure()
            .ifPresent(
                error ->
                    context
                        .getLog()
                        .warn(
                            "Could not assign owners, retrying: {}",
                            StageFailures.unwrap(error).toString()));
        timers.startSingleTimer(
            new FillOwners(), it.more() ? settings.pollInterval() : settings.maxBackoff());
      }
      case ReplaySkipped it ->
          context.pipeToSelf(
              database.call(connection -> replayer.replayNext(connection, it.after())),
              (next, failure) ->
                  new SkippedReplayed(
                      failure == null ? next : Optional.empty(), Optional.ofNullable(failure)));
      case SkippedReplayed it -> {
        it.failure().ifPresent(this::onReplayFailed);
        scheduleReplay(it.next());
      }
    }
    return Behaviors.same();
  }

  private void poll(Optional<ViewBatchProcessor.Prefetch> prefetch) {
    startedAt = System.nanoTime();
    context.pipeToSelf(
        database.call(connection -> processor.apply(connection, prefetch)),
        (result, failure) ->
            failure == null ? new BatchRead(result) : new Failed(StageFailures.unwrap(failure)));
  }

  /** The pause between two runs leaves the lock to the batches. */
  private void scheduleReplay(Optional<String> after) {
    timers.startSingleTimer(
        new ReplaySkipped(after.orElse("")),
        after.isPresent() ? settings.pollInterval() : settings.maxBackoff());
  }

  private void onReplayFailed(Throwable error) {
    context
        .getLog()
        .warn(
            "Could not replay skipped runs, retrying: {}", StageFailures.unwrap(error).toString());
  }

  private void reportTampering(String description) {
    context.getLog().error("The journal was modified outside the gateway: {}", description);
    onTampering.accept(description);
  }

  private void onFailed(Throwable error) {
    failures++;
    if (error instanceof ViewConsistencyException fault) {
      context.getLog().error("The views have stopped: {}", fault.getMessage(), fault);
      context.pipeToSelf(
          database.call(connection -> recordFault(connection, fault)),
          (_, _) -> new FaultRecorded());
    } else {
      context.getLog().warn("Could not read the journal, retrying: {}", error.toString());
    }
    schedulePoll(backoff.after(failures));
  }

  private void schedulePoll(Duration delay) {
    timers.startSingleTimer(new Poll(), delay);
  }

  private static int recordFault(Connection connection, ViewConsistencyException fault)
      throws SQLException {
    ViewOffsetTable.recordFault(connection, String.valueOf(fault.getMessage()));
    return 1;
  }
}
