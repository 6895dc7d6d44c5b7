package io.signalbox.runtime.expression;

import com.typesafe.config.Config;

/**
 * The resource limits of one evaluation. They are counts, not times, so the same expression, input
 * and limits give the same result on every machine. Exceeding a limit raises an error of the DSL
 * type {@code expression}.
 *
 * @param length the maximum length of the expression in characters
 * @param steps the maximum number of evaluation steps
 * @param lookedAt the maximum number of data nodes visited while measuring sizes
 * @param made the maximum total bytes of intermediate data
 * @param value the maximum size in bytes of the input and of each intermediate value
 * @param result the maximum size of the result in bytes
 * @param depth the maximum nesting depth of values
 */
public record ExpressionLimits(
    int length, int steps, long lookedAt, long made, long value, long result, int depth) {
  public static final ExpressionLimits STANDARD =
      new ExpressionLimits(16 * 1024, 5_000_000, 100_000_000, 256L << 20, 16L << 20, 4L << 20, 500);

  public ExpressionLimits {
    if (length < 1 || steps < 1 || lookedAt < 1 || made < 1 || value < 1 || result < 1) {
      throw new IllegalArgumentException(
          "Every limit in signalbox.runtime.expressions must be 1 or more.");
    }
    if (depth < 1 || depth > 500) {
      throw new IllegalArgumentException(
          "The expression limit depth must be from 1 to 500, because values are traversed"
              + " recursively, but is "
              + depth
              + ".");
    }
  }

  /** Reads {@code signalbox.runtime.expressions}. */
  public static ExpressionLimits from(Config config) {
    return new ExpressionLimits(
        config.getInt("length"),
        config.getInt("steps"),
        config.getLong("looked-at"),
        config.getBytes("made"),
        config.getBytes("value"),
        config.getBytes("result"),
        config.getInt("depth"));
  }
}
