package io.signalbox.agents.model.provider.transport;

import java.io.IOException;

/** Signals that a response, or one event of it, exceeds the size limit. */
public final class ResponseTooLargeException extends IOException {
  public ResponseTooLargeException(long maxBytes) {
    super("The response is larger than " + maxBytes + " bytes.");
  }
}
