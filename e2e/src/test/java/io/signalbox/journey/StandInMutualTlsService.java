package io.signalbox.journey;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.util.X509CertUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.support.net.Certificates;
import io.signalbox.protocol.support.tls.TlsIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPublicKey;
import java.text.ParseException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.TrustManagerFactory;

/** An issuer and every kind of upstream. A token is valid only with the certificate that got it. */
final class StandInMutualTlsService implements AutoCloseable {
  /** The holder of the certificate of each request that was served. */
  final List<String> served = new CopyOnWriteArrayList<>();

  final Map<String, String> holdersByToken = new ConcurrentHashMap<>();
  private final HttpsServer server;
  private final X509Certificate registered;

  /** Starts the server. The registered certificate verifies client assertions. */
  StandInMutualTlsService(RevokingCertificateAuthority authority, X509Certificate registered)
      throws Exception {
    this.registered = registered;
    var own = authority.issue("server", "ip:127.0.0.1,dns:localhost");
    var trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(Certificates.toStore(Certificates.read(authority.certificate())));
    var tls =
        TlsIdentity.of(List.of(own.shown()), Files.readString(own.key()))
            .newContext(trust.getTrustManagers());
    server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(
        new HttpsConfigurator(tls) {
          @Override
          public void configure(HttpsParameters connection) {
            var parameters = tls.getDefaultSSLParameters();
            parameters.setWantClientAuth(true);
            connection.setSSLParameters(parameters);
          }
        });
    server.setExecutor(Thread::startVirtualThread);
    server.createContext(
        "/",
        it -> {
          try (it) {
            serve((HttpsExchange) it);
          } catch (ParseException | JOSEException e) {
            throw new IOException(e);
          }
        });
    server.start();
  }

  String url() {
    return "https://127.0.0.1:" + server.getAddress().getPort();
  }

  private void serve(HttpsExchange exchange) throws IOException, ParseException, JOSEException {
    String path = exchange.getRequestURI().getPath();
    String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    String holder = holderOf(exchange);
    String bearer = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"));
    if (path.endsWith("/token") && !accepts(path, LocalIssuer.form(body))) {
      respond(exchange, 401, "{error: invalid_client, error_description: '" + body + "'}");
    } else if (path.endsWith("/token")) {
      String token = "token-" + UUID.randomUUID();
      holdersByToken.put(token, holder);
      respond(exchange, 200, "{access_token: " + token + ", expires_in: 3600}");
    } else if (path.equals("/redirect")) {
      exchange.getResponseHeaders().add("Location", exchange.getRequestURI().getQuery());
      respond(exchange, 307, "{}");
    } else if (path.equals("/holder")) {
      respond(exchange, 200, "{holder: " + holder + "}");
    } else if (path.startsWith("/digest/")
        ? !bearer.startsWith("Digest username=\"clerk\"")
        : !holder.equals(holdersByToken.get(bearer.replace("Bearer ", "")))) {
      exchange
          .getResponseHeaders()
          .add("WWW-Authenticate", "Digest realm=\"r\", nonce=\"n\", qop=\"auth\"");
      respond(exchange, 401, "{}");
    } else if (path.equals("/mcp") || path.equals("/rpc")) {
      serveRpc(exchange, Json.MAPPER.readTree(body), holder);
    } else if (path.startsWith("/.well-known")) {
      respond(
          exchange,
          200,
          "{supportedInterfaces: [{url: /rpc, protocolBinding: JSONRPC, protocolVersion: '1.0'}]}");
    } else {
      served.add(holder);
      respond(
          exchange,
          200,
          "{score: 0, echo: '%s', data: [{id: m}], choices: [{index: 0, finish_reason: stop, message: {role: assistant, content: Hi}}]}"
              .formatted(path.equals("/orders") ? bearer : ""));
    }
  }

  private void serveRpc(HttpsExchange exchange, JsonNode request, String holder)
      throws IOException {
    String answer =
        switch (request.path("method").asText()) {
          case "initialize" ->
              "result: {protocolVersion: '2025-06-18', capabilities: {tools: {}}, serverInfo: {name: s, version: '1'}}";
          case "tools/list" -> "result: {tools: [{name: order, inputSchema: {type: object}}]}";
          case "tools/call", "SendMessage" -> {
            served.add(holder);
            yield "result: {content: [], message: {parts: [{text: Hi}]}}";
          }
          default -> "error: {code: -32601, message: Unknown}";
        };
    int status = request.has("id") ? 200 : request.has("method") ? 202 : 405;
    respond(exchange, status, "{jsonrpc: '2.0', id: %s, %s}".formatted(request.get("id"), answer));
  }

  /**
   * Follows Microsoft's "Certificate credentials", Okta's "Build a JWT for Client Authentication",
   * and otherwise FAPI 2.
   */
  private boolean accepts(String path, Map<String, String> form)
      throws ParseException, JOSEException {
    if (!form.containsKey("client_assertion")) {
      return "right-secret".equals(form.get("client_secret"));
    }
    SignedJWT jwt = SignedJWT.parse(form.get("client_assertion"));
    JWSHeader header = jwt.getHeader();
    JWTClaimsSet claims = jwt.getJWTClaimsSet();
    boolean namesEndpoint = claims.getAudience().equals(List.of(url() + path));
    return jwt.verify(new RSASSAVerifier((RSAPublicKey) registered.getPublicKey()))
        && switch (path) {
          case "/tenant/oauth2/v2.0/token" ->
              namesEndpoint
                  && header.getAlgorithm().equals(JWSAlgorithm.PS256)
                  && claims.getNotBeforeTime() != null
                  && X509CertUtils.computeSHA256Thumbprint(registered)
                      .equals(header.getX509CertSHA256Thumbprint());
          case "/oauth2/default/v1/token" -> namesEndpoint && "second".equals(header.getKeyID());
          default -> claims.getAudience().equals(List.of(url()));
        };
  }

  private static String holderOf(HttpsExchange exchange) {
    try {
      return exchange.getSSLSession().getPeerPrincipal().getName().replace("CN=", "");
    } catch (SSLPeerUnverifiedException _) {
      return "nobody";
    }
  }

  private static void respond(HttpsExchange exchange, int status, String yaml) throws IOException {
    byte[] body = Json.MAPPER.writeValueAsBytes(Client.yaml(yaml));
    exchange.getResponseHeaders().add("Content-Type", "application/json");
    exchange.sendResponseHeaders(status, body.length);
    exchange.getResponseBody().write(body);
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
