package io.signalbox.agents.model.provider.descriptor;

import io.signalbox.agents.model.provider.transport.ProviderHttpClient;
import io.signalbox.agents.tool.support.CallException;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.stream.Stream;

/** Authenticates requests to a provider that does not use a fixed API key. */
public interface ProviderAuthenticator {
  /**
   * Returns the authentication headers for a POST of this JSON body. It may block. The values of
   * headers whose names contain "authorization", "key" or "token" are masked in errors.
   */
  Map<String, String> headers(
      ProviderOperation operation, URI target, byte[] body, ProviderHttpClient transport)
      throws IOException, CallException;

  /** Returns the token endpoints that are exempt from the egress rules. By default none are. */
  default Stream<URI> trustedEndpoints() {
    return Stream.empty();
  }

  /**
   * Reports that the provider rejected these headers, and returns whether new ones can be obtained.
   */
  default boolean invalidate(Map<String, String> rejectedHeaders) {
    return false;
  }
}
