package io.signalbox.knowledge.memory;

/** Counts one term in numbered texts, in time that grows with its occurrences and not the texts. */
final class TermFrequencies {
  private final float[] frequencies;
  private final int[] found;
  private int size;

  /** Receives the number of a text and the term's frequency in it. */
  interface Visitor {
    void accept(int text, float frequency);
  }

  TermFrequencies(int texts) {
    this.frequencies = new float[texts];
    this.found = new int[texts];
  }

  void add(int text, float occurrences) {
    if (frequencies[text] == 0) {
      found[size++] = text;
    }
    frequencies[text] += occurrences;
  }

  /** Returns the number of texts that have the term. */
  int size() {
    return size;
  }

  /** Reports the frequencies and resets them for the next term. */
  void drain(Visitor visitor) {
    for (int i = 0; i < size; i++) {
      visitor.accept(found[i], frequencies[found[i]]);
      frequencies[found[i]] = 0;
    }
    size = 0;
  }
}
