package io.signalbox.cli.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.UUID;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** A webhook delivery in GitHub's format, signed with the webhook secret. */
record DemoWebhookDelivery(String id, String body, String signature) {
  static DemoWebhookDelivery of(Path payload, String secret) throws CliException {
    try {
      String body = Files.readString(payload);
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), "HmacSHA256"));
      return new DemoWebhookDelivery(
          UUID.randomUUID().toString(),
          body,
          "sha256=" + HexFormat.of().formatHex(mac.doFinal(body.getBytes(StandardCharsets.UTF_8))));
    } catch (IOException | GeneralSecurityException e) {
      throw CliException.local(
          "Cannot read " + payload + ": " + e.getMessage(),
          "Run the demo from a complete checkout of the repository.");
    }
  }

  /** Sends the delivery and requires an HTTP 202 response. */
  JsonNode send(URI server) throws CliException {
    HttpRequest request =
        HttpRequest.newBuilder(server.resolve("/v1/hooks/github"))
            .timeout(Duration.ofSeconds(30))
            .header("Content-Type", "application/json")
            .header("User-Agent", "GitHub-Hookshot/sandbox")
            .header("X-GitHub-Event", "pull_request")
            .header("X-GitHub-Delivery", id)
            .header("X-Hub-Signature-256", signature)
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    try (HttpClient http = HttpClient.newHttpClient()) {
      HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
      if (response.statusCode() != 202) {
        throw CliException.local(
            "The webhook delivery returned HTTP " + response.statusCode() + ": " + response.body(),
            "See the server log.");
      }
      return CliJson.parse(response.body(), "The webhook response");
    } catch (IOException e) {
      throw CliException.local(
          "The webhook delivery did not reach the server: " + e, "See the server log.");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw CliException.local("interrupted", "Start the demo again.");
    }
  }
}
