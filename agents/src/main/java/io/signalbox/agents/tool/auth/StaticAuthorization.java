package io.signalbox.agents.tool.auth;

import io.signalbox.agents.tool.http.HttpCallScope;
import io.signalbox.agents.tool.http.OutboundRequest;
import io.signalbox.agents.tool.http.OutboundResponse;
import io.signalbox.agents.tool.http.RequestAuthorization;
import java.util.Optional;

/**
 * Sends the same header with every request, for Basic (RFC 7617) and Bearer (RFC 6750)
 * authentication.
 */
record StaticAuthorization(String scheme, String value) implements RequestAuthorization {
  @Override
  public OutboundRequest apply(HttpCallScope http, OutboundRequest request) {
    return request.withHeader("Authorization", scheme + " " + value);
  }

  @Override
  public Optional<OutboundRequest> retryAfterUnauthorized(
      HttpCallScope http, OutboundRequest rejected, OutboundResponse response) {
    return Optional.empty();
  }

  @Override
  public Optional<String> parameter(HttpCallScope http) {
    return Optional.of(value);
  }

  @Override
  public String toString() {
    return scheme + " ***";
  }
}
