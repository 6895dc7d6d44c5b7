package io.signalbox.agents.tool.mcp;

import com.google.common.cache.LoadingCache;
import io.signalbox.agents.tool.auth.AuthorizationResolver;
import io.signalbox.agents.tool.auth.OAuthTokenCache;
import io.signalbox.agents.tool.auth.OAuthTokenSettings;
import io.signalbox.agents.tool.auth.UserCredentials;
import io.signalbox.agents.tool.egress.EgressGuard;
import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.agents.tool.http.OutboundHttpSettings;
import io.signalbox.agents.tool.http.OutboundHttpTransport;
import io.signalbox.agents.tool.http.OutboundRequest;
import io.signalbox.agents.tool.http.OutboundResponse;
import io.signalbox.agents.tool.http.RequestAuthorization;
import io.signalbox.agents.tool.mcp.stdio.McpStdioTransport;
import io.signalbox.agents.tool.mcp.stdio.OrphanProcessReaper;
import io.signalbox.agents.tool.mcp.wire.McpTransport;
import io.signalbox.agents.tool.secrets.SecretMasker;
import io.signalbox.agents.tool.secrets.SecretStore;
import io.signalbox.agents.tool.secrets.SecretsSettings;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.connection.UpstreamAccess;
import io.signalbox.protocol.mcp.McpTransportConfig;
import io.signalbox.protocol.support.net.OutboundClient;
import io.signalbox.protocol.support.net.OutboundNetwork;
import io.signalbox.protocol.support.platform.Platform;
import io.signalbox.protocol.support.tls.TlsIdentity;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the transport for a server, with secrets resolved and limits applied. */
final class McpTransports implements AutoCloseable {
  /**
   * The gateway's environment variables that a server process inherits. They locate programs and
   * identify the user.
   */
  private static final List<String> INHERITED_VARIABLES =
      List.of("HOME", "LOGNAME", "PATH", "SHELL", "TERM", "USER");

  private static final String AUTHORIZATION = "Authorization";

  private static final Logger LOG = LoggerFactory.getLogger(McpTransports.class);

  private final OrphanProcessReaper reaper = new OrphanProcessReaper(Platform.current());
  private final McpSettings settings;
  private final SecretStore secretStore;
  private final AuthorizationResolver authorizations;
  private final OutboundHttpTransport httpTransport;
  private final UserCredentials users;
  private final OutboundClient client;
  private final LoadingCache<TlsIdentity, OutboundClient> identified;
  private final EgressGuard egress;

  McpTransports(
      McpSettings settings,
      SecretsSettings secrets,
      OAuthTokenSettings tokens,
      OutboundHttpSettings web,
      EgressSettings egress,
      InstantSource clock) {
    this.settings = settings;
    this.secretStore = new SecretStore(secrets, clock);
    this.authorizations = new AuthorizationResolver(new OAuthTokenCache(tokens));
    this.httpTransport = new OutboundHttpTransport(web, egress, clock);
    this.users = new UserCredentials(secretStore, httpTransport, tokens);
    this.client = new OutboundClient(newClient());
    this.identified = TlsIdentity.clients(tls -> new OutboundClient(newClient(), tls));
    this.egress = new EgressGuard(egress);
  }

  private HttpClient.Builder newClient() {
    return HttpClient.newBuilder()
        .version(HttpClient.Version.HTTP_1_1)
        .connectTimeout(settings.connectTimeout());
  }

  UserCredentials users() {
    return users;
  }

  /** Returns a masker for the secrets that servers receive and may send back. */
  SecretMasker masker(String tenant) throws CallException {
    return SecretMasker.maskingOnly(secretStore.forTenant(tenant));
  }

  /** Returns the key with the current versions of its secrets. It never blocks. */
  McpConnectionKey current(McpConnectionKey key) {
    return key.withSecrets(secretStore.source().current(key.tenant()));
  }

  McpTransport create(McpConnectionKey connectionKey) throws CallException {
    return switch (connectionKey.reach()) {
      case McpTransportConfig.Http http -> http(connectionKey, http);
      case McpTransportConfig.Stdio stdio -> stdio(connectionKey.tenant(), stdio);
    };
  }

