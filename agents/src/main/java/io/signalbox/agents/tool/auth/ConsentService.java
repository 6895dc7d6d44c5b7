package io.signalbox.agents.tool.auth;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallenge;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import io.signalbox.agents.tool.http.ClientCertificate;
import io.signalbox.agents.tool.http.HttpCallScope;
import io.signalbox.agents.tool.http.HttpRequestEncoder;
import io.signalbox.agents.tool.http.OutboundHttpTransport;
import io.signalbox.agents.tool.secrets.SecretMasker;
import io.signalbox.agents.tool.secrets.SecretStore;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.agents.tool.support.ErrorExcerpt;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.access.IssuerDialect;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.account.ConnectionKey;
import io.signalbox.protocol.account.ConnectionService;
import io.signalbox.protocol.account.ConnectionTarget;
import io.signalbox.protocol.account.IssuerSettings;
import io.signalbox.protocol.account.UserConnection;
import io.signalbox.protocol.account.UserConnectionStore;
import io.signalbox.protocol.connection.SecretValue;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.text.oauth.TokenForm;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes connections from personal tokens and from OAuth consents (authorization code with PKCE). An
 * unfinished consent is stored under its principal, so no other principal can complete it.
 */
public record ConsentService(
    UserConnectionStore store, SecretStore secrets, Supplier<OutboundHttpTransport> transports)
    implements ConnectionService {
  private static final Logger LOG = LoggerFactory.getLogger(ConsentService.class);
  private static final Duration CONSENT_TIME = Duration.ofMinutes(15);
  private static final String PENDING = "consent|";

  /** A consent for which the browser is at the issuer. */
  record Pending(
      String stateHash,
      SecretValue verifier,
      String redirectUri,
      UpstreamOAuthClient client,
      ConnectionTarget target,
      List<String> scopes,
      Instant expires) {
    Pending {
      scopes = List.copyOf(scopes);
    }
  }

  @Override
  public UserConnection connect(Principal caller, ConnectionTarget target, SecretValue token) {
    return execute(
        caller,
        target,
        http -> save(http, caller, target, OAuthToken.of(token.text()), Optional.empty()));
  }

  @Override
  public URI beginConsent(Principal caller, ConnectionTarget target, String publicUrl) {
    return execute(
        caller,
        target,
        http -> {
          UpstreamOAuthClient client = chooseClient(http, caller, target, publicUrl);
          String state = new State().getValue();
          var verifier = new CodeVerifier();
          var secret = new SecretValue(verifier.getValue());
          String redirect = publicUrl + RETURN_PATH + target.name();
          var scopes = chooseScopes(caller, target, client);
          Instant expiry = http.now().plus(CONSENT_TIME);
          var pending =
              new Pending(Sha256.hex(state), secret, redirect, client, target, scopes, expiry);
          var challenge = CodeChallenge.compute(CodeChallengeMethod.S256, verifier);
          ObjectNode query =
              Json.object()
                  .put("response_type", "code")
                  .put("client_id", client.id(masker(caller.tenant())))
                  .put("redirect_uri", pending.redirectUri())
                  .put("state", state)
                  .put("code_challenge", challenge.getValue())
                  .put("code_challenge_method", "S256");
          client.issuer().resource().ifPresent(it -> query.put("resource", it));
          if (!pending.scopes().isEmpty()) {
            query.put("scope", String.join(" ", pending.scopes()));
          }
          String endpoint = client.issuer().endpoint("authorization");
          // A parameter in a configured address takes precedence.
          client.issuer().dialect().offlineParameters(pending.scopes()).entrySet().stream()
              .filter(it -> !endpoint.matches(".*[?&]" + it.getKey() + "=.*"))
              .forEach(it -> query.put(it.getKey(), it.getValue()));
          updatePending(caller, target.name(), _ -> Optional.of(SecretValue.ofJson(pending)));
          return HttpRequestEncoder.uri(endpoint, query);
        });
  }

  private UpstreamOAuthClient chooseClient(
      HttpCallScope http, Principal caller, ConnectionTarget target, String publicUrl)
      throws CallException {
    Optional<IssuerSettings> provider = target.authentication().provider();
    IssuerSettings settings = provider.orElse(target.authentication().server());
    IssuerDiscovery discovery = new IssuerDiscovery(http);
    IssuerMetadata issuer =
        provider.isPresent() ? discovery.find(settings) : discovery.find(target);
    boolean isPkceAssumed =
        (settings.issuer().isPresent() || issuer.dialect() == IssuerDialect.ENTRA)
            && !issuer.document().has("code_challenge_methods_supported");
    if (!isPkceAssumed && !issuer.supports("code_challenge_methods", "S256")) {
      throw OAuthTokenRequest.invalid(
          "The issuer %s does not state that it supports PKCE with S256. If it does and lists no methods, name it in authentication.user.issuer."
              .formatted(issuer.issuer()));
    }
    Optional<String> failedId =
        updatePending(caller, target.name(), UnaryOperator.identity())
            .map(it -> it.client().registered().get("id"));
    return new UpstreamClientRegistry(store, caller.tenant(), target)
        .choose(http, settings, issuer, publicUrl, failedId);
  }

  /** A further consent keeps the earlier scopes, so that the tools which worked continue to. */
  private List<String> chooseScopes(
      Principal caller, ConnectionTarget target, UpstreamOAuthClient client) throws CallException {
    IssuerMetadata issuer = client.issuer();
    Set<String> scopes = new LinkedHashSet<>(issuer.scopes());
    var stored = store.find(keyOf(caller, target));
    if (stored.isPresent() && stored.get().connection().binding().equals(target.binding())) {
      scopes.addAll(ConnectionTokens.of(stored.get()).requested());
      scopes.addAll(stored.get().connection().scopes().missing());
    }
    if (target.authentication().provider().isPresent()) {
      scopes.add("openid");
      // Entra ID exchanges only a token for the client itself, and its default is one for Graph.
      if (issuer.dialect() == IssuerDialect.ENTRA
          && scopes.stream().allMatch(it -> it.matches("openid|profile|email|offline_access"))) {
        scopes.add(client.id(masker(caller.tenant())) + "/.default");
      }
    }
    // On its own, this scope would replace the issuer's default ones.
    if (!scopes.isEmpty() && issuer.supports("scopes", IssuerDialect.OFFLINE_ACCESS)) {
      scopes.add(IssuerDialect.OFFLINE_ACCESS);
    }
    return List.copyOf(scopes);
  }

  @Override
  public UserConnection completeConsent(
      Principal caller, String server, Map<String, String> response) {
    Pending pending = takePending(caller, server, response.getOrDefault("state", ""));
    IssuerMetadata issuer = pending.client().issuer();
    // RFC 9207: a code of another issuer must not be sent to this one.
    if ((response.containsKey("iss") || issuer.supports("authorization_response_iss_parameter"))
        && !issuer.issuer().equals(response.get("iss"))) {
      throw refuse("The response does not come from the issuer " + issuer.issuer() + ".");
    }
    String code = response.get("code");
    if (code == null) {
      String reason =
          response.getOrDefault("error_description", response.getOrDefault("error", "no code"));
      throw refuse("The issuer did not grant access (%s).".formatted(ErrorExcerpt.of(reason)));
    }
    var grant = TokenForm.authorizationCode(code, pending.redirectUri(), pending.verifier().text());
    return execute(
        caller,
        pending.target(),
        http -> {
          var token = pending.client().requestToken(http, masker(caller.tenant()), grant);
          return save(http, caller, pending.target(), token, Optional.of(pending));
        });
  }

  private Pending takePending(Principal caller, String server, String state) {
    Predicate<Pending> matches = it -> it.stateHash().equals(Sha256.hex(state));
    return updatePending(
            caller, server, stored -> stored.filter(it -> !matches.test(it.parse(Pending.class))))
        .filter(matches)
        .filter(it -> NodeClock.now().isBefore(it.expires()))
        .orElseThrow(
            () ->
                refuse(
                    "This consent was not begun by %s for this server, or it has been used or has expired."
                        .formatted(caller.id())));
  }

  private Optional<Pending> updatePending(
      Principal caller, String server, UnaryOperator<Optional<SecretValue>> change) {
    return store
        .getAndUpdate(caller.tenant(), caller.id(), PENDING + server, change)
        .map(it -> it.parse(Pending.class));
  }

  /** The first exchange happens here, where the person can see why it fails. */
  private UserConnection save(
      HttpCallScope http,
      Principal caller,
      ConnectionTarget target,
      OAuthToken granted,
      Optional<Pending> consent)
      throws CallException {
    OAuthToken access =
        target.authentication().provider().isEmpty()
            ? granted
            : new ConnectionRenewer(store, secrets.forTenant(caller.tenant()), http, target)
                .exchange(caller.tenant(), granted);
    List<String> requested = consent.map(Pending::scopes).orElse(List.of());
    // The claims of a personal token are the caller's own words, so they name no account.
    JsonNode claims =
        consent
            .map(_ -> OAuthIssuerClient.claimsOf(granted.idToken().orElse(granted.token())))
            .orElseGet(Json::object);
    String issuer = consent.map(it -> it.client().issuer().issuer()).orElse("");
    String subject = claims.path("sub").asText(UUID.randomUUID().toString());
    String id =
        Sha256.hexOfLines(
                caller.tenant(), caller.id(), target.name(), target.binding(), issuer, subject)
            .substring(0, 32);
    String kind = consent.isPresent() ? "account " : "personal token ";
    String account =
        Stream.of("email", "preferred_username", "sub")
            .map(it -> claims.path(it).asText(""))
            .filter(it -> it.matches("\\P{C}{1,200}"))
            .findFirst()
            .orElse(kind + UserConnection.shorten(id));
    var scopes =
        new UserConnection.Scopes(
            access.scope().map(AuthChallenge::splitScopes).orElse(requested), List.of());
    Instant now = http.now().truncatedTo(ChronoUnit.MICROS);
    var key = keyOf(caller, target);
    var state = UserConnection.State.ACTIVE;
    String binding = target.binding();
    var connection =
        new UserConnection(
            key, id, account, binding, state, scopes, now, Optional.empty(), Optional.empty());
    var tokens =
        new ConnectionTokens(
            granted, consent.map(Pending::client), Optional.of(access), http.now(), requested);
    boolean isAdministrator = caller.rights().allowsInAllNamespaces("admin:mcp-server:write");
    store.save(connection, SecretValue.ofJson(tokens), isAdministrator);
    return connection;
  }

  @Override
  public void revoke(UserConnectionStore.Stored deleted) {
    ConnectionKey key = deleted.connection().key();
    ConnectionTokens tokens = ConnectionTokens.of(deleted);
    if (tokens.client().isEmpty()) {
      return;
    }
    try (OutboundHttpTransport transport = transports.get()) {
      var http = transport.scope(Duration.ofSeconds(5));
      tokens.client().get().revoke(http, masker(key.tenant()), tokens.granted());
    } catch (CallException e) {
      LOG.warn(
          "The tokens of {} for '{}' were destroyed, but not revoked at their issuer: {}",
          key.principal(),
          key.server(),
          e.getMessage());
    }
  }

  private interface IssuerRequests<T> {
    T send(HttpCallScope http) throws CallException;
  }

  private <T> T execute(Principal caller, ConnectionTarget target, IssuerRequests<T> requests) {
    try (OutboundHttpTransport transport = transports.get()) {
      var certificate = ClientCertificate.load(secrets.forTenant(caller.tenant()), target.tls());
      var http = transport.scope(ConnectionRenewer.TIMEOUT).withMaxBytes(1 << 20);
      return requests.send(http.offering(certificate));
    } catch (CallException e) {
      String reason =
          e.outcome() instanceof Outcome.Failed it
              ? explain(it)
              : "The issuer did not answer in time.";
      throw RefusalException.conflict("The account cannot be connected. " + reason);
    }
  }

  private static String explain(Outcome.Failed failure) {
    return failure.errorCode() == ErrorCode.SERVICE_UNREACHABLE
        ? "Try again later, or ask an administrator to check that the service is running. "
            + failure.detail()
        : failure.detail();
  }

  private SecretMasker masker(String tenant) throws CallException {
    return SecretMasker.empty(secrets.forTenant(tenant));
  }

  private static ConnectionKey keyOf(Principal caller, ConnectionTarget target) {
    return new ConnectionKey(caller.tenant(), caller.id(), target.name());
  }

  private static RefusalException refuse(String reason) {
    return new RefusalException(
        new Refusal.NotAllowed(reason + " Connect the account again.", "consent")
            .withCode(ErrorCode.PERMISSION_DENIED));
  }
}
