package io.signalbox.agents.tool.auth;

import io.signalbox.agents.tool.http.HttpCallScope;
import io.signalbox.agents.tool.http.OutboundRequest;
import io.signalbox.agents.tool.http.OutboundResponse;
import io.signalbox.agents.tool.http.RequestAuthorization;
import io.signalbox.agents.tool.support.CallException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** Digest authentication (RFC 7616). The password itself is never sent. */
final class DigestAuthorization implements RequestAuthorization {
  private static final SecureRandom RANDOM = new SecureRandom();

  private final String username;
  private final String password;
  private boolean challengeAnswered;

  DigestAuthorization(String username, String password) {
    this.username = username;
    this.password = password;
  }

  /** Returns the request unchanged, because a digest requires a challenge from the server. */
  @Override
  public OutboundRequest apply(HttpCallScope http, OutboundRequest request) {
    return request;
  }

  @Override
  public Optional<OutboundRequest> retryAfterUnauthorized(
      HttpCallScope http, OutboundRequest rejected, OutboundResponse response)
      throws CallException {
    var challenges = AuthChallenge.parseAll(response.headers().allValues("www-authenticate"));
    var challenge = selectChallenge(challenges);
    if (challenge.isEmpty()) {
      throw CallException.failed(
          "authentication",
          401,
          "The server asks for "
              + String.join(", ", challenges.stream().map(AuthChallenge::scheme).toList())
              + " and not for a supported digest (MD5, SHA-256 or SHA-512-256).");
    }
    boolean stale = challenge.get().parameter("stale").filter("true"::equalsIgnoreCase).isPresent();
    if (challengeAnswered && !stale) {
      return Optional.empty();
    }
    challengeAnswered = true;
    var bytes = new byte[16];
    RANDOM.nextBytes(bytes);
    var value =
        new DigestAuthResponse(challenge.get(), username, password, HexFormat.of().formatHex(bytes))
            .header(rejected);
    return Optional.of(rejected.withHeader("Authorization", value));
  }

  /**
   * Selects the first supported challenge, because the server lists them in order of preference.
   */
  private static Optional<AuthChallenge> selectChallenge(List<AuthChallenge> challenges) {
    return challenges.stream()
        .filter(it -> it.scheme().equalsIgnoreCase("Digest"))
        .filter(it -> DigestAuthResponse.algorithm(it).isPresent())
        .findFirst();
  }

  @Override
  public Optional<String> parameter(HttpCallScope http) {
    return Optional.empty();
  }
}
