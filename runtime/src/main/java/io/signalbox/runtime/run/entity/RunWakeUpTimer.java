package io.signalbox.runtime.run.entity;

import io.signalbox.protocol.run.RunCommand;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/** The timer that wakes a run's entity when its earliest task is due. Not thread-safe. */
final class RunWakeUpTimer {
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
   * Sets the timer, unless it is set to an earlier time. Keeping that time costs one extra wake-up,
   * whereas resetting the timer would cost time in every batch.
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