  private McpTransport http(McpConnectionKey connectionKey, McpTransportConfig.Http http)
      throws CallException {
    URI uri = URI.create(http.url());
    SecretStore secrets = secretStore.forTenant(connectionKey.tenant());

    Map<String, String> headers = new HashMap<>(http.headers());
    for (var secret : http.secrets().entrySet()) {
      secrets.requireOrigin(secret.getValue(), uri);
      headers.put(secret.getKey(), secrets.headerValue(secret.getValue()));
    }
    // Each request reads the secrets again, because a file may change while a session is open.
    var access = new UpstreamAccess(http.authentication(), http.tls());
    var personal = connectionKey.credential();
    Authorizer authorizer =
        () ->
            authorizations
                .forMcpServer(http.url())
                .resolve(access, connectionKey.tenant(), secrets, personal);
    var _ = authorizer.get(); // An unusable secret fails before anything is opened.
    McpHttpClient signing =
        new McpHttpClient(
            (request, method, target) -> {
              checkEgress(target);
              headers.forEach(request::setHeader);
              return sign(request, authorizer, method, target);
            },
            (response, mayRetry) -> answerChallenge(connectionKey, authorizer, response, mayRetry));
    boolean lacksPath = uri.getRawPath().isEmpty() && uri.getRawQuery() == null;
    return new McpStreamableTransport(signing, lacksPath ? uri.resolve("/") : uri, settings);
  }

  private interface Authorizer {
    RequestAuthorization get() throws CallException;
  }

  /**
   * Renews a token or computes a digest. An authorization answers only one challenge, so each
   * challenge gets its own.
   */
  private Optional<String> answerChallenge(
      McpConnectionKey key, Authorizer authorizer, HttpResponse<?> refusal, boolean mayRetry) {
    HttpRequest sent = refusal.request();
    if (key.credential().isPresent()
        && !sent.method().equals("POST")
        && sent.headers().firstValue("Mcp-Protocol-Version").isPresent()) {
      // A refusal of the optional requests must not end a person's connection.
      return Optional.empty();
    }
    var rejected =
        new OutboundRequest(
            sent.method(), sent.uri(), sent.headers().map(), Optional.empty(), false);
    var response =
        new OutboundResponse(refusal.statusCode(), refusal.headers(), ByteString.emptyByteString());
    try {
      RequestAuthorization authorization = authorizer.get();
      if (!mayRetry) {
        authorization.checkRefusal(rejected, response);
        return Optional.empty();
      }
      return authorization
          .retryAfterUnauthorized(
              httpTransport.scope(settings.connectTimeout()), rejected, response)
          .flatMap(it -> it.headers().getOrDefault(AUTHORIZATION, List.of()).stream().findFirst());
    } catch (CallException e) {
      throw new UncheckedCallException(e);
    }
  }

  /**
   * Runs before every request. The JVM caches the addresses that were checked here and uses them
   * when it connects.
   */
  private void checkEgress(URI target) {
    try {
      egress.permit(target).close();
    } catch (CallException e) {
      throw new UncheckedCallException(e);
    }
  }

  private OutboundClient sign(
      HttpRequest.Builder request, Authorizer authorizer, String method, URI target) {
    try {
      var unsigned = new OutboundRequest(method, target, Map.of(), Optional.empty(), false);
      var signed = authorizer.get().apply(httpTransport.scope(settings.connectTimeout()), unsigned);
      signed.headers().forEach((name, values) -> values.forEach(it -> request.setHeader(name, it)));
      return signed.identity().map(identified::getUnchecked).orElse(client);
    } catch (CallException e) {
      throw new UncheckedCallException(e);
    }
  }

  private McpTransport stdio(String tenant, McpTransportConfig.Stdio stdio) throws CallException {
    McpSettings.Stdio limits = settings.stdio();
    if (!limits.enabled()) {
      String detail =
          "MCP servers over stdio are switched off. Set signalbox.agents.tools.mcp.stdio.enabled to"
              + " allow them.";
      throw CallException.failed("configuration", 403, detail);
    }
    if (!limits.commands().isEmpty() && !limits.commands().contains(stdio.command())) {
      String detail =
          "The command '%s' is not one of signalbox.agents.tools.mcp.stdio.commands."
              .formatted(stdio.command());
      throw CallException.failed("configuration", 403, detail);
    }
    List<String> line =
        StdioCommandLine.wrap(Platform.current(), limits, stdio.command(), stdio.args());
    Map<String, String> environment = new HashMap<>();
    INHERITED_VARIABLES.forEach(
        it -> Optional.ofNullable(System.getenv(it)).ifPresent(v -> environment.put(it, v)));
    environment.putAll(stdio.env());
    for (var secret : stdio.secrets().entrySet()) {
      secretStore.forTenant(tenant).requireUnbound(secret.getValue());
      environment.put(secret.getKey(), secretStore.forTenant(tenant).value(secret.getValue()));
    }
    try {
      return McpStdioTransport.start(
          line, OutboundNetwork.addVariables(environment), reaper, settings.maxMessageBytes());
    } catch (IOException e) {
      throw CallException.failed(
          "runtime", 500, "Processes cannot be started on this node: " + e.getMessage());
    }
  }

  /**
   * The HTTP client stays open, because sessions use it to close. It stops when it is no longer
   * referenced.
   */
  @Override
  public void close() {
    httpTransport.close();
    try {
      reaper.close();
    } catch (IOException e) {
      LOG.debug("Could not close the process reaper: {}", e.toString());
    }
  }
}
