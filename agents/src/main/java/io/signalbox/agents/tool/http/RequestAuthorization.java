package io.signalbox.agents.tool.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.tool.secrets.SecretMasker;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.run.Perform;
import java.util.Optional;

/** Adds credentials to an outbound request. */
public interface RequestAuthorization {
  /** Returns the request for the first attempt. */
  OutboundRequest apply(HttpCallScope http, OutboundRequest request) throws CallException;

  /** Returns the request to send after a 401 response, or empty if a retry would not help. */
  default Optional<OutboundRequest> retryAfterUnauthorized(
      HttpCallScope http, OutboundRequest rejected, OutboundResponse response)
      throws CallException {
    return Optional.empty();
  }

  /** Returns the part of the header that follows the scheme, if it is known before sending. */
  default Optional<String> parameter(HttpCallScope http) throws CallException {
    return Optional.empty();
  }

  /** Gives {@code $authorization.parameter} its value, if the arguments of a call refer to it. */
  default void expose(HttpCallScope http, JsonNode arguments, SecretMasker masker)
      throws CallException {
    if (masker.referencesAuthorization(arguments)) {
      String unavailable =
          "$authorization.parameter is not known before the call is made, so it"
              + " cannot be used with this scheme.";
      masker.setAuthorization(
          parameter(http).orElseThrow(() -> CallException.invalid(unavailable)));
    }
  }

  /** Examines a final 401 or 403 response, and fails if a new consent would help. */
  default void checkRefusal(OutboundRequest rejected, OutboundResponse response)
      throws CallException {}

  /** Adds the credentials that have been sent so far to the masker, and returns it. */
  default SecretMasker addTo(SecretMasker masker) {
    return masker;
  }

  /** Provides the authorization of a tool call. */
  @FunctionalInterface
  interface Source {
    RequestAuthorization authorize(Perform call) throws CallException;
  }

  /** Adds no credentials. */
  RequestAuthorization NONE = (_, request) -> request;
}
