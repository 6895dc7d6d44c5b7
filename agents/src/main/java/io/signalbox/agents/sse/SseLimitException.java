package io.signalbox.agents.sse;

/** Signals that a server-sent event is larger than the parser may buffer. */
public final class SseLimitException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  SseLimitException(long maxCharacters) {
    super("A server-sent event exceeds the limit of " + maxCharacters + " characters.");
  }
}
