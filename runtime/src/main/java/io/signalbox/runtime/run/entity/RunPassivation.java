package io.signalbox.runtime.run.entity;

import io.signalbox.protocol.run.RunCommand;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Tracks whether a run's entity is idle, has asked to be stopped, or is stopping. Not thread-safe.
 */
final class RunPassivation {
  private static final String IDLE_TIMER = "idle";
  private static final String STOP_TIMER = "leave";

  /** How often, and how many times, a stopping run checks whether all replies have been sent. */
  private static final Duration STOP_POLL_INTERVAL = Duration.ofMillis(20);

  private static final int MAX_STOP_POLLS = 100;

  private final Duration idleTimeout;
  private final TimerScheduler<RunCommand> timers;
  private final Runnable sendPassivate;
  private final LongSupplier lastRow;
  private boolean receivedMessage;
  private boolean requested;
  private long rowAtRequest;
  private int stopPolls;

  RunPassivation(
      Duration idleTimeout,
      TimerScheduler<RunCommand> timers,
      Runnable sendPassivate,
      LongSupplier lastRow) {
    this.idleTimeout = idleTimeout;
    this.timers = timers;
    this.sendPassivate = sendPassivate;
    this.lastRow = lastRow;
  }

  void onCommand(RunCommand command) {
    receivedMessage |= !(command instanceof InternalRunCommand.Idle);
  }

  /** Returns whether no command has arrived since the idle timer was started. */
  boolean isQuiet() {
    return !receivedMessage;
  }

  /** Uses one timer, because a receive timeout would be reset by every message. */
  void startIdleTimer() {
    receivedMessage = false;
    timers.startSingleTimer(IDLE_TIMER, new InternalRunCommand.Idle(), idleTimeout);
  }

  /** Asks the shard to stop the entity. */
  void request() {
    if (!requested) {
      requested = true;
      rowAtRequest = lastRow.getAsLong();
    }
    sendPassivate.run();
  }

  /** Returns whether the run's journal has changed since the entity first asked to be stopped. */
  boolean hasChangedSinceRequest() {
    return requested && lastRow.getAsLong() != rowAtRequest;
  }

  /** Returns whether the entity asked to be stopped, as opposed to its shard moving. */
  boolean wasRequested() {
    return requested;
  }

  /** Schedules the stop command again. Returns false if it was postponed too often already. */
  boolean tryPostponeStop() {
    if (stopPolls >= MAX_STOP_POLLS) {
      return false;
    }
    stopPolls++;
    timers.startSingleTimer(STOP_TIMER, new InternalRunCommand.Stop(), STOP_POLL_INTERVAL);
    return true;
  }
}
