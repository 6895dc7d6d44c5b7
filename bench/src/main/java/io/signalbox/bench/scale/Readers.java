package io.signalbox.bench.scale;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the parts of reading the journal take, in microseconds, and what follows for several readers
 * that have a processor each, on their node and in the database.
 *
 * @param fetch the next rows, beside all the rest
 * @param load what the views hold so far
 * @param project shared among the readers
 * @param entries shared among the readers, beside {@code store}
 * @param store all other views, and the checkpoint
 */
record Readers(double fetch, double load, double project, double entries, double store) {
  /** So far, by a node's {@code /metrics}. */
  static Readers of(String metrics) {
    return new Readers(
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
      throw new IllegalArgumentException("the metrics tell nothing of the readers' " + name);
    }
    return Double.parseDouble(line.group(1)) * 1e6;
  }

  /** What each of so many runs took since then. */
  Readers since(Readers before, long runs) {
    return new Readers(
        (fetch - before.fetch) / runs,
        (load - before.load) / runs,
        (project - before.project) / runs,
        (entries - before.entries) / runs,
        (store - before.store) / runs);
  }

  double runsPerSecond(int readers) {
    // a single one writes its entries by the batch's own connection
    double writing = readers == 1 ? entries + store : Math.max(entries / readers, store);
    return 1e6 / Math.max(fetch, load + project / readers + writing);
  }

  ObjectNode tell(ObjectNode row) {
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
