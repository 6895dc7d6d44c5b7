package io.signalbox.agents.model.identity;

import java.util.Map;
import java.util.Optional;

/**
 * An OAuth 2.0 access token.
 *
 * @param quotaProject the Google Cloud project that is billed for a user's requests
 */
public record AccessGrant(String token, Optional<String> quotaProject) {
  /** Returns the headers that authenticate a request. */
  public Map<String, String> headers() {
    return quotaProject
        .map(it -> Map.of("Authorization", "Bearer " + token, "x-goog-user-project", it))
        .orElse(Map.of("Authorization", "Bearer " + token));
  }

  @Override
  public String toString() {
    return "AccessGrant[***]";
  }
}
