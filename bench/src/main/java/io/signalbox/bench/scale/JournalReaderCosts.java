package io.signalbox.bench.scale;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The time in microseconds of each phase of reading the journal, and the resulting rate for several
 * readers that each have a processor on their node and in the database.
 *
 * @param fetch fetching the next rows, in parallel with all other phases
 * @param load loading the current state of the views
 * @param project projecting, which is divided among the readers
 * @param entries writing entries, which is divided among the readers and parallel to {@code store}
 * @param store storing all other views and the checkpoint
 */
record JournalReaderCosts(double fetch, double load, double project, double entries, double store) {
  /** Reads the totals so far from a node's {@code /metrics}. */
  static JournalReaderCosts of(String metrics) {
    return new JournalReaderCosts(
        part(metrics, "fetch"),
        part(metrics, "load"),
        part(metrics, "project"),
        part(metrics, "entries"),
        part(metrics, "store"));
  }

  private static double part(String metrics, String name) {
    Matcher line =
        Pattern.compile("signalbox_views_work_seconds_total\\{part=\"" + name + "\"} (\\S+)")
            .matcher(metrics);
    if (!line.find()) {
      throw new IllegalArgumentException(
          "The metrics have no value for the readers' phase " + name + ".");
    }
    return Double.parseDouble(line.group(1)) * 1e6;
  }

  /** Returns the cost per run since an earlier reading. */
  JournalReaderCosts since(JournalReaderCosts before, long runs) {
    return new JournalReaderCosts(
        (fetch - before.fetch) / runs,
        (load - before.load) / runs,
        (project - before.project) / runs,
        (entries - before.entries) / runs,
        (store - before.store) / runs);
  }

  double runsPerSecond(int readers) {
    // A single reader writes its entries on the batch's own connection.
    double writing = readers == 1 ? entries + store : Math.max(entries / readers, store);
    return 1e6 / Math.max(fetch, load + project / readers + writing);
  }

  ObjectNode addTo(ObjectNode row) {
    row.put("fetchUs", Math.round(fetch))
        .put("loadUs", Math.round(load))
        .put("projectUs", Math.round(project))
        .put("entriesUs", Math.round(entries))
        .put("storeUs", Math.round(store));
    for (int readers : List.of(1, 4, 8)) {
      row.put("runsPerSecondByModelOf" + readers, Math.round(runsPerSecond(readers)));
    }
    return row;
  }
}
