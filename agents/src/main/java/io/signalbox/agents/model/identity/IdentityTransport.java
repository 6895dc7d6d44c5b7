package io.signalbox.agents.model.identity;

import java.io.IOException;

/** Sends every request of the cloud identities, including those of Google's library. */
@FunctionalInterface
public interface IdentityTransport {
  /** Sends the request within a timeout and follows no redirect. */
  Response send(IdentityRequest request) throws IOException;

  /** A complete response. */
  record Response(int status, String body) {
    /** Omits the body, which may hold a token. */
    @Override
    public String toString() {
      return "Response[" + status + "]";
    }
  }
}
