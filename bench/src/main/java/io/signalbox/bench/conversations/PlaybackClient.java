package io.signalbox.bench.conversations;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** Sends JSON requests to the gateway. It never repeats one, so that a failure is reported. */
record PlaybackClient(HttpClient http, URI gateway, Map<String, String> headers) {
  static final Duration TIMEOUT = Duration.ofMinutes(2);
  static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  /** The gateway was busy, and may or may not have applied the request. */
  static final class UnavailableException extends IOException {
    private static final long serialVersionUID = 1L;

    UnavailableException(String message) {
      super(message);
    }
  }

  PlaybackClient with(String header, String value) {
    Map<String, String> all = new HashMap<>(headers);
    all.put(header, value);
    return new PlaybackClient(http, gateway, all);
  }

  PlaybackClient withKey(String key) {
    return with("Authorization", "Bearer " + key);
  }

  JsonNode send(String method, String path) throws IOException, InterruptedException {
    return exchange(method, path, HttpRequest.BodyPublishers.noBody());
  }

  JsonNode send(String method, String path, Object body) throws IOException, InterruptedException {
    return with("Content-Type", "application/json")
        .exchange(method, path, HttpRequest.BodyPublishers.ofString(Json.tree(body).toString()));
  }

  private JsonNode exchange(String method, String path, HttpRequest.BodyPublisher body)
      throws IOException, InterruptedException {
    var request = HttpRequest.newBuilder(gateway.resolve(path)).method(method, body);
    headers.forEach(request::header);
    try {
      // A request's own timeout ends with the headers, and a held response sends those early.
      var response =
          http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
              .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
              .get();
      if (response.statusCode() == 503) {
        throw new UnavailableException(
            "%s %s got 503: %s".formatted(method, path, response.body()));
      }
      if (response.statusCode() >= 300) {
        throw new IOException(
            "%s %s got %d: %s".formatted(method, path, response.statusCode(), response.body()));
      }
      return Json.MAPPER.readTree(response.body());
    } catch (ExecutionException e) {
      throw new IOException("%s %s got no response: %s".formatted(method, path, e.getCause()), e);
    }
  }

  static String encode(String segment) {
    return URLEncoder.encode(segment, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
