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
 * @param localMs the processor time on a single node
 * @param remoteMs the additional time if the run is not on the reader's node
 * @param databaseMs the processor time of the database
 */
record RunCostModel(double localMs, double remoteMs, double databaseMs) {
  private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();
  private static final int PROJECTED_NODES = 100;

  /**
   * The measurements for one cluster size with all processors busy.
   *
   * @param independent the cost of a run when the same number of independent single-node gateways
   *     share the machine, which causes the same contention without any coordination
   * @param journalRows the rows that one run writes
   * @param readPerSecond the journal rows per second that the readers process on this machine while
   *     catching up
   */
  record Measured(
      int nodes,
      ProcessorTime perRun,
      ProcessorTime independent,
      double journalRows,
      double readPerSecond) {
    /** Returns the additional cost of a run on another node. */
    double elsewhereMs() {
      return (perRun.nodesMs() - independent.nodesMs()) / remoteShare(nodes);
    }
  }

  /**
   * Fits the model to the largest cluster. The sizes between it and a single node validate the
   * model.
   */
  static Optional<RunCostModel> of(List<Measured> measured) {
    Optional<Measured> one = measured.stream().filter(it -> it.nodes() == 1).findAny();
    Measured largest =
        measured.stream().max(Comparator.comparingInt(Measured::nodes)).orElseThrow();
    return one.filter(it -> largest.nodes() > 1)
        .map(it -> it.perRun())
        .map(run -> new RunCostModel(run.nodesMs(), largest.elsewhereMs(), run.databaseMs()));
  }

  /** Returns the nodes' processor time per run. */
  double nodesMs(int nodes) {
    return localMs + remoteMs * remoteShare(nodes);
  }

  /**
   * Adds each measured size with the model's prediction, and the prediction for a hundred nodes.
   */
  void addRows(List<Measured> measured, ArrayNode rows) {
    for (Measured it : measured) {
      double shared = it.independent().nodesMs() + remoteMs * remoteShare(it.nodes());
      rows.addObject()
          .put("nodes", it.nodes())
          .put("nodesUsFound", Math.round(it.perRun().nodesMs() * 1000))
          .put("nodesUsApart", Math.round(it.independent().nodesMs() * 1000))
          .put("nodesUsByModel", Math.round(shared * 1000));
    }
    Measured last = measured.getLast();
    double runsPerSecond = PROJECTED_NODES * PROCESSORS * 1000 / nodesMs(PROJECTED_NODES);
    rows.addObject()
        .put("nodes", PROJECTED_NODES)
        .put("processorsEach", PROCESSORS)
        .put("nodesUsByModel", Math.round(nodesMs(PROJECTED_NODES) * 1000))
        .put("nodesCarryRunsPerSecond", Math.round(runsPerSecond))
        .put("databaseProcessorsForThat", Math.round(runsPerSecond * databaseMs / 1000))
        .put("journalRowsPerSecondForThat", Math.round(runsPerSecond * last.journalRows()))
        .put("readerCarriesRunsPerSecond", Math.round(last.readPerSecond() / last.journalRows()));
  }

  private static double remoteShare(int nodes) {
    return (nodes - 1.0) / nodes;
  }
}
