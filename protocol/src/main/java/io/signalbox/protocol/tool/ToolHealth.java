package io.signalbox.protocol.tool;

import java.util.Optional;

/**
 * The health of a tool on one node.
 *
 * @param circuit {@code closed}, {@code open} or {@code half-open}
 * @param failures the number of consecutive failures
 * @param underWay the number of calls in progress
 */
public record ToolHealth(String circuit, int failures, int underWay) {
  /**
   * Reports the health of a tool on this node. The result is empty if the tool has not been called
   * yet.
   */
  @FunctionalInterface
  public interface Source {
    Optional<ToolHealth> of(String tenant, String tool);
  }
}
