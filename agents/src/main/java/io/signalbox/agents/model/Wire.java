package io.signalbox.agents.model;

import io.signalbox.agents.hands.egress.Egress;
import io.signalbox.agents.hands.kit.Setback;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Redirect;
import java.net.http.HttpClient.Version;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CancellationException;

/**
 * The way to a provider: no redirects (the key must not travel on), bounded answers, a timeout on
 * each request.
 */
final class Wire {
  private final HttpClient http;
  private final Duration timeout;
  private final long maxBytes;
  private final Egress egress;

  Wire(Duration timeout, long maxBytes, Egress egress) {
    this.egress = egress;
    this.timeout = timeout;
    this.maxBytes = maxBytes;
    this.http =
        HttpClient.newBuilder()
            .version(Version.HTTP_1_1)
            .followRedirects(Redirect.NEVER)
            .connectTimeout(timeout)
            .build();
  }

  /** Blocks; gives up when its thread is interrupted. */
  HttpResponse<String> post(
      URI to, Map<String, String> headers, String json, BodyHandler<String> body)
      throws IOException, Setback {
    var request =
        HttpRequest.newBuilder(to)
            .timeout(timeout)
            .header("Content-Type", "application/json")
            .header("Accept", "application/json")
            .POST(BodyPublishers.ofString(json));
    headers.forEach(request::header);
    try (Egress.Pass _ = egress.pass(to)) {
      return http.send(request.build(), BodyHandlers.limiting(body, maxBytes));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancellationException("the model call was given up");
    }
  }
}
