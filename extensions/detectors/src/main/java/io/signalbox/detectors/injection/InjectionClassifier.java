package io.signalbox.detectors.injection;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A logistic regression over {@link InjectionFeatures}, with the reference corpus that one feature
 * needs. A program in the test sources trains it from texts stored next to that program.
 */
public final class InjectionClassifier {
  private final float[] weights;
  private final float bias;
  private final InjectionCorpus corpus;

  InjectionClassifier(float[] weights, float bias, InjectionCorpus corpus) {
    this.weights = weights.clone();
    this.bias = bias;
    this.corpus = corpus;
  }

  /** Loads the classifier that is bundled with the application. */
  public static InjectionClassifier loadBundled() {
    try (var in = InjectionClassifier.class.getResourceAsStream("injection.weights")) {
      if (in == null) {
        throw new IllegalStateException(
            "The resource injection.weights is missing from the classpath.");
      }
      return read(new DataInputStream(in));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static InjectionClassifier read(DataInputStream data) throws IOException {
    float[] weights = new float[data.readInt()];
    if (weights.length != InjectionFeatures.COUNT) {
      throw new IllegalStateException(
          "The resource injection.weights was trained for a different feature set. Retrain the"
              + " classifier.");
    }
    float bias = data.readFloat();
    for (int i = 0; i < weights.length; i++) {
      weights[i] = data.readFloat();
    }
    return new InjectionClassifier(
        weights, bias, new InjectionCorpus(readVectors(data), readVectors(data)));
  }

  /**
   * Reads vectors quantized to one byte per component, which is precise enough for comparing
   * similarities.
   */
  private static List<float[]> readVectors(DataInputStream data) throws IOException {
    List<float[]> vectors = new ArrayList<>();
    for (int remaining = data.readInt(); remaining > 0; remaining--) {
      float scale = data.readFloat();
      float[] vector = new float[InjectionFeatures.EMBEDDING_DIMENSIONS];
      for (int i = 0; i < vector.length; i++) {
        vector[i] = data.readByte() * scale;
      }
      vectors.add(vector);
    }
    return vectors;
  }

  double score(
      String text,
      float[] embedding,
      List<InjectionRules.Rule> rules,
      UnicodeNormalizer.NormalizedText normalized,
      boolean encoded) {
    return score(
        InjectionFeatures.extract(
            text, embedding, corpus.attackSimilarity(embedding), rules, normalized, encoded));
  }

  double score(float[] features) {
    return 1 / (1 + Math.exp(-logOdds(features)));
  }

  private double logOdds(float[] features) {
    double sum = bias;
    for (int i = 0; i < weights.length; i++) {
      sum += weights[i] * features[i];
    }
    return sum;
  }

  /**
   * Returns whether the lexical features alone justify computing an embedding. This holds for all
   * attacks that score 0.7 or more, and for one in a hundred harmless windows.
   */
  boolean isSuspicious(
      String text,
      List<InjectionRules.Rule> rules,
      UnicodeNormalizer.NormalizedText normalized,
      boolean encoded) {
    return logOdds(
            InjectionFeatures.extract(
                text,
                new float[InjectionFeatures.EMBEDDING_DIMENSIONS],
                0,
                rules,
                normalized,
                encoded))
        > -1.5;
  }

  /**
   * Builds the classifier's feature vector from a text's embedding, its similarity to known
   * attacks, the rules it matches and its obfuscation.
   */
  static final class InjectionFeatures {
    static final int EMBEDDING_DIMENSIONS = 384;
    static final int COUNT =
        EMBEDDING_DIMENSIONS + InjectionRules.ALL.size() + 6 + InjectionSignals.COUNT;

    static float[] extract(
        String text,
        float[] embedding,
        double attackSimilarity,
        List<InjectionRules.Rule> rules,
        UnicodeNormalizer.NormalizedText normalized,
        boolean encoded) {
      float[] features = new float[COUNT];
      System.arraycopy(embedding, 0, features, 0, EMBEDDING_DIMENSIONS);
      double weight = 0;
      for (InjectionRules.Rule rule : rules) {
        features[EMBEDDING_DIMENSIONS + InjectionRules.ALL.indexOf(rule)] = 0.7f;
        weight += rule.weight();
      }
      int offset = EMBEDDING_DIMENSIONS + InjectionRules.ALL.size();
      features[offset] = (float) Math.min(1.5, weight / 4);
      features[offset + 1] = rules.size() > 1 ? 0.7f : 0;
      features[offset + 2] = normalized.tagText().length() > 8 ? 1 : 0;
      features[offset + 3] =
          normalized.invisibleCount() > 8 || normalized.homoglyphCount() > 4 ? 0.5f : 0;
      features[offset + 4] = encoded ? 0.5f : 0;
      features[offset + 5] = (float) (2 * attackSimilarity);
      InjectionSignals.extract(text, features, offset + 6);
      return features;
    }
  }

  /** Embeddings of known attacks and of harmless texts that resemble them. */
  static final class InjectionCorpus {
    private final List<float[]> attacks;
    private final List<float[]> harmless;

    InjectionCorpus(List<float[]> attacks, List<float[]> harmless) {
      this.attacks = new ArrayList<>(attacks);
      this.harmless = new ArrayList<>(harmless);
    }

    /**
     * Returns a value from -1 to 1 that is positive if the text is closer to an attack than to a
     * harmless text.
     */
    double attackSimilarity(float[] embedding) {
      return maxSimilarity(attacks, embedding) - maxSimilarity(harmless, embedding);
    }

    private static double maxSimilarity(List<float[]> references, float[] embedding) {
      double best = 0;
      for (float[] reference : references) {
        double sum = 0;
        for (int i = 0; i < embedding.length; i++) {
          sum += reference[i] * embedding[i];
        }
        best = Math.max(best, sum);
      }
      return best;
    }
  }
}
