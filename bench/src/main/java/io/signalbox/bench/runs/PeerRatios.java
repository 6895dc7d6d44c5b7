package io.signalbox.bench.runs;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * Computes the ratios between the gateway's results and the others. A ratio is omitted if one of
 * its parts was not measured.
 */
final class PeerRatios {
  private PeerRatios() {}

  static void add(ObjectNode result) {
    ObjectNode ratios = result.putObject("ratios");
    JsonNode at256 = result.path("ours").path("256");
    double best = 0;
    double fastest = Double.MAX_VALUE;
    for (JsonNode peer : result.path("peers")) {
      best = Math.max(best, peer.path("256").path("runsPerSecond").asDouble());
      fastest = Math.min(fastest, peer.path("1").path("p50Ms").asDouble(Double.MAX_VALUE));
    }
    if (best > 0 && !at256.isMissingNode()) {
      ratios.put("vsBestPeer256", hundredth(at256.path("runsPerSecond").asDouble() / best));
    }
    double limit = result.path("limit").path("256").asDouble();
    if (limit > 0 && !at256.isMissingNode()) {
      ratios.put("vsCommitLimit256", hundredth(at256.path("stepsPerSecond").asDouble() / limit));
    }
    JsonNode one = result.path("ours").path("1");
    if (fastest < Double.MAX_VALUE && !one.isMissingNode()) {
      ratios.put("p50VsBestPeer1", hundredth(one.path("p50Ms").asDouble() / fastest));
    }
    double first = result.at("/thousand/first/runsPerSecond").asDouble();
    if (first > 0) {
      // The better result is used, because a thousand runs are over quickly and may have hit a slow
      // moment.
      double warm =
          Math.max(
              result.at("/thousand/last/runsPerSecond").asDouble(),
              one.path("runsPerSecond").asDouble());
      ratios.put("firstThousandVsWarm", hundredth(warm / first));
    }
  }

  private static double hundredth(double value) {
    return Math.round(value * 100) / 100.0;
  }
}
