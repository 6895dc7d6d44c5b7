package io.signalbox.runtime.tokens;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Reads an issuer's discovery document and sends requests to the issuer. Requests are limited in
 * time and size, and go to no other party.
 */
record Discovery(Issuer issuer, TokenSettings settings, HttpClient http) {
  private static final String PLACE = "/.well-known/openid-configuration";

  /** Returns an endpoint that the discovery document names. */
  URI place(String name) throws IOException {
    URI at = URI.create(issuer.name().replaceAll("/+$", "") + PLACE);
    JsonNode document = json(get(at), at);
    if (!document.path("issuer").asText().equals(issuer.name())) {
      throw new IOException(at + " is the document of another issuer");
    }
    URI place = URI.create(document.path(name).asText());
    if (!Issuer.safe(place)) {
      throw new IOException(name + " in " + at + " must be https, or http on loopback");
    }
    return place;
  }

  static JsonNode json(String text, URI at) throws IOException {
    try {
      return Json.MAPPER.readTree(text);
    } catch (JsonProcessingException e) {
      throw new IOException("the response from " + at + " is not JSON", e);
    }
  }

  String get(URI at) throws IOException {
    return body(HttpRequest.newBuilder(at));
  }

  /** Returns the body of a successful response, and throws for any other. */
  String body(HttpRequest.Builder unsent) throws IOException {
    HttpRequest request =
        unsent.timeout(settings.timeout()).header("Accept", "application/json").build();
    URI at = request.uri();
    CompletableFuture<String> answer =
        http.sendAsync(request, HttpResponse.BodyHandlers.ofInputStream())
            .thenApplyAsync(it -> read(at, it), http.executor().orElseThrow());
    try {
      // This timeout covers the whole exchange. The request's own timeout ends when the headers
      // arrive.
      return answer.get(settings.timeout().toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw new IOException(String.valueOf(e.getCause()), e);
    } catch (TimeoutException e) {
      throw new IOException(at + " does not answer within " + settings.timeout(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } finally {
      answer.cancel(true);
    }
  }

  private String read(URI at, HttpResponse<InputStream> response) {
    try (InputStream in = response.body()) {
      if (response.statusCode() != 200) {
        throw new UncheckedIOException(new IOException(at + " answers " + response.statusCode()));
      }
      byte[] bytes = in.readNBytes((int) Math.min(Integer.MAX_VALUE - 8, settings.bytes() + 1));
      if (bytes.length > settings.bytes()) {
        throw new UncheckedIOException(
            new IOException(at + " answers with more than " + settings.bytes() + " bytes"));
      }
      return new String(bytes, StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
