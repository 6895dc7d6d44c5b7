package io.signalbox.bench.scale;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.scale.OperationCostMeter.Cost;
import java.util.function.ToDoubleFunction;

/**
 * Predicts the capacity for one operation of a cluster with one machine per node. With n nodes, the
 * other party of a message, and the writer of a journal row, are remote in n - 1 cases of n. The
 * shared costs are therefore extrapolated along that share.
 *
 * @param local the cost on a single node
 * @param clustered the cost in a cluster of the measured size
 * @param apart the cost when as many independent gateways share the machine, which causes the same
 *     contention without any coordination, or that of one node with the same load as each of the
 *     cluster's
 */
record ClusterCostModel(Cost local, Cost clustered, Cost apart, int measuredNodes) {
  static final int PROCESSORS_PER_NODE = 2;

  /** Returns the operations per second that keep the processors of all nodes busy. */
  double nodesLimit(int nodes) {
    return nodes * PROCESSORS_PER_NODE * 1000 / predict(nodes, Cost::nodesMs);
  }

  /**
   * Returns the operations per second that the elected node reads at least. It assumes that nothing
   * overlaps, although the readers work in parallel. It does not fall with the size of the cluster,
   * because the readers share the parsing of other nodes' rows.
   */
  double readerLimit() {
    return 1000 / (local.elected().nodesMs() + local.elected().databaseMs());
  }

  double perSecond(int nodes) {
    return Math.min(nodesLimit(nodes), readerLimit());
  }

  double databaseProcessors(int nodes) {
    return perSecond(nodes) * predict(nodes, Cost::databaseMs) / 1000;
  }

  /** Adds the prediction for a cluster of this size to a row of the report. */
  ObjectNode addTo(ObjectNode row, int nodes) {
    return row.put("perSecond", Math.round(perSecond(nodes)))
        .put("nodesLimit", Math.round(nodesLimit(nodes)))
        .put("readerLimit", Math.round(readerLimit()))
        .put("databaseProcessors", (long) Math.ceil(databaseProcessors(nodes)));
  }

  private double predict(int nodes, ToDoubleFunction<Cost> millis) {
    double overhead = Math.max(0, millis.applyAsDouble(clustered) - millis.applyAsDouble(apart));
    return millis.applyAsDouble(local) + overhead * remoteShare(nodes) / remoteShare(measuredNodes);
  }

  private static double remoteShare(int nodes) {
    return (nodes - 1.0) / nodes;
  }
}
