package io.signalbox.jq;

import io.signalbox.protocol.support.settings.ByteSize;
import io.signalbox.protocol.support.settings.SettingKey;

/**
 * The resource limits of one evaluation. They are counts, not times, so the same expression, input
 * and limits give the same result on every machine. Exceeding a limit raises an error of the DSL
 * type {@code expression}.
 *
 * @param maxLength the maximum length of the expression in characters
 * @param maxSteps the maximum number of evaluation steps
 * @param maxNodesVisited the maximum number of data nodes visited while measuring sizes
 * @param maxBytesAllocated the maximum total bytes of intermediate data
 * @param maxValueBytes the maximum size in bytes of the input and of each intermediate value
 * @param maxResultBytes the maximum size of the result in bytes
 * @param maxDepth the maximum nesting depth of values
 */
public record ExpressionLimits(
    @SettingKey("length") int maxLength,
    @SettingKey("steps") int maxSteps,
    @SettingKey("visited-nodes") long maxNodesVisited,
    @SettingKey("allocated-bytes") @ByteSize long maxBytesAllocated,
    @SettingKey("value") @ByteSize long maxValueBytes,
    @SettingKey("result") @ByteSize long maxResultBytes,
    @SettingKey("depth") int maxDepth) {
  public static final ExpressionLimits DEFAULTS =
      new ExpressionLimits(16 * 1024, 5_000_000, 100_000_000, 256L << 20, 16L << 20, 8L << 20, 500);

  public ExpressionLimits {
    if (maxLength < 1
        || maxSteps < 1
        || maxNodesVisited < 1
        || maxBytesAllocated < 1
        || maxValueBytes < 1
        || maxResultBytes < 1) {
      throw new IllegalArgumentException(
          "Every limit in signalbox.runtime.expressions must be 1 or more.");
    }
    if (maxDepth < 1 || maxDepth > 500) {
      throw new IllegalArgumentException(
          "The expression limit depth must be from 1 to 500, because values are traversed"
              + " recursively, but is "
              + maxDepth
              + ".");
    }
  }
}
