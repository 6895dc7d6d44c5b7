package io.signalbox.cli.setup;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.ConnectionOptions;
import io.signalbox.protocol.support.net.OutboundClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Locale;
import javax.net.ssl.SSLContext;

/** The address of a GitHub, and the two requests that the CLI sends to it without credentials. */
record GitHubSite(URI url) {
  static final String HOSTED = "https://github.com";
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Only GitHub Enterprise Server has its API on the same host. */
  URI api() {
    return isHosted() ? URI.create("https://api." + host()) : URI.create(url + "/api/v3");
  }

  boolean isHosted() {
    return host().equals("github.com") || host().endsWith(".ghe.com");
  }

  private String host() {
    return url.getHost().toLowerCase(Locale.ROOT).replaceFirst("^www\\.(?=github\\.com$)", "");
  }

  static boolean isLoopback(URI address) {
    return address.getHost().matches("(?i)(.+\\.)?localhost|127(\\.\\d+){3}|0\\.0\\.0\\.0|\\[::1]");
  }

  /** Returns {@code Organization}, {@code User}, or an empty text if GitHub does not tell. */
  String findAccountType(String login) throws CliException {
    var response = send("GET", "/users/" + login);
    return response.statusCode() == 200
        ? CliJson.parseLenient(response.body()).path("type").asText()
        : "";
  }

  /** Exchanges the code of a manifest for the App with its secrets. This works only once. */
  JsonNode convert(String code) throws CliException {
    var response = send("POST", "/app-manifests/" + CliPathEncoder.encode(code) + "/conversions");
    JsonNode app = CliJson.parseLenient(response.body());
    if (!app.hasNonNull("pem") || !app.hasNonNull("webhook_secret")) {
      throw CliException.local(
          "GitHub did not return the App's secrets. It answered %d: %s"
              .formatted(response.statusCode(), app.path("message").asText()),
          "A code works once, within an hour. After that, delete the App in GitHub's settings and run the command again.");
    }
    return app;
  }

  private HttpResponse<String> send(String method, String path) throws CliException {
    ConnectionOptions.installNetwork(api());
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(api() + path))
            .method(method, HttpRequest.BodyPublishers.noBody())
            .header("Accept", "application/vnd.github+json")
            .header("User-Agent", "signalbox")
            .timeout(TIMEOUT)
            .build();
    try {
      // The default context was created for the gateway, perhaps without the company's authorities.
      SSLContext tls = SSLContext.getInstance("TLS");
      tls.init(null, null, null);
      var settings = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(tls);
      try (var http = new OutboundClient(settings.connectTimeout(TIMEOUT))) {
        return http.send(request, HttpResponse.BodyHandlers.ofString());
      }
    } catch (IOException | GeneralSecurityException e) {
      throw CliException.local(
          "GitHub's API at " + api() + " did not answer: " + e.getMessage(),
          "Check --github-url. Behind a proxy, set HTTPS_PROXY and SIGNALBOX_OUTBOUND_CA_FILE.");
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw CliException.local(
          "The command was interrupted while it waited for GitHub.", "Try again.");
    }
  }
}
