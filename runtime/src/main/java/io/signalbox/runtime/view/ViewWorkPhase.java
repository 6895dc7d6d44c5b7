package io.signalbox.runtime.view;

import java.util.Locale;
import kamon.Kamon;
import kamon.metric.MeasurementUnit;

/**
 * The phases of reading the journal. Their timings show an operator whether more readers would
 * help.
 */
enum ViewWorkPhase {
  /** Fetching the rows of a batch. After a full batch, this overlaps with processing it. */
  FETCH,
  /** Loading the current view state of the batch's entities. */
  LOAD,
  /** Parsing and applying events, which the readers share. */
  PROJECT,
  /** Writing audit entries, which the readers also share. */
  ENTRIES,
  /** Writing all other views, the heads and the checkpoint. */
  STORE;

  /** Records the time since the given {@link System#nanoTime} value and returns the current one. */
  long recordSince(long startedAt) {
    long now = System.nanoTime();
    var unit = MeasurementUnit.time().nanoseconds();
    var counter =
        Kamon.counter(
            "signalbox.views.work", "Time spent on reading the journal into the views", unit);
    var _ = counter.withTag("part", name().toLowerCase(Locale.ROOT)).increment(now - startedAt);
    return now;
  }
}
