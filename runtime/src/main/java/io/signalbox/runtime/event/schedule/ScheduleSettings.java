package io.signalbox.runtime.event.schedule;

import static com.google.common.base.Preconditions.checkArgument;

import java.time.Duration;

/**
 * The settings of the scheduler.
 *
 * @param interval how often each node polls for due schedules
 * @param batch how many schedules a node fires per poll
 * @param lease how long a node has to start a run before another node may
 * @param pauseOnOffboarding whether an offboarding that does not choose pauses the person's
 *     schedules
 */
public record ScheduleSettings(
    Duration interval, int batch, Duration lease, boolean pauseOnOffboarding) {
  public ScheduleSettings {
    checkArgument(
        interval.isPositive() && lease.isPositive() && batch >= 1,
        "schedules: interval, batch and lease must be more than 0");
  }
}
