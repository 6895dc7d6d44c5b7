package io.signalbox.protocol.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.connection.SecretValue;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/**
 * Issues the tokens with which one end user's page chats with one agent or crew. {@link
 * CallerAuthenticator} verifies them like any other credential.
 */
public interface BrowserTokens {
  String PREFIX = "sbb_";
  Pattern FORMAT = Pattern.compile(PREFIX + "[0-9a-f]{64}");

  /**
   * A backend's request for a token.
   *
   * @param key the credential with which the backend asks
   * @param team the paying team that the backend names
   */
  record Request(
      SecretValue key,
      Optional<String> team,
      BrowserGrant.Target target,
      String endUser,
      JsonNode data,
      Duration lifetime) {}

  /** A new token, which is returned only this once. */
  record Issued(SecretValue token, Instant expiresAt) {}

  static boolean isToken(String credential) {
    return credential.startsWith(PREFIX) && FORMAT.matcher(credential).matches();
  }

  /** Issues a token that expires no later than the key. It refuses any other kind of credential. */
  CompletionStage<Issued> issue(Request request);

  /**
   * Returns whether the agent or crew with this name allows the origin in any tenant. It is for
   * requests whose tenant is unknown, such as a preflight request.
   */
  CompletionStage<Boolean> isAllowedInAnyTenant(BrowserGrant.Target target, String origin);
}
