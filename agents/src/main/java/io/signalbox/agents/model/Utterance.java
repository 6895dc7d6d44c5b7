package io.signalbox.agents.model;

import java.util.function.Consumer;

/**
 * What a model has said and thought so far of one answer; written by one thread, read by others.
 */
public final class Utterance {
  /** Characters of each; further words are told when the answer is whole. */
  private static final int MOST = 30_000;

  private final StringBuilder words = new StringBuilder();
  private final StringBuilder thoughts = new StringBuilder();

  private final Consumer<String> listener;
  private long length;

  public Utterance() {
    this(_ -> {});
  }

  /** One that tells all words as they come, on a thread that must not wait. */
  public Utterance(Consumer<String> listener) {
    this.listener = listener;
  }

  /** Characters said and thought, all of them. */
  synchronized long length() {
    return length;
  }

  /** Another model begins. */
  public synchronized void clear() {
    words.setLength(0);
    thoughts.setLength(0);
    length = 0;
  }

  synchronized void add(String said, String thought) {
    length += said.length() + thought.length();
    if (!said.isEmpty()) {
      listener.accept(said);
    }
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
