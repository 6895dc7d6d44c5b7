package io.signalbox.engine.run.interpreter.decision;

/**
 * The per-run limits of the features that extend the DSL. Each key is described in reference.conf.
 *
 * @param mapItems the maximum number of items in one map
 * @param mapConcurrency the default number of concurrent items
 * @param maxConcurrency the maximum number of concurrent items, whatever the definition says
 * @param compensations the maximum number of registered compensations per run
 * @param labels the maximum number of labels per run
 * @param labelLength the maximum length of a label's key or value
 */
public record DslExtensionLimits(
    int mapItems,
    int mapConcurrency,
    int maxConcurrency,
    int compensations,
    int labels,
    int labelLength) {
  public static final DslExtensionLimits STANDARD =
      new DslExtensionLimits(10_000, 8, 100, 1000, 64, 256);

  public DslExtensionLimits {
    requirePositive("map-items", mapItems);
    requirePositive("map-concurrency", mapConcurrency);
    requirePositive("max-concurrency", maxConcurrency);
    requirePositive("compensations", compensations);
    requirePositive("labels", labels);
    requirePositive("label-length", labelLength);
  }

  private static void requirePositive(String key, int value) {
    if (value < 1) {
      throw new IllegalArgumentException(
          "signalbox.runtime.runs.extensions." + key + " must be at least 1, but is " + value);
    }
  }
}
