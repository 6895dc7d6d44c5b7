package io.signalbox.agents.tool.auth;

import io.signalbox.agents.tool.http.HttpCallScope;
import io.signalbox.agents.tool.http.OutboundRequest;
import io.signalbox.agents.tool.http.OutboundResponse;
import io.signalbox.agents.tool.http.RequestAuthorization;
import io.signalbox.agents.tool.secrets.SecretMasker;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.account.ConnectionKey;
import io.signalbox.protocol.account.ConnectionTarget;
import io.signalbox.protocol.account.UserAuthentication;
import io.signalbox.protocol.account.UserConnectionStore.Stored;
import io.signalbox.protocol.connection.SecretValue;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes requests as one upstream account, and renews its token when necessary. Two credentials
 * are equal if they have the same account, so a credential can be part of a session's key.
 */
public final class UserCredential implements RequestAuthorization {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration ASSERTION_REUSE = Duration.ofMinutes(1);
  private static final int MASKED_TOKENS = 16;

  /** The connection's id is empty for an assertion. */
  record Account(ConnectionKey key, Owner owner, String connectionId, ConnectionTarget target) {}

  private record Current(SecretValue token, Instant renewAt) {}

  private final UserCredentials source;
  private final Account account;
  private final Duration margin;
  private final ReentrantLock renewalLock = new ReentrantLock();
  private volatile Optional<Current> current = Optional.empty();
  private volatile List<String> recentTokens = List.of();

  UserCredential(UserCredentials source, Account account, Duration margin) {
    this.source = source;
    this.account = account;
    this.margin = margin;
  }

  @Override
  public SecretMasker addTo(SecretMasker masker) {
    for (String token : recentTokens) {
      Stream.of(token, encode(token)).forEach(it -> masker.addSensitiveValue(it, "connection"));
      masker.addUnreferencedValue(token.substring(token.indexOf(':') + 1), "connection");
    }
    return masker;
  }

  /** Returns the principal whose account this is. */
  public String principal() {
    return account.key().principal();
  }

  /** Returns the id of the connection. An assertion has none. */
  public Optional<String> connectionId() {
    return Optional.of(account.connectionId()).filter(it -> !it.isEmpty());
  }

  /** Returns a masker for the tokens that have been sent so far. */
  public SecretMasker masker() {
    return addTo(source.emptyMasker());
  }

  /** Obtains a token at the start of a call, from the state that the call has just read. */
  void prepare(HttpCallScope http, Optional<Stored> stored) throws CallException {
    if (stored.isPresent()) {
      current = currentOf(stored.get());
    } else {
      // Signing also checks that the owner has not been offboarded.
      Current signed = sign(http);
      current =
          current.filter(it -> http.now().isBefore(it.renewAt())).or(() -> Optional.of(signed));
    }
    var _ = token(http, "");
  }

  @Override
  public OutboundRequest apply(HttpCallScope http, OutboundRequest request) throws CallException {
    return request.withHeader(headerName(), headerValue(token(http, "")));
  }

  @Override
  public Optional<OutboundRequest> retryAfterUnauthorized(
      HttpCallScope http, OutboundRequest rejected, OutboundResponse response)
      throws CallException {
    if (!account.target().needsConnection()) {
      return Optional.empty();
    }
    if (ConnectionTokens.of(load()).granted().refreshToken().isEmpty()) {
      checkRefusal(rejected, response);
    }
    return Optional.of(
        rejected.withHeader(headerName(), headerValue(token(http, sentIn(rejected)))));
  }

  @Override
  public void checkRefusal(OutboundRequest rejected, OutboundResponse response)
      throws CallException {
    UserAuthentication.Method method = account.target().authentication().method();
    if (method != UserAuthentication.Method.OAUTH && method != UserAuthentication.Method.TOKEN) {
      return;
    }
    Stored stored = load();
    AuthChallenge challenge = AuthChallenge.bearerOf(response);
    // A second request for the same scopes would only repeat the refusal.
    if (method == UserAuthentication.Method.OAUTH
        && challenge.parameter("error").equals(Optional.of("insufficient_scope"))
        && !ConnectionTokens.of(stored).requested().containsAll(challenge.scopes())) {
      source.update(it -> it.addMissingScopes(account.key(), challenge.scopes()));
      throw UserCredentials.consentRequired(
          account.key(), "needs consent to " + String.join(", ", challenge.scopes()));
    }
    if (response.status() == 401
        && currentOf(stored).filter(it -> isSent(it, sentIn(rejected))).isPresent()) {
      source.update(it -> it.recordRejection(stored));
      throw UserCredentials.consentRequired(account.key(), "must be connected again");
    }
  }

  /** Returns a valid token other than the one in the rejected header. */
  private String token(HttpCallScope http, String rejected) throws CallException {
    Predicate<Current> isUsable = it -> http.now().isBefore(it.renewAt()) && !isSent(it, rejected);
    http.lock(renewalLock);
    try {
      Current used = current.filter(isUsable).orElse(null);
      if (used == null) {
        used = account.target().needsConnection() ? renew(http, isUsable) : sign(http);
        current = Optional.of(used);
      }
      var tokens = Stream.concat(Stream.of(used.token().text()), recentTokens.stream()).distinct();
      recentTokens = tokens.limit(MASKED_TOKENS).toList();
      return used.token().text();
    } finally {
      renewalLock.unlock();
    }
  }

  /** Renews the token, or waits for the node that does. */
  private Current renew(HttpCallScope http, Predicate<Current> isUsable) throws CallException {
    boolean hasRenewed = false;
    while (true) {
      Stored stored = load();
      Optional<Current> found = currentOf(stored);
      if (found.isPresent() && (hasRenewed || isUsable.test(found.get()))) {
        return found.get();
      }
      hasRenewed = source.tryRenew(stored, account.target());
      if (!hasRenewed) {
        http.pause(POLL_INTERVAL);
      }
    }
  }

  private Current sign(HttpCallScope http) throws CallException {
    return new Current(
        source.query(
            it -> it.signAssertion(account.key().tenant(), account.owner(), account.target())),
        http.now().plus(ASSERTION_REUSE));
  }

  private Stored load() throws CallException {
    Stored stored = source.load(account.key(), account.target());
    if (!stored.connection().id().equals(account.connectionId())) {
      throw UserCredentials.consentRequired(account.key(), "was replaced during the call");
    }
    return stored;
  }

  private Optional<Current> currentOf(Stored stored) {
    ConnectionTokens tokens = ConnectionTokens.of(stored);
    return tokens
        .access()
        .map(it -> new Current(new SecretValue(it.token()), tokens.renewalTime(margin)));
  }

  private boolean isSent(Current token, String header) {
    return headerValue(token.token().text()).equals(header);
  }

  private String sentIn(OutboundRequest request) {
    return request.headers().entrySet().stream()
        .filter(it -> it.getKey().equalsIgnoreCase(headerName()))
        .flatMap(it -> it.getValue().stream())
        .findFirst()
        .orElse("");
  }

  private String headerName() {
    return account.target().authentication().placement().keyName().orElse("Authorization");
  }

  private String headerValue(String token) {
    return switch (account.target().authentication().placement().scheme()) {
      case "header" -> token;
      case "basic" -> "Basic " + encode(token);
      default -> "Bearer " + token;
    };
  }

  private static String encode(String token) {
    return Base64.getEncoder().encodeToString(token.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof UserCredential it && account.equals(it.account);
  }

  @Override
  public int hashCode() {
    return account.hashCode();
  }
}
