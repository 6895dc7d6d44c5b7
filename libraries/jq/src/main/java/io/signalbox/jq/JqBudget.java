package io.signalbox.jq;

import com.fasterxml.jackson.databind.JsonNode;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the steps, visited nodes and allocated bytes of one evaluation against its limits. The
 * limits are counts, not times, so the same expression and input give the same result on every
 * machine.
 */
final class JqBudget {
  private static final int CACHE_SLOTS = 1 << 10;
  // Smaller values are measured again instead of being cached.
  private static final int MIN_CACHED_SIZE = 256;

  private static final long INLINE_REGEX_NANOS = 50_000_000;

  private final ExpressionLimits limits;
  private final JqStackLimits stackLimits;
  private final JqOrdering ordering = new JqOrdering(this);
  private int steps;
  private int nesting;
  private long nodesVisited;
  private long bytesAllocated;
  private long regexDeadline;
  private boolean nonFinite;
  // Caches the sizes of shared nodes. Without it, measuring [.,.]|[.,.]|... would take exponential
  // time.
  private @Nullable Measured[] sizeCache = {};
  private int height;

  private record Measured(JsonNode node, long size, int height) {}

  JqBudget(ExpressionLimits limits, JqStackLimits stackLimits) {
    this.limits = limits;
    this.stackLimits = stackLimits;
  }

  ExpressionLimits limits() {
    return limits;
  }

  JqStackLimits stackLimits() {
    return stackLimits;
  }

  JqOrdering ordering() {
    return ordering;
  }

  /** Thrown when a limit stops the evaluation. jq code cannot catch it. */
  static final class LimitExceededException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    LimitExceededException(String description) {
      super(description, null, false, false);
    }
  }

  void step() {
    if (++steps > limits.maxSteps()) {
      throw new LimitExceededException("it takes more than " + limits.maxSteps() + " steps");
    }
  }

  /**
   * Enters a call whose filters have the given nesting height. Each call must be matched by {@link
   * #leave}.
   */
  void enter(int filterHeight) {
    step();
    nesting += filterHeight + 1;
    if (nesting > stackLimits.maxNesting()) {
      throw stackLimits.exceeded("calls itself too deeply, or is nested too deeply");
    }
  }

  void leave(int filterHeight) {
    nesting -= filterHeight + 1;
  }

  /** Charges work that grows with the data, such as sorting or searching. */
  void chargeWork(long nodes) {
    nodesVisited += nodes;
    if (nodesVisited > limits.maxNodesVisited()) {
      throw new LimitExceededException("handles too much data");
    }
  }

  /**
   * Returns the nanoseconds that regular expressions may still use on the calling thread. After
   * that, the evaluation restarts on a dedicated thread that counts their steps, with the same
   * result.
   */
  long remainingRegexNanos() {
    long now = System.nanoTime();
    regexDeadline = regexDeadline == 0 ? now + INLINE_REGEX_NANOS : regexDeadline;
    if (now - regexDeadline >= 0) {
      throw new JqStackLimits.RestartRequiredException();
    }
    return regexDeadline - now;
  }

  /**
   * Records that a number outside JSON's range was produced, so that the result is scanned for it.
   */
  void markNonFinite() {
    nonFinite = true;
  }

  boolean hasNonFinite() {
    return nonFinite;
  }

  /** Charges for a newly created value. */
  void chargeValue(JsonNode value) {
    if (value.isTextual()) {
      chargeBytes(value.textValue().length());
      checkStringLength(value.textValue().length());
    } else if (value.isContainerNode()) {
      chargeBytes(8L * value.size());
      if (size(value, 0) > limits.maxValueBytes()) {
        throw tooLarge();
      }
    }
  }

  /** Checks the limit before a string of this length is created. */
  void checkStringLength(double length) {
    if (length > limits.maxValueBytes()) {
      throw new LimitExceededException(
          "it makes a text of more than " + size(limits.maxValueBytes()));
    }
  }

  /** Checks the limit before an array of this length is created. */
  void checkArrayLength(long elements) {
    if (elements * 8 > limits.maxValueBytes()) {
      throw tooLarge();
    }
  }

  private LimitExceededException tooLarge() {
    return new LimitExceededException(
        "it makes a value of more than " + size(limits.maxValueBytes()));
  }

  void checkSize(JsonNode value, long limit, String description) {
    if (size(value, 0) > limit) {
      throw new LimitExceededException(description + " is larger than " + size(limit));
    }
  }

  /** Checks the size and depth of the result, which is later stored and traversed recursively. */
  void checkResult(JsonNode value) {
    checkSize(value, limits.maxResultBytes(), "the result");
    if (height > limits.maxDepth()) {
      throw new LimitExceededException("it makes a value nested deeper than " + limits.maxDepth());
    }
  }

  /** Formats a number of bytes for display. */
  static String size(long bytes) {
    return bytes % (1 << 20) == 0 ? (bytes >> 20) + " MiB" : bytes + " bytes";
  }

  private void chargeBytes(long bytes) {
    bytesAllocated += bytes;
    if (bytesAllocated > limits.maxBytesAllocated()) {
      throw new LimitExceededException(
          "it makes more than " + size(limits.maxBytesAllocated()) + " of intermediate data");
    }
  }

  /** Estimates the size of a value in bytes and stores its nesting depth in {@code height}. */
  @SuppressWarnings("ReferenceEquality") // The cache is keyed by node identity.
  private long size(JsonNode node, int depth) {
    chargeWork(1);
    height = 0;
    if (node.isTextual()) {
      return 2L + node.textValue().length();
    }
    if (!node.isContainerNode() || node.isEmpty()) {
      return 8;
    }
    Measured cached = sizeCache.length == 0 ? null : sizeCache[cacheSlot(node)];
    if (cached != null && cached.node == node) {
      height = cached.height;
      return cached.size;
    }
    checkDepth(depth);
    long sum = 2;
    int maxHeight = 0;
    for (JsonNode child : node) {
      sum += size(child, depth + 1);
      maxHeight = Math.max(maxHeight, height);
    }
    if (node.isObject()) {
      sum += 8L * node.size();
    }
    height = maxHeight + 1;
    checkDepth(height);
    if (sum > MIN_CACHED_SIZE) {
      sizeCache = sizeCache.length == 0 ? new Measured[CACHE_SLOTS] : sizeCache;
      sizeCache[cacheSlot(node)] = new Measured(node, sum, height);
    }
    return sum;
  }

  private static int cacheSlot(JsonNode node) {
    return (System.identityHashCode(node) >>> 3) & (CACHE_SLOTS - 1);
  }

  private void checkDepth(int depth) {
    if (depth > stackLimits.maxDepth()) {
      throw stackLimits.exceeded("it makes a value nested deeper than " + stackLimits.maxDepth());
    }
  }
}
