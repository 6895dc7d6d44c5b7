package io.signalbox.agents.model.provider.transport;

import java.io.IOException;

/** Signals that a provider did not get the whole request, so that it cannot bill it. */
public final class RequestNotSentException extends IOException {
  RequestNotSentException(String reason, IOException cause) {
    super(reason, cause);
  }
}
