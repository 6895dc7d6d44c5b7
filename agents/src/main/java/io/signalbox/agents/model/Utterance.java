package io.signalbox.agents.model;

import java.util.function.Consumer;

/**
 * The text and reasoning that a model has streamed so far for one response. One thread writes it
 * and others read it.
 */
public final class Utterance {
  /**
   * The limit in characters, for text and reasoning separately. The rest becomes available with the
   * complete response.
   */
  private static final int MOST = 30_000;

  private final StringBuilder words = new StringBuilder();
  private final StringBuilder thoughts = new StringBuilder();

  private final Consumer<String> listener;
  private long length;

  public Utterance() {
    this(_ -> {});
  }

  /**
   * Creates an instance that passes all text to the listener as it arrives. The listener must not
   * block.
   */
  public Utterance(Consumer<String> listener) {
    this.listener = listener;
  }

  /** Returns the total number of text and reasoning characters received. */
  synchronized long length() {
    return length;
  }

  /** Discards the output because another model takes over. */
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
