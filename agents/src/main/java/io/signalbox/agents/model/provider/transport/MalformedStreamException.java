package io.signalbox.agents.model.provider.transport;

import java.io.IOException;

/** Signals that an event of a provider's stream is damaged or cut off. */
public final class MalformedStreamException extends IOException {
  MalformedStreamException() {
    super("An event of the stream cannot be parsed.");
  }
}
