package io.signalbox.agents.model.provider.transport;

import java.io.IOException;

/** Signals that a provider's stream is damaged or ended before its response did. */
public final class MalformedStreamException extends IOException {
  public MalformedStreamException() {
    super("The stream is damaged or incomplete.");
  }
}
