package io.signalbox.agents.model.provider.transport;

import java.io.IOException;

/** Signals that a provider got the whole request and did not answer in time. */
public final class ProviderTimeoutException extends IOException {
  ProviderTimeoutException() {
    super("The server did not answer in time.");
  }
}
