package io.signalbox.bench.runs;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.kit.AlternatingRounds;
import io.signalbox.bench.kit.ClosedLoopLoad;

/** The measurements for one number of concurrent callers. */
record ConcurrencyLevelResult(double runsPerSecond, double p50Ms, double p99Ms) {
  static ConcurrencyLevelResult of(ClosedLoopLoad.Measurement figures) {
    return new ConcurrencyLevelResult(
        figures.perSecond(),
        figures.latencies().quantileMillis(0.5),
        figures.latencies().quantileMillis(0.99));
  }

  /** Returns the median of each figure over an engine's rounds. */
  static ConcurrencyLevelResult medianOf(
      AlternatingRounds<ConcurrencyLevelResult> rounds, String engine) {
    return new ConcurrencyLevelResult(
        rounds.median(engine, ConcurrencyLevelResult::runsPerSecond),
        rounds.median(engine, ConcurrencyLevelResult::p50Ms),
        rounds.median(engine, ConcurrencyLevelResult::p99Ms));
  }

  ObjectNode json() {
    return JsonNodeFactory.instance
        .objectNode()
        .put("runsPerSecond", tenth(runsPerSecond))
        .put("stepsPerSecond", tenth(runsPerSecond * RunsBench.STEPS))
        .put("p50Ms", tenth(p50Ms))
        .put("p99Ms", tenth(p99Ms));
  }

  static double tenth(double value) {
    return Math.round(value * 10) / 10.0;
  }
}
