package io.signalbox.text.search;

/** The two factors of the BM25 ranking function. */
public final class Bm25 {
  private static final float K1 = 1.2f;
  private static final float B = 0.4f;

  private Bm25() {}

  public static float inverseDocumentFrequency(int matching, int total) {
    return (float) Math.log1p((Math.max(0, total - matching) + 0.5) / (matching + 0.5));
  }

  public static float termFrequencyWeight(float times, float relativeLength) {
    return times / (times + K1 * (1 - B + B * relativeLength));
  }
}
