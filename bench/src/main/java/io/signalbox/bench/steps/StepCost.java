package io.signalbox.bench.steps;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.kit.BenchPostgres;
import java.io.IOException;

/** The cost of runs: elapsed time, and the rows and bytes that they store in the database. */
record StepCost(double millis, double rows, double bytes) {
  private static final String STORED =
      """
      select
        (select count(*) from event_journal) + (select count(*) from snapshot)
          + (select count(*) from blob),
        (select coalesce(sum(octet_length(event_payload)), 0) from event_journal)
          + (select coalesce(sum(octet_length(snapshot_payload)), 0) from snapshot)
          + (select coalesce(sum(octet_length(content)), 0) from blob)
      """;

  /** Returns the rows and bytes in the journal, the snapshots and the blobs. */
  static StepCost stored(BenchPostgres.DatabaseHandle database) throws IOException {
    long[] found = database.queryLongs(STORED);
    return new StepCost(0, found[0], found[1]);
  }

  StepCost minus(StepCost other) {
    return new StepCost(millis - other.millis, rows - other.rows, bytes - other.bytes);
  }

  StepCost withMillis(double elapsedMillis) {
    return new StepCost(elapsedMillis, rows, bytes);
  }

  StepCost dividedBy(double count) {
    return new StepCost(millis / count, rows / count, bytes / count);
  }

  ObjectNode toJson() {
    return JsonNodeFactory.instance
        .objectNode()
        .put("msPerStep", round(millis))
        .put("rowsPerStep", round(rows))
        .put("bytesPerStep", round(bytes));
  }

  static double round(double value) {
    return Math.round(value * 1000) / 1000.0;
  }
}
