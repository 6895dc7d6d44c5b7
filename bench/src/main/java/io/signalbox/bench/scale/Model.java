package io.signalbox.bench.scale;

import com.fasterxml.jackson.databind.node.ArrayNode;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Models the cost of a five-step run in a cluster of any size with one machine per node. The node
 * that receives a request hosts the run that the caller waits for. The node that reads the journal
 * wrote only one row in n itself and must parse the others.
 *
 * @param hereMs the processor time on a single node
 * @param elsewhereMs the additional time if the run is not on the reader's node
 * @param databaseMs the processor time of the database
 */
record Model(double hereMs, double elsewhereMs, double databaseMs) {
  private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();
  private static final int MANY = 100;

  /**
   * The measurements for one cluster size with all processors busy.
   *
   * @param apart the cost of a run when the same number of independent single-node gateways share
   *     the machine, which causes the same contention without any coordination
   * @param journalRows the rows that one run writes
   * @param readPerSecond the journal rows per second that the readers process on this machine while
   *     catching up
   */
  record Measured(int nodes, Work perRun, Work apart, double journalRows, double readPerSecond) {
    /** Returns the additional cost of a run on another node. */
    double elsewhereMs() {
      return (perRun.nodesMs() - apart.nodesMs()) / elsewhere(nodes);
    }
  }

  /**
   * Fits the model to the largest cluster. The sizes between it and a single node validate the
   * model.
   */
  static Optional<Model> of(List<Measured> measured) {
    Optional<Measured> one = measured.stream().filter(it -> it.nodes() == 1).findAny();
    Measured largest =
        measured.stream().max(Comparator.comparingInt(Measured::nodes)).orElseThrow();
    return one.filter(it -> largest.nodes() > 1)
        .map(it -> it.perRun())
        .map(run -> new Model(run.nodesMs(), largest.elsewhereMs(), run.databaseMs()));
  }

  /** Returns the nodes' processor time per run. */
  double nodesMs(int nodes) {
    return hereMs + elsewhereMs * elsewhere(nodes);
  }

  /**
   * Adds each measured size with the model's prediction, and the prediction for a hundred nodes.
   */
  void tell(List<Measured> measured, ArrayNode rows) {
    for (Measured it : measured) {
      double shared = it.apart().nodesMs() + elsewhereMs * elsewhere(it.nodes());
      rows.addObject()
          .put("nodes", it.nodes())
          .put("nodesUsFound", Math.round(it.perRun().nodesMs() * 1000))
          .put("nodesUsApart", Math.round(it.apart().nodesMs() * 1000))
          .put("nodesUsByModel", Math.round(shared * 1000));
    }
    Measured last = measured.getLast();
    double carried = MANY * PROCESSORS * 1000 / nodesMs(MANY);
    rows.addObject()
        .put("nodes", MANY)
        .put("processorsEach", PROCESSORS)
        .put("nodesUsByModel", Math.round(nodesMs(MANY) * 1000))
        .put("nodesCarryRunsPerSecond", Math.round(carried))
        .put("databaseProcessorsForThat", Math.round(carried * databaseMs / 1000))
        .put("journalRowsPerSecondForThat", Math.round(carried * last.journalRows()))
        .put("readerCarriesRunsPerSecond", Math.round(last.readPerSecond() / last.journalRows()));
  }

  private static double elsewhere(int nodes) {
    return (nodes - 1.0) / nodes;
  }
}
