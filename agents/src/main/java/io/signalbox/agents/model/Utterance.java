package io.signalbox.agents.model;

/**
 * What a model has said and thought so far of one answer; written by one thread, read by others.
 */
public final class Utterance {
  /** Characters of each; further words are told when the answer is whole. */
  private static final int MOST = 30_000;

  private final StringBuilder words = new StringBuilder();
  private final StringBuilder thoughts = new StringBuilder();

  synchronized void add(String said, String thought) {
    if (words.length() < MOST) {
      words.append(said);
    }
    if (thoughts.length() < MOST) {
      thoughts.append(thought);
    }
  }

  public synchronized String words() {
    return beginning(words);
  }

  public synchronized String thoughts() {
    return beginning(thoughts);
  }

  private static String beginning(StringBuilder text) {
    int end = Math.min(text.length(), MOST);
    return text.substring(
        0, end > 0 && Character.isHighSurrogate(text.charAt(end - 1)) ? end - 1 : end);
  }
}
