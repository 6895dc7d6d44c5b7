package io.signalbox.runtime.access.oidc;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.signalbox.protocol.access.IssuerError;
import io.signalbox.protocol.support.json.UntrustedJson;
import io.signalbox.protocol.support.net.OutboundClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;

/**
 * Reads an issuer's discovery document and sends requests to the issuer. Requests are limited in
 * time and size, and go to no other party.
 */
record OidcDiscovery(OidcIssuer issuer, TokenSettings settings, OutboundClient http) {
  private static final String DISCOVERY_PATH = "/.well-known/openid-configuration";

  /** Returns the discovery document. */
  JsonNode document() throws IOException {
    URI uri = URI.create(issuer.name().replaceAll("/+$", "") + DISCOVERY_PATH);
    JsonNode document = parseJson(get(uri), uri);
    if (!document.path("issuer").asText().equals(issuer.name())) {
      throw new IOException(uri + " is the document of another issuer");
    }
    return document;
  }

  /** Returns an endpoint that the discovery document names. */
  URI endpoint(String name) throws IOException {
    return endpoint(document(), name);
  }

  URI endpoint(JsonNode document, String name) throws IOException {
    URI endpoint = URI.create(document.path(name).asText());
    if (!OidcIssuer.isSecure(endpoint)) {
      throw new IOException(name + " of " + issuer.name() + " must be https, or http on loopback");
    }
    return endpoint;
  }

  static JsonNode parseJson(String text, URI uri) throws IOException {
    try {
      return UntrustedJson.READER.readTree(text);
    } catch (JsonProcessingException e) {
      throw new IOException("the response from " + uri + " is not JSON", e);
    }
  }

  String get(URI uri) throws IOException {
    return send(HttpRequest.newBuilder(uri));
  }

  /** Returns the body of a successful response, and throws for any other. */
  String send(HttpRequest.Builder builder) throws IOException {
    HttpRequest request = builder.header("Accept", "application/json").build();
    var asText = HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8);
    var bounded = HttpResponse.BodyHandlers.limiting(asText, settings.maxResponseBytes());
    HttpResponse<String> response;
    try {
      response = http.send(request, bounded, settings.timeout());
    } catch (IOException e) {
      throw new IOException(request.uri() + " cannot be read: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
    if (response.statusCode() != 200) {
      throw failure(request.uri(), response.statusCode(), response.body());
    }
    return response.body();
  }

  private static IOException failure(URI uri, int status, String body) {
    JsonNode error;
    try {
      error = parseJson(body, uri);
    } catch (IOException _) {
      error = MissingNode.getInstance();
    }
    String said =
        IssuerError.describe(
            error.path("error").asText(), error.path("error_description").asText());
    return (status == 400 || status == 401) && !said.isEmpty()
        ? new RefusedException(status, error.path("error").asText(), said)
        : new StatusException(status, (uri + " answers " + status + " " + said).strip());
  }

  /** The issuer answered with a status other than 200. */
  static class StatusException extends IOException {
    private final int status;

    StatusException(int status, String message) {
      super(message);
      this.status = status;
    }

    boolean isTemporary() {
      return status >= 500 || status == 429 || status == 408;
    }
  }

  /** The issuer refused a request, and would refuse it again. The message is the issuer's own. */
  static final class RefusedException extends StatusException {
    private final String error;

    RefusedException(int status, String error, String message) {
      super(status, message);
      this.error = error;
    }

    boolean endsGrant() {
      return IssuerError.endsGrant(error);
    }
  }
}
