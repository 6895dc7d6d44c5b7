package io.signalbox.runtime.view;

import java.util.Locale;
import kamon.Kamon;
import kamon.metric.MeasurementUnit;

/** Where the time of reading the journal goes: it tells an operator whether more readers help. */
enum ReadingPart {
  /** The rows of a batch; after a full one, beside the work on that. */
  FETCH,
  /** What the views hold of its entities. */
  LOAD,
  /** Parsing and folding, which the readers share. */
  PROJECT,
  /** Writing the audit trail's entries, which the readers share too. */
  ENTRIES,
  /** Writing all other views, the heads and the checkpoint. */
  STORE;

  /** Counts the time since then, by {@link System#nanoTime}; answers now. */
  long since(long began) {
    long now = System.nanoTime();
    var _ =
        Kamon.counter(
                "signalbox.views.work",
                "Time spent on reading the journal into the views",
                MeasurementUnit.time().nanoseconds())
            .withTag("part", name().toLowerCase(Locale.ROOT))
            .increment(now - began);
    return now;
  }
}
