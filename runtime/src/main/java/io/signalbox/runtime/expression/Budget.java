package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the steps, visited nodes and allocated bytes of one evaluation against its limits. The
 * limits are counts, not times, so the same expression and input give the same result on every
 * machine.
 */
final class Budget {
  private static final int CACHED = 1 << 10;
  // Smaller values are measured again instead of being cached.
  private static final int KEPT = 256;

  private static final long PATIENCE = 50_000_000;

  private final ExpressionLimits limits;
  private final Room room;
  private final Order order = new Order(this);
  private int steps;
  private int nesting;
  private long lookedAt;
  private long made;
  private long patientUntil;
  private boolean strange;
  // Caches the sizes of shared nodes. Without it, measuring [.,.]|[.,.]|... would take exponential
  // time.
  private @Nullable Measured[] measured = {};
  private int height;

  private record Measured(JsonNode node, long size, int height) {}

  Budget(ExpressionLimits limits, Room room) {
    this.limits = limits;
    this.room = room;
  }

  ExpressionLimits limits() {
    return limits;
  }

  Room room() {
    return room;
  }

  Order order() {
    return order;
  }

  /** Thrown when a limit stops the evaluation. jq code cannot catch it. */
  static final class Exceeded extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Exceeded(String what) {
      super(what, null, false, false);
    }
  }

  void step() {
    if (++steps > limits.steps()) {
      throw new Exceeded("takes more than " + limits.steps() + " steps");
    }
  }

  /**
   * Enters a call whose filters have the given nesting height. Each call must be matched by {@link
   * #leave}.
   */
  void enter(int deep) {
    step();
    nesting += deep + 1;
    if (nesting > room.nesting()) {
      throw room.tooSmall("calls itself too deeply, or is nested too deeply");
    }
  }

  void leave(int deep) {
    nesting -= deep + 1;
  }

  /** Charges work that grows with the data, such as sorting or searching. */
  void look(long nodes) {
    lookedAt += nodes;
    if (lookedAt > limits.lookedAt()) {
      throw new Exceeded("handles too much data");
    }
  }

  /**
   * Returns the nanoseconds that regular expressions may still use on the calling thread. After
   * that, the evaluation restarts on a dedicated thread that counts their steps, with the same
   * result.
   */
  long patience() {
    long now = System.nanoTime();
    patientUntil = patientUntil == 0 ? now + PATIENCE : patientUntil;
    if (now - patientUntil >= 0) {
      throw new Room.TooSmall();
    }
    return patientUntil - now;
  }

  /**
   * Records that a number outside JSON's range was produced, so that the result is scanned for it.
   */
  void strange() {
    strange = true;
  }

  boolean isStrange() {
    return strange;
  }

  /** Charges for a newly created value. */
  void made(JsonNode value) {
    if (value.isTextual()) {
      grow(value.textValue().length());
      requireText(value.textValue().length());
    } else if (value.isContainerNode()) {
      grow(8L * value.size());
      if (size(value, 0) > limits.value()) {
        throw tooLarge();
      }
    }
  }

  /** Checks the limit before a string of this length is created. */
  void requireText(double length) {
    if (length > limits.value()) {
      throw new Exceeded("makes a text of more than " + size(limits.value()));
    }
  }

  /** Checks the limit before an array of this length is created. */
  void requireList(long elements) {
    if (elements * 8 > limits.value()) {
      throw tooLarge();
    }
  }

  private Exceeded tooLarge() {
    return new Exceeded("makes a value of more than " + size(limits.value()));
  }

  void requireSmall(JsonNode value, long limit, String what) {
    if (size(value, 0) > limit) {
      throw new Exceeded(what + " is larger than " + size(limit));
    }
  }

  /** Checks the size and depth of the result, which is later stored and traversed recursively. */
  void requireResult(JsonNode value) {
    requireSmall(value, limits.result(), "the result");
    if (height > limits.depth()) {
      throw new Exceeded("makes a value nested deeper than " + limits.depth());
    }
  }

  /** Formats a number of bytes for display. */
  static String size(long bytes) {
    return bytes % (1 << 20) == 0 ? (bytes >> 20) + " MiB" : bytes + " bytes";
  }

  private void grow(long bytes) {
    made += bytes;
    if (made > limits.made()) {
      throw new Exceeded("makes more than " + size(limits.made()) + " of intermediate data");
    }
  }

  /** Estimates the size of a value in bytes and stores its nesting depth in {@code height}. */
  @SuppressWarnings("ReferenceEquality") // The cache is keyed by node identity.
  private long size(JsonNode node, int depth) {
    look(1);
    height = 0;
    if (node.isTextual()) {
      return 2L + node.textValue().length();
    }
    if (!node.isContainerNode() || node.isEmpty()) {
      return 8;
    }
    Measured known = measured.length == 0 ? null : measured[slot(node)];
    if (known != null && known.node == node) {
      height = known.height;
      return known.size;
    }
    requireShallow(depth);
    long sum = 2;
    int tallest = 0;
    for (JsonNode child : node) {
      sum += size(child, depth + 1);
      tallest = Math.max(tallest, height);
    }
    if (node.isObject()) {
      sum += 8L * node.size();
    }
    height = tallest + 1;
    requireShallow(height);
    if (sum > KEPT) {
      measured = measured.length == 0 ? new Measured[CACHED] : measured;
      measured[slot(node)] = new Measured(node, sum, height);
    }
    return sum;
  }

  private static int slot(JsonNode node) {
    return (System.identityHashCode(node) >>> 3) & (CACHED - 1);
  }

  private void requireShallow(int depth) {
    if (depth > room.depth()) {
      throw room.tooSmall("makes a value nested deeper than " + room.depth());
    }
  }
}
