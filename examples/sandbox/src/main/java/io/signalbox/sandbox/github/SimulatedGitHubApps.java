package io.signalbox.sandbox.github;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.sandbox.SandboxCredential;
import io.signalbox.sandbox.SandboxJson;
import io.signalbox.sandbox.SandboxRequest;
import io.signalbox.sandbox.SandboxResponse;
import io.signalbox.sandbox.SandboxRouter;
import io.signalbox.sandbox.SandboxRouter.Match;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;

/** The GitHub Apps, the routes that an App calls with its JWT, and its installation tokens. */
final class SimulatedGitHubApps {
  private static final long MAX_JWT_SECONDS = 600;
  private static final String REGISTERED = "signalbox-sandbox";

  /** An installation token. Without repositories, it covers all those of the installation. */
  record Token(SimulatedGitHubApp app, Instant expiry, List<String> repositories) {
    boolean covers(String owner, String repo) {
      return app.covers(owner + "/" + repo)
          && (repositories.isEmpty() || repositories.stream().anyMatch(repo::equalsIgnoreCase));
    }
  }

  private final SandboxCredential credential;
  private final SimulatedPullRequests pulls;
  private final Map<String, Token> tokens = new HashMap<>();
  private final List<SimulatedGitHubApp> apps = new ArrayList<>();
  private final SandboxRouter routes = new SandboxRouter();

  SimulatedGitHubApps(SandboxCredential credential, SimulatedPullRequests pulls) {
    this.credential = credential;
    this.pulls = pulls;
    route("GET", "/app", "get-app", (app, it) -> ok(app.toJson(siteOf(it.request()))));
    route("GET", "/app/installations", "list-installations", this::listInstallations);
    route("GET", "/repos/{owner}/{repo}/installation", "get-installation", this::getInstallation);
    route("POST", "/app/installations/{id}/access_tokens", "create-token", this::createToken);
    route("GET", "/app/hook/config", "get-hook", (app, _) -> getHook(app));
    route(
        "GET",
        "/app/hook/deliveries",
        "list-deliveries",
        (app, it) -> SimulatedGitHubPaging.toResponse(it.request(), app.deliveries));
  }

  SandboxRouter routes() {
    return routes;
  }

  void add(SimulatedGitHubApp app) {
    apps.add(app);
  }

  int count() {
    return apps.size();
  }

  Optional<SimulatedGitHubApp> find(String slug) {
    return apps.stream().filter(it -> it.slug().equals(slug)).findFirst();
  }

  static String siteOf(SandboxRequest request) {
    return request.baseUrl().replaceFirst("/api/v3$", "");
  }

  /**
   * Registers {@code {"id", "publicKey"}} as an App that has no webhook and is installed on every
   * repository, and revokes all installation tokens.
   */
  SandboxResponse register(JsonNode command) {
    String pem = command.path("publicKey").asText().replaceAll("-----[A-Z ]+-----", "");
    ObjectNode manifest = SandboxJson.object().put("name", REGISTERED);
    ObjectNode permissions = manifest.putObject("default_permissions").put("contents", "read");
    permissions.put("pull_requests", "write").put("statuses", "write");
    try {
      PublicKey key =
          KeyFactory.getInstance("RSA")
              .generatePublic(new X509EncodedKeySpec(Base64.getMimeDecoder().decode(pem)));
      var app = new SimulatedGitHubApp(command.path("id").asText(), "sandbox", manifest, key);
      app.install(7, _ -> true);
      find(REGISTERED).ifPresent(apps::remove);
      apps.add(app);
    } catch (GeneralSecurityException | IllegalArgumentException _) {
      return SandboxResponse.problem(
          400, "The body needs an \"id\" and an RSA \"publicKey\" in PEM.");
    }
    tokens.clear();
    return SandboxResponse.empty(204);
  }

  /** Sends the payload in a successful response to each App that has subscribed to its event. */
  SandboxResponse announce(SandboxResponse change) {
    JsonNode payload = SandboxJson.parse(change.body());
    String event = payload.has("merge_group") ? "merge_group" : "pull_request";
    for (SimulatedGitHubApp app : apps) {
      if (change.status() == 200
          && app.covers(payload.at("/repository/full_name").asText())
          && app.manifest
              .path("default_events")
              .valueStream()
              .anyMatch(it -> it.asText().equals(event))) {
        app.deliver(event, payload);
      }
    }
    return change;
  }

