package io.signalbox.bench.scale;

import com.fasterxml.jackson.databind.node.ArrayNode;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What a run of five steps costs in a cluster of any size whose nodes have machines of their own.
 * The node that is asked holds a run that is waited for, but the one that reads the journal has
 * written only one row in n itself, and must parse the others.
 *
 * @param hereMs processor time of a node that is alone
 * @param elsewhereMs what a run takes more where another node than the reader holds it
 * @param databaseMs processor time of the database
 */
record Model(double hereMs, double elsewhereMs, double databaseMs) {
  private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();
  private static final int MANY = 100;

  /**
   * What one size of cluster showed, with all processors of the machine at work.
   *
   * @param apart what a run costs where as many gateways, each a single node, share the machine and
   *     know nothing of each other: they slow each other down just as much, but share nothing
   * @param journalRows that a run writes
   * @param readPerSecond journal rows that the readers take in on this machine when they have to
   *     catch up
   */
  record Measured(int nodes, Work perRun, Work apart, double journalRows, double readPerSecond) {
    /** What a run of another node costs more. */
    double elsewhereMs() {
      return (perRun.nodesMs() - apart.nodesMs()) / elsewhere(nodes);
    }
  }

  /** After the largest cluster; those between it and a single node hold it to the truth. */
  static Optional<Model> of(List<Measured> measured) {
    Optional<Measured> one = measured.stream().filter(it -> it.nodes() == 1).findAny();
    Measured largest =
        measured.stream().max(Comparator.comparingInt(Measured::nodes)).orElseThrow();
    return one.filter(it -> largest.nodes() > 1)
        .map(it -> it.perRun())
        .map(run -> new Model(run.nodesMs(), largest.elsewhereMs(), run.databaseMs()));
  }

  /** Processor time of the nodes for a run. */
  double nodesMs(int nodes) {
    return hereMs + elsewhereMs * elsewhere(nodes);
  }

  /** Each measured size beside what the model says of it, and what it says of a hundred nodes. */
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
