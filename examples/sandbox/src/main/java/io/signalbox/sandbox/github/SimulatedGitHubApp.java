package io.signalbox.sandbox.github;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.sandbox.SandboxJson;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.function.Predicate;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** A private GitHub App with its one installation and its webhook. */
final class SimulatedGitHubApp {
  private static final Duration DELIVERY_TIMEOUT = Duration.ofSeconds(10);

  final String id;
  final String owner;
  final JsonNode manifest;
  final PublicKey key;
  final String webhookSecret = UUID.randomUUID().toString().replace("-", "");

  /** The deliveries of its webhook, newest first. */
  final List<ObjectNode> deliveries = new ArrayList<>();

  private int installation;
  private Predicate<String> repositories = _ -> false;

  SimulatedGitHubApp(String id, String owner, JsonNode manifest, PublicKey key) {
    this.id = id;
    this.owner = owner;
    this.manifest = manifest;
    this.key = key;
  }

  static String slugOf(String name) {
    return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-").replaceAll("^-|-$", "");
  }

  String slug() {
    return slugOf(manifest.path("name").asText());
  }

  void install(int installationId, Predicate<String> chosen) {
    installation = installationId;
    repositories = chosen;
  }

  /** Returns the ID of the installation, or 0 if there is none. */
  int installation() {
    return installation;
  }

  boolean covers(String repository) {
    return repositories.test(repository.toLowerCase(Locale.ROOT));
  }

  ObjectNode toJson(String site) {
    ObjectNode json = SandboxJson.object().put("id", Long.parseLong(id)).put("slug", slug());
    json.put("name", manifest.path("name").asText());
    json.put("html_url", site + "/github-apps/" + slug()).putObject("owner").put("login", owner);
    return json;
  }

  /** Sends a signed webhook once, as GitHub does. Only an address on this machine is called. */
  void deliver(String event, JsonNode payload) {
    JsonNode hook = manifest.path("hook_attributes");
    if (!hook.has("url") || !hook.path("active").asBoolean(true)) {
      return;
    }
    String guid = UUID.randomUUID().toString();
    int status = send(URI.create(hook.path("url").asText()), guid, event, payload.toString());
    String failure = status == 0 ? "failed to connect to host" : "Invalid HTTP Response: " + status;
    deliveries.addFirst(
        SandboxJson.object()
            .put("guid", guid)
            .put("event", event)
            .put("delivered_at", Instant.now().truncatedTo(ChronoUnit.SECONDS).toString())
            .put("status_code", status)
            .put("status", status / 100 == 2 ? "OK" : failure));
  }

  private int send(URI url, String guid, String event, String body) {
    if (!List.of("127.0.0.1", "localhost", "[::1]").contains(url.getHost())) {
      return 0;
    }
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(webhookSecret.getBytes(StandardCharsets.UTF_8), "HmacSHA256"));
      byte[] signature = mac.doFinal(body.getBytes(StandardCharsets.UTF_8));
      HttpRequest request =
          HttpRequest.newBuilder(url)
              .timeout(DELIVERY_TIMEOUT)
              .header("Content-Type", "application/json")
              .header("X-GitHub-Event", event)
              .header("X-GitHub-Delivery", guid)
              .header("X-Hub-Signature-256", "sha256=" + HexFormat.of().formatHex(signature))
              .POST(HttpRequest.BodyPublishers.ofString(body))
              .build();
      return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    } catch (IOException | GeneralSecurityException _) {
      return 0;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return 0;
    }
  }
}