  Optional<Token> findToken(SandboxRequest request) {
    return Optional.ofNullable(tokens.get(SimulatedGitHubAccess.tokenOf(request).orElse("")))
        .filter(it -> it.expiry().isAfter(Instant.now()));
  }

  SandboxResponse listRepositories(Match match) {
    Optional<Token> token = findToken(match.request());
    if (token.isEmpty()) {
      return SimulatedGitHubErrors.of(403, "This route needs an installation token.");
    }
    List<JsonNode> covered =
        pulls.repositories().stream()
            .filter(
                it -> token.get().covers(it.at("/owner/login").asText(), it.path("name").asText()))
            .toList();
    ObjectNode body = SandboxJson.object().put("total_count", covered.size());
    return ok(
        body.set("repositories", SimulatedGitHubPaging.currentPage(match.request(), covered)));
  }

  private void route(
      String method,
      String path,
      String operation,
      BiFunction<SimulatedGitHubApp, Match, SandboxResponse> handler) {
    routes.on(
        method,
        path,
        operation,
        match -> {
          String[] jwt = SimulatedGitHubAccess.tokenOf(match.request()).orElse("").split("\\.", -1);
          return apps.stream()
              .filter(it -> jwt.length == 3 && isSigned(jwt, it.key))
              .findFirst()
              .map(
                  app ->
                      checkClaims(decode(jwt[1]), app).orElseGet(() -> handler.apply(app, match)))
              .orElseGet(
                  () -> SimulatedGitHubErrors.of(401, "A JSON web token could not be decoded"));
        });
  }

  private static Optional<SandboxResponse> checkClaims(JsonNode claims, SimulatedGitHubApp app) {
    long now = Instant.now().getEpochSecond();
    if (!claims.path("iss").asText().equals(app.id)) {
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

  private static SandboxResponse getHook(SimulatedGitHubApp app) {
    JsonNode url = app.manifest.at("/hook_attributes/url");
    return url.isTextual()
        ? ok(
            SandboxJson.object()
                .put("content_type", "json")
                .put("secret", "********")
                .set("url", url))
        : SimulatedGitHubErrors.notFound();
  }

  private SandboxResponse listInstallations(SimulatedGitHubApp app, Match match) {
    List<JsonNode> all = app.installation() == 0 ? List.of() : List.of(installationOf(app));
    return SimulatedGitHubPaging.toResponse(match.request(), all);
  }

  private SandboxResponse getInstallation(SimulatedGitHubApp app, Match match) {
    String repository = SimulatedGitHub.repository(match);
    return pulls.hasRepository(repository) && app.covers(repository)
        ? ok(installationOf(app))
        : SimulatedGitHubErrors.notFound();
  }

  private JsonNode installationOf(SimulatedGitHubApp app) {
    ObjectNode body =
        SandboxJson.object().put("id", app.installation()).put("app_slug", app.slug());
    body.putNull("suspended_at").putObject("account").put("login", app.owner);
    ObjectNode permissions = body.putObject("permissions").put("metadata", "read");
    app.manifest
        .path("default_permissions")
        .propertyStream()
        .filter(it -> credential.allows(it.getKey()))
        .forEach(it -> permissions.set(it.getKey(), it.getValue()));
    return body;
  }

  private SandboxResponse createToken(SimulatedGitHubApp app, Match match) {
    if (app.installation() == 0 || !match.pathParameter("id").equals("" + app.installation())) {
      return SimulatedGitHubErrors.notFound();
    }
    String token = "ghs_" + UUID.randomUUID().toString().replace("-", "");
    Instant expiry = Instant.now().plus(1, ChronoUnit.HOURS).truncatedTo(ChronoUnit.SECONDS);
    List<String> repositories =
        match.request().json().path("repositories").valueStream().map(JsonNode::asText).toList();
    tokens.put(token, new Token(app, expiry, repositories));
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

  private static SandboxResponse ok(JsonNode body) {
    return SandboxResponse.json(200, body);
  }

  private static Optional<SandboxResponse> refuse(String message) {
    return Optional.of(SimulatedGitHubErrors.of(401, message));
  }
}
