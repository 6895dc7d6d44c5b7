package io.signalbox.agents.model.provider;

import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The text and reasoning that a model has streamed so far for one response. One thread writes it
 * and others read it.
 */
public final class StreamedOutput {
  /**
   * The limit in characters, for text and reasoning separately. The rest becomes available with the
   * complete response.
   */
  private static final int MAX_LENGTH = 30_000;

  private final StringBuilder textSoFar = new StringBuilder();
  private final StringBuilder reasoningSoFar = new StringBuilder();

  private final Consumer<String> listener;
  private UnaryOperator<String> view = UnaryOperator.identity();

  public StreamedOutput() {
    this(_ -> {});
  }

  /**
   * Creates an instance that reports each change to the listener, with the new text, which may be
   * empty. The listener must not block.
   */
  public StreamedOutput(Consumer<String> listener) {
    this.listener = listener;
  }

  /** Changes what readers get. A longer text must extend the result for a shorter one. */
  public synchronized void showThrough(UnaryOperator<String> change) {
    view = change;
  }

  /** Discards the output because another model takes over. */
  public synchronized void clear() {
    textSoFar.setLength(0);
    reasoningSoFar.setLength(0);
    listener.accept("");
  }

  synchronized void add(String textDelta, String reasoningDelta) {
    listener.accept(textDelta);
    if (textSoFar.length() < MAX_LENGTH) {
      textSoFar.append(textDelta);
    }
    if (reasoningSoFar.length() < MAX_LENGTH) {
      reasoningSoFar.append(reasoningDelta);
    }
  }

  public synchronized String text() {
    return truncate(view.apply(textSoFar.toString()));
  }

  public synchronized String reasoning() {
    return truncate(view.apply(reasoningSoFar.toString()));
  }

  private static String truncate(String text) {
    int end = Math.min(text.length(), MAX_LENGTH);
    return text.substring(
        0, end > 0 && Character.isHighSurrogate(text.charAt(end - 1)) ? end - 1 : end);
  }
}
