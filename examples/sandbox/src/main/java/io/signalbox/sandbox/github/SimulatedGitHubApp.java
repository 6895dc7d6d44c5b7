package io.signalbox.sandbox.github;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.sandbox.SandboxCredential;
import io.signalbox.sandbox.SandboxJson;
import io.signalbox.sandbox.SandboxRequest;
import io.signalbox.sandbox.SandboxResponse;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** A GitHub App that is installed on every repository, and the tokens of its installation. */
final class SimulatedGitHubApp {
  static final int INSTALLATION = 7;
  private static final long MAX_JWT_SECONDS = 600;

  private record Registration(String id, PublicKey key) {}

  /** An installation token. Without repositories, it covers all of them. */
  record Token(Instant expiry, List<String> repositories) {}

  private final SandboxCredential credential;
  private final Map<String, Token> tokens = new HashMap<>();
  private Optional<Registration> registration = Optional.empty();

  SimulatedGitHubApp(SandboxCredential credential) {
    this.credential = credential;
  }

  /** Registers {@code {"id", "publicKey"}} and revokes all installation tokens. */
  SandboxResponse register(JsonNode command) {
    String pem = command.path("publicKey").asText().replaceAll("-----[A-Z ]+-----", "");
    try {
      PublicKey key =
          KeyFactory.getInstance("RSA")
              .generatePublic(new X509EncodedKeySpec(Base64.getMimeDecoder().decode(pem)));
      registration = Optional.of(new Registration(command.path("id").asText(), key));
    } catch (GeneralSecurityException | IllegalArgumentException _) {
      return SandboxResponse.problem(
          400, "The body needs an \"id\" and an RSA \"publicKey\" in PEM.");
    }
    tokens.clear();
    return SandboxResponse.empty(204);
  }

  Optional<Token> findToken(String token) {
    return Optional.ofNullable(tokens.get(token)).filter(it -> it.expiry().isAfter(Instant.now()));
  }

  Optional<SandboxResponse> checkJwt(String jwt) {
    String[] parts = jwt.split("\\.", -1);
    if (parts.length != 3 || registration.isEmpty() || !isSigned(parts, registration.get().key())) {
      return refuse("A JSON web token could not be decoded");
    }
    JsonNode claims = decode(parts[1]);
    long now = Instant.now().getEpochSecond();
    if (!claims.path("iss").asText().equals(registration.get().id())) {
      return refuse("'Issuer' claim ('iss') does not name this App");
    }
    if (claims.path("iat").asLong(Long.MAX_VALUE) > now) {
      return refuse("'Issued at' claim ('iat') must be in the past");
    }
    long remaining = claims.path("exp").asLong() - now;
    return remaining > 0 && remaining <= MAX_JWT_SECONDS
        ? Optional.empty()
        : refuse("'Expiration time' claim ('exp') must be within the next ten minutes");
  }

  SandboxResponse installation() {
    ObjectNode body =
        SandboxJson.object().put("id", INSTALLATION).put("app_slug", "signalbox-sandbox");
    ObjectNode permissions = body.putObject("permissions").put("metadata", "read");
    Map.of("contents", "read", "pull_requests", "write", "statuses", "write")
        .forEach(
            (name, level) -> {
              if (credential.allows(name)) {
                permissions.put(name, level);
              }
            });
    return SandboxResponse.json(200, body);
  }

  SandboxResponse createToken(SandboxRequest request) {
    String token = "ghs_" + UUID.randomUUID().toString().replace("-", "");
    Instant expiry = Instant.now().plus(1, ChronoUnit.HOURS).truncatedTo(ChronoUnit.SECONDS);
    List<String> repositories =
        request.json().path("repositories").valueStream().map(JsonNode::asText).toList();
    tokens.put(token, new Token(expiry, repositories));
    return SandboxResponse.json(
        201, SandboxJson.object().put("token", token).put("expires_at", expiry.toString()));
  }

  private static boolean isSigned(String[] parts, PublicKey key) {
    try {
      Signature signature = Signature.getInstance("SHA256withRSA");
      signature.initVerify(key);
      signature.update((parts[0] + "." + parts[1]).getBytes(StandardCharsets.US_ASCII));
      return signature.verify(Base64.getUrlDecoder().decode(parts[2]))
          && decode(parts[0]).path("alg").asText().equals("RS256");
    } catch (GeneralSecurityException | IllegalArgumentException _) {
      return false;
    }
  }

  private static JsonNode decode(String part) {
    return SandboxJson.parse(
        new String(Base64.getUrlDecoder().decode(part), StandardCharsets.UTF_8));
  }

  private static Optional<SandboxResponse> refuse(String message) {
    return Optional.of(SimulatedGitHubErrors.of(401, message));
  }
}
