package io.signalbox.agents.tool.auth;

import io.signalbox.agents.tool.http.HttpCallScope;
import io.signalbox.agents.tool.secrets.SecretMasker;
import io.signalbox.agents.tool.secrets.SecretStore;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.IssuerDialect;
import io.signalbox.protocol.access.IssuerError;
import io.signalbox.protocol.account.ConnectionTarget;
import io.signalbox.protocol.account.IssuerSettings;
import io.signalbox.protocol.account.UserAuthentication;
import io.signalbox.protocol.account.UserConnectionStore;
import io.signalbox.protocol.account.UserConnectionStore.Stored;
import io.signalbox.protocol.connection.SecretValue;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.text.oauth.TokenForm;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Refreshes and exchanges the tokens of one connection, while this node holds its lease. It has its
 * own deadline, because a call that gave up early would lose a rotated refresh token.
 */
record ConnectionRenewer(
    UserConnectionStore store, SecretStore secrets, HttpCallScope http, ConnectionTarget target) {
  static final Duration TIMEOUT = Duration.ofSeconds(15);
  static final Duration LEASE = TIMEOUT.multipliedBy(2);

  private static final Duration WRITE_INTERVAL = Duration.ofMillis(250);
  private static final String TOKEN_TYPE = "urn:ietf:params:oauth:token-type:";

  /** Stores new tokens, or marks the connection as expired if only a new consent can help. */
  void renew(Stored stored) throws CallException {
    ConnectionTokens tokens = ConnectionTokens.of(stored);
    boolean exchanges = target.authentication().provider().isPresent();
    Optional<String> refresh = tokens.granted().refreshToken();
    Instant leaseEnd = http.now().plus(LEASE);
    boolean isRefreshed = false;
    Optional<String> error = Optional.empty();
    try {
      if (refresh.isPresent()) {
        String tenant = stored.connection().key().tenant();
        OAuthToken fresh = refresh(tenant, tokens, refresh.get()).succeeding(tokens.granted());
        tokens = tokens.with(fresh, Optional.of(fresh).filter(_ -> !exchanges), http.now());
        isRefreshed = true;
      } else if (!exchanges || tokens.granted().expires().filter(http.now()::isAfter).isPresent()) {
        store.expire(stored);
        return;
      }
      if (exchanges) {
        OAuthToken access = exchange(stored.connection().key().tenant(), tokens.granted());
        tokens = tokens.with(tokens.granted(), Optional.of(access), http.now());
      }
    } catch (CallException e) {
      error = describeRefusal(e);
      if (!(e.outcome() instanceof Outcome.Failed it
          && it.errorCode() == ErrorCode.CONNECTION_REQUIRED)) {
        throw e;
      }
      if (isRefreshed) {
        // The grant is alive, so a new consent would meet the same refusal of the exchange.
        throw CallException.unauthenticated(it.detail());
      }
      if (refresh.isEmpty()) {
        // Either the token or the definition is at fault, so other calls still try.
        store.recordRejection(stored);
        throw e;
      }
      store.expire(stored);
    } finally {
      // A rotated refresh token is kept even if the exchange after it has failed.
      finish(stored, tokens, error, leaseEnd);
    }
  }

  /** An outage of the issuer passes by itself, so it says nothing about the connection. */
  private static Optional<String> describeRefusal(CallException e) {
    return e.outcome() instanceof Outcome.Failed it
            && !Set.of("communication", "timeout").contains(it.kind())
        ? Optional.of(IssuerError.describe("", it.detail()))
        : Optional.empty();
  }

  private OAuthToken refresh(String tenant, ConnectionTokens tokens, String refreshToken)
      throws CallException {
    UpstreamOAuthClient client = tokens.client().orElseThrow();
    var form = TokenForm.refresh(refreshToken).withScopes(tokens.requested()).implying("scope");
    Runnable forgetClient = () -> new UpstreamClientRegistry(store, tenant, target).forget(client);
    return client.requestToken(http, SecretMasker.empty(secrets), form, forgetClient);
  }

  /** If the new tokens were lost, the next renewal would send a used refresh token again. */
  private void finish(
      Stored stored, ConnectionTokens tokens, Optional<String> error, Instant leaseEnd) {
    while (true) {
      try {
        store.finishRenewal(stored, SecretValue.ofJson(tokens), error);
        return;
      } catch (RefusalException e) {
        if (!(e.refusal() instanceof Refusal.TooBusy) || http.now().isAfter(leaseEnd)) {
          throw e;
        }
        Blocking.pause(WRITE_INTERVAL);
      }
    }
  }

  /** Exchanges the provider's token for the target's (RFC 8693), through an ID-JAG if required. */
  OAuthToken exchange(String tenant, OAuthToken subject) throws CallException {
    UserAuthentication settings = target.authentication();
    IssuerDiscovery discovery = new IssuerDiscovery(http);
    UpstreamClientRegistry clients = new UpstreamClientRegistry(store, tenant, target);
    IssuerSettings providerSettings = settings.provider().orElseThrow();
    UpstreamOAuthClient provider =
        clients.configured(providerSettings, discovery.find(providerSettings));
    if (settings.method() == UserAuthentication.Method.EXCHANGE) {
      if (provider.issuer().dialect() == IssuerDialect.ENTRA) {
        return request(provider, onBehalfOf(provider.issuer(), subject));
      }
      String parameter = settings.audience().isPresent() ? "audience" : "resource";
      return request(
          provider,
          TokenForm.exchange(subject.token(), TOKEN_TYPE + "access_token")
              .with(parameter, settings.audience().orElse(target.url()))
              .withScopes(settings.server().scopes()));
    }
    IssuerMetadata issuer = discovery.find(target);
    UpstreamOAuthClient client = clients.configured(settings.server(), issuer);
    var exchange =
        TokenForm.exchange(subject.idToken().orElse(subject.token()), TOKEN_TYPE + "id_token")
            .with("requested_token_type", TOKEN_TYPE + "id-jag")
            .with("audience", issuer.issuer())
            .with("resource", issuer.resource().orElse(target.url()))
            .withScopes(issuer.scopes());
    OAuthToken grant = request(provider, exchange);
    return request(client, TokenForm.assertion(grant.token()));
  }

  /** Entra ID refuses RFC 8693. Its version 2 takes the target from the scopes. */
  private TokenForm onBehalfOf(IssuerMetadata issuer, OAuthToken subject) {
    String audience = target.authentication().audience().orElse(target.url());
    List<String> scopes = target.authentication().server().scopes();
    var form = TokenForm.assertion(subject.token()).with("requested_token_use", "on_behalf_of");
    return issuer.issuer().startsWith("https://sts.")
        ? form.with("resource", audience)
        : form.withScopes(scopes.isEmpty() ? List.of(audience + "/.default") : scopes);
  }

  private OAuthToken request(UpstreamOAuthClient client, TokenForm grant) throws CallException {
    return client.requestToken(http, SecretMasker.empty(secrets), grant);
  }
}
