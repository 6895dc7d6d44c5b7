package io.signalbox.protocol.support.net;

import java.io.IOException;

/** Signals that the server certainly did not get a request. The message names cause and remedy. */
public final class RequestNotSentException extends IOException {
  RequestNotSentException(String reason, Throwable cause) {
    super(reason, cause);
  }
}
