package io.signalbox.bench.fairness;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpServer;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.GatewayProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;

/** A token issuer on loopback. The claim {@code firm} names the tenant. */
final class TenantTokenIssuer implements AutoCloseable {
  private final HttpServer issuer;
  private final RSAKey key;

  private TenantTokenIssuer(HttpServer issuer, RSAKey key) {
    this.issuer = issuer;
    this.key = key;
  }

  static TenantTokenIssuer open() throws IOException {
    try {
      RSAKey key = new RSAKeyGenerator(2048).keyID("bench").generate();
      HttpServer issuer =
          HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 16);
      byte[] keys = new JWKSet(key).toString().getBytes(StandardCharsets.UTF_8);
      issuer.createContext(
          "/keys",
          exchange -> {
            try (exchange) {
              exchange.getResponseHeaders().set("Content-Type", "application/json");
              exchange.sendResponseHeaders(200, keys.length);
              exchange.getResponseBody().write(keys);
            }
          });
      issuer.start();
      return new TenantTokenIssuer(issuer, key);
    } catch (JOSEException e) {
      throw new IOException("The signing key could not be generated.", e);
    }
  }

  private String name() {
    return "http://127.0.0.1:" + issuer.getAddress().getPort();
  }

  /** A configuration file by which a server takes its tokens. */
  Path configuration(Path folder) throws IOException {
    return Files.writeString(
        folder.resolve("issuer.conf"),
        """
        signalbox.runtime.tokens.issuers = [{
          issuer = "%s", keys = "%s/keys", audiences = [signalbox]
          tenants { claim = firm, map { quiet = quiet, flood = flood } }
          roles { claim = role, map { admin = admin } }
        }]
        """
            .formatted(name(), name()));
  }

  /** A fresh API key of the tenant's administrator. */
  String key(GatewayProcess server, String tenant) throws IOException {
    try (BenchHttpConnection wire =
        BenchHttpConnection.open(
            server.address(), "Authorization: Bearer " + token(tenant) + "\r\n")) {
      BenchHttpConnection.Response answer =
          wire.post(
              "/v1/keys",
              """
              {"principal": "service:bench", "roles": ["admin"]}\
              """,
              "application/json");
      if (answer.status() != 201) {
        throw new IOException("Could not create an API key for " + tenant + ": " + answer);
      }
      return new ObjectMapper().readTree(answer.body()).path("secret").asText();
    }
  }

  private String token(String tenant) throws IOException {
    try {
      SignedJWT token =
          new SignedJWT(
              new JWSHeader.Builder(JWSAlgorithm.RS256).keyID(key.getKeyID()).build(),
              new JWTClaimsSet.Builder()
                  .issuer(name())
                  .subject("bench")
                  .audience("signalbox")
                  .claim("firm", tenant)
                  .claim("role", "admin")
                  .expirationTime(Date.from(Instant.now().plus(Duration.ofMinutes(10))))
                  .build());
      token.sign(new RSASSASigner(key));
      return token.serialize();
    } catch (JOSEException e) {
      throw new IOException("The token could not be signed.", e);
    }
  }

  @Override
  public void close() {
    issuer.stop(0);
  }
}
