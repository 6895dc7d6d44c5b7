package io.signalbox.runtime.run.entity;

import com.typesafe.config.Config;
import java.util.List;

/**
 * The fractions of the heap that runs may use, each above 0 and at most 1. Each key is described in
 * reference.conf.
 */
public record MemoryShares(double tenant, double node, double turns) {
  public MemoryShares {
    for (double part : List.of(tenant, node, turns)) {
      if (!(part > 0 && part <= 1)) {
        throw new IllegalArgumentException(
            "signalbox.runtime.runs.memory: each value is a part of the heap and must be above 0"
                + " and at most 1, not "
                + part);
      }
    }
  }

  /** Reads {@code signalbox.runtime.runs.memory}. */
  public static MemoryShares from(Config memory) {
    return new MemoryShares(
        memory.getDouble("tenant"), memory.getDouble("node"), memory.getDouble("turns"));
  }

  /** Creates the accounting of the memory that runs hold between event batches. */
  public Holdings holdings() {
    return new Holdings(bytes(tenant), bytes(node));
  }

  /** Creates the limiter of the memory that decisions use. */
  public TurnMemory turnMemory() {
    return new TurnMemory(bytes(turns));
  }

  private static long bytes(double part) {
    return (long) (Runtime.getRuntime().maxMemory() * part);
  }
}
