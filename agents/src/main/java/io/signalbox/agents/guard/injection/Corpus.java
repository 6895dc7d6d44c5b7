package io.signalbox.agents.guard.injection;

import java.util.ArrayList;
import java.util.List;

/** Embeddings of known attacks and of harmless texts that resemble them. */
final class Corpus {
  private final List<float[]> attacks;
  private final List<float[]> harmless;

  Corpus(List<float[]> attacks, List<float[]> harmless) {
    this.attacks = new ArrayList<>(attacks);
    this.harmless = new ArrayList<>(harmless);
  }

  /**
   * Returns a value from -1 to 1 that is positive if the text is closer to an attack than to a
   * harmless text.
   */
  double nearness(float[] meaning) {
    return nearest(attacks, meaning) - nearest(harmless, meaning);
  }

  private static double nearest(List<float[]> known, float[] meaning) {
    double best = 0;
    for (float[] one : known) {
      double sum = 0;
      for (int i = 0; i < meaning.length; i++) {
        sum += one[i] * meaning[i];
      }
      best = Math.max(best, sum);
    }
    return best;
  }
}
