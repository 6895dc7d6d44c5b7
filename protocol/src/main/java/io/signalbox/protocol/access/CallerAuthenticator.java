package io.signalbox.protocol.access;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Identifies callers, and gives each the current permissions of its roles. */
public interface CallerAuthenticator {
  /** Authenticates the API key, token or console session of a new request. */
  CompletionStage<AuthenticationResult> authenticate(String bearer);

  /** Authenticates an open request again, which does not keep a console session alive. */
  CompletionStage<AuthenticationResult> recheck(String bearer);

  /**
   * Returns the last known holder of a key or token, without the database.
   *
   * @param outage how long the database has been away
   */
  default Optional<Principal> recall(String bearer, Duration outage) {
    return Optional.empty();
  }

  /** Returns the caller as it acts on behalf of another principal of its tenant. */
  CompletionStage<Principal> actFor(Principal caller, String represented);
}
