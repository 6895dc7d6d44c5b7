package io.signalbox.runtime.run.entity;

import com.typesafe.config.Config;
import java.util.List;

/**
 * Which parts of the heap runs may take, each above 0 and at most 1; reference.conf says what each
 * key means.
 */
public record MemoryShares(double tenant, double node, double turns) {
  public MemoryShares {
    for (double part : List.of(tenant, node, turns)) {
      if (!(part > 0 && part <= 1)) {
        throw new IllegalArgumentException(
            "signalbox.runtime.runs.memory: each is a part of the heap, above 0 and at most 1, not "
                + part);
      }
    }
  }

  /** From {@code signalbox.runtime.runs.memory}. */
  public static MemoryShares from(Config memory) {
    return new MemoryShares(
        memory.getDouble("tenant"), memory.getDouble("node"), memory.getDouble("turns"));
  }

  /** A new account of what runs hold between their turns. */
  public Holdings holdings() {
    return new Holdings(bytes(tenant), bytes(node));
  }

  /** A new account of what their turns take. */
  public TurnMemory turnMemory() {
    return new TurnMemory(bytes(turns));
  }

  private static long bytes(double part) {
    return (long) (Runtime.getRuntime().maxMemory() * part);
  }
}
