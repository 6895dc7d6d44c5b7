package io.signalbox.agents.model.identity;

import java.io.IOException;

/** Signals that a cloud identity yielded no credentials. The message holds no secret. */
public final class IdentityException extends IOException {
  private static final int MAX_MESSAGE_LENGTH = 600;

  private final boolean temporary;

  private IdentityException(String message, boolean temporary) {
    super(message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH)));
    this.temporary = temporary;
  }

  /** The identity is missing, misconfigured or refused, so an operator has to act. */
  static IdentityException refused(String message) {
    return new IdentityException(message, false);
  }

  /** The issuer did not answer or is failing, so a later attempt may succeed. */
  static IdentityException unavailable(String message) {
    return new IdentityException(message, true);
  }

  static IdentityException ofStatus(int status, String message) {
    return new IdentityException(message, status == 408 || status == 429 || status >= 500);
  }

  /** Returns whether a later attempt may succeed without a change of the configuration. */
  public boolean isTemporary() {
    return temporary;
  }
}
