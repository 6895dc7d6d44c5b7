package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.support.net.NetworkFailure;
import io.signalbox.protocol.support.net.OutboundClient;
import io.signalbox.protocol.support.net.OutboundProxy;
import io.signalbox.protocol.support.net.ProxyServer;
import io.signalbox.protocol.support.net.RequestNotSentException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The HTTP client that the CLI uses to call the server. Every request except an event stream has a
 * timeout, and an error response is thrown as a {@link CliException}.
 */
public final class GatewayClient implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final String JSON = "application/json";

  private final OutboundClient http;
  private final URI baseUri;
  private final Optional<String> key;

  public GatewayClient(URI baseUri, Optional<String> key) {
    this.baseUri = baseUri;
    this.key = key;
    var http1 = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    this.http = new OutboundClient(http1.connectTimeout(Duration.ofSeconds(10)));
  }

  /** A read that a busy gateway has not answered is repeated twice. */
  public JsonNode get(String path) throws CliException {
    for (int attempt = 1; ; attempt++) {
      try {
        return send(newRequest(path).header("Accept", JSON), "GET " + path);
      } catch (CliException e) {
        if (e.status() != 503 || attempt == 3) {
          throw e;
        }
        PollDelay.sleep(Duration.ofSeconds(attempt));
      }
    }
  }

  /** Returns the response, or nothing if the gateway answers with this status. */
  public Optional<JsonNode> getUnless(int status, String path) throws CliException {
    try {
      return Optional.of(get(path));
    } catch (CliException e) {
      if (e.status() != status) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** Returns the response, or an empty object after any failure, such as a lack of permission. */
  public JsonNode getOrEmpty(String path) {
    try {
      return get(path);
    } catch (CliException _) {
      return CliJson.object();
    }
  }

  /** Returns the items of all pages of a list. It fails if the gateway could not read one. */
  public List<JsonNode> getAll(String path) throws CliException {
    List<JsonNode> items = new ArrayList<>();
    QueryString next = QueryString.empty();
    do {
      JsonNode page =
          get(path + (path.contains("?") ? next.text().replace('?', '&') : next.text()));
      if (!page.path("unreadable").isEmpty()) {
        throw CliException.local(
            "The gateway cannot read some items of " + path + ": " + page.path("unreadable"),
            "See the server log with `signalbox server logs`.");
      }
      page.path("items").forEach(items::add);
      next =
          QueryString.empty()
              .with("cursor", Optional.ofNullable(page.path("nextCursor").textValue()));
    } while (!next.text().isEmpty());
    return items;
  }

  /** Returns the body of a response that is not JSON. */
  public String getText(String path) throws CliException {
    return exchange(newRequest(path), "GET " + path);
  }

  public JsonNode post(String path, JsonNode body) throws CliException {
    return post(path, JSON, body.toString());
  }

  /** Sends a POST request with a new idempotency key. */
  public JsonNode post(String path, String type, String body) throws CliException {
    var request = newRequest(path).header("Content-Type", type);
    request.header("Idempotency-Key", UUID.randomUUID().toString());
    return send(request.POST(BodyPublishers.ofString(body)), "POST " + path);
  }

  public JsonNode put(String path, JsonNode body) throws CliException {
    return send(
        newRequest(path).header("Content-Type", JSON).PUT(BodyPublishers.ofString(body.toString())),
        "PUT " + path);
  }

  JsonNode patch(String path, JsonNode body) throws CliException {
    HttpRequest.Builder request = newRequest(path).header("Content-Type", JSON);
    return send(request.method("PATCH", BodyPublishers.ofString(body.toString())), "PATCH " + path);
  }

  /** Sends a POST request that changes nothing, so the gateway need not store its response. */
  public JsonNode query(String path, JsonNode body) throws CliException {
    HttpRequest.Builder request = newRequest(path).header("Content-Type", JSON);
    return send(request.POST(BodyPublishers.ofString(body.toString())), "POST " + path);
  }

  public JsonNode delete(String path) throws CliException {
    return send(newRequest(path).method("DELETE", BodyPublishers.noBody()), "DELETE " + path);
  }

  /** Returns the Server-Sent Events after an ID. The gateway writes their data on one line. */
  Stream<JsonNode> stream(String path, String after) throws CliException, IOException {
    HttpRequest.Builder builder = newRequest(path).header("Accept", "text/event-stream");
    HttpRequest request = builder.header("Last-Event-ID", after).build();
    try {
      HttpResponse<Stream<String>> response = http.send(request, BodyHandlers.ofLines());
      if (response.statusCode() == 200) {
        Stream<String> dataLines = response.body().filter(it -> it.startsWith("data:"));
        return dataLines.map(it -> CliJson.parseLenient(it.substring("data:".length())));
      }
      try (Stream<String> lines = response.body()) {
        String text = String.join("\n", lines.toList());
        throw failure(response.statusCode(), text, "GET " + path);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  /** Returns whether the server's readiness check succeeds. */
  public boolean isReady() {
    HttpRequest request =
        HttpRequest.newBuilder(resolve("/health/ready")).timeout(Duration.ofSeconds(2)).build();
    try {
      return http.send(request, BodyHandlers.discarding()).statusCode() == 200;
    } catch (IOException unreachable) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Sends a request as it is, and returns the response whatever its status. */
  public HttpResponse<InputStream> forward(HttpRequest request) throws CliException {
    return exchange(request, BodyHandlers.ofInputStream());
  }

  /** Returns the base URL without a slash at its end. */
  public String url() {
    return baseUri.toString().replaceAll("/+$", "");
  }

  public Optional<String> key() {
    return key;
  }

  /** Appends the path to the base URL, which may have a path of its own. */
  public URI resolve(String path) {
    return baseUri.resolve(baseUri.getRawPath().replaceAll("/+$", "") + path);
  }

  private HttpRequest.Builder newRequest(String path) {
    HttpRequest.Builder request = HttpRequest.newBuilder(resolve(path));
    request.method("GET", BodyPublishers.noBody()); // Only a request with a publisher is observed.
    key.ifPresent(bearer -> request.header("Authorization", "Bearer " + bearer));
    return request;
  }

  /** Sends a request whose errors name the request line. */
  public JsonNode send(HttpRequest.Builder request, String requestLine) throws CliException {
    String text = exchange(request, requestLine);
    JsonNode body = CliJson.parseLenient(text);
    // Otherwise one unreadable value would make a list of approvals look empty.
    if (body.isMissingNode() && text.startsWith("{")) {
      throw CliException.local(
          "The response to " + requestLine + " cannot be read as JSON.",
          "Inspect the resource in the console or through the HTTP API.");
    }
    return body;
  }

  private String exchange(HttpRequest.Builder request, String requestLine) throws CliException {
    var response = exchange(request.timeout(TIMEOUT).build(), BodyHandlers.ofString());
    if (response.statusCode() >= 400) {
      throw failure(response.statusCode(), response.body(), requestLine);
    }
    return response.body();
  }

  /** Without a tunnel, the proxy can answer in the server's place, but has no problem document. */
  private CliException failure(int status, String text, String requestLine) {
    JsonNode body = CliJson.parseLenient(text);
    Optional<ProxyServer> proxy = proxy().filter(_ -> "http".equalsIgnoreCase(baseUri.getScheme()));
    if (proxy.isEmpty() || body.has("title") || body.has("error")) {
      return CliException.fromResponse(status, body, requestLine);
    }
    String summary = "The proxy %s answered HTTP %d for %s".formatted(proxy.get(), status, url());
    if (status < 500) {
      // A command must not take the proxy's 404 or 409 for a fact about a resource.
      return CliException.local(summary + " (" + requestLine + ").", proxyHint());
    }
    String doubt = requestLine.startsWith("GET ") ? "" : " The request may have taken effect.";
    return CliException.fromResponse(status, CliJson.object().put("title", summary), requestLine)
        .withHint(proxyHint() + doubt);
  }

  /** Returns the proxy through which requests reach the server. */
  Optional<ProxyServer> proxy() {
    return OutboundProxy.serverFor(baseUri);
  }

  String proxyHint() {
    return "To reach the server directly, add %s to NO_PROXY.".formatted(baseUri.getHost());
  }

  private <T> HttpResponse<T> exchange(HttpRequest request, HttpResponse.BodyHandler<T> handler)
      throws CliException {
    try {
      return http.send(request, handler);
    } catch (IOException e) {
      if (e instanceof RequestNotSentException || request.method().equals("GET")) {
        throw unreachable(e);
      }
      throw CliException.local(
          "The server at " + baseUri + " did not answer: " + e.getMessage(),
          "The request may have taken effect. Check that before you repeat the command.");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw CliException.local(
          "The command was interrupted while it waited for the server.", "Try again.");
    }
  }

  /** Advises starting a server only if nothing listens at its address. */
  CliException unreachable(Exception cause) {
    Optional<ProxyServer> proxy = proxy();
    if (proxy.isPresent()) {
      return CliException.local(
          "The request for %s did not get through the proxy %s.".formatted(url(), proxy.get()),
          "%s Cause: %s".formatted(proxyHint(), cause.getMessage()));
    }
    boolean isStopped = new NetworkFailure(cause, proxy).isRefused();
    return CliException.local(
        "No server is reachable at " + baseUri + ".",
        isStopped
            ? "Start a server with `signalbox server start`, or set SIGNALBOX_URL to the URL of a running one."
            : "Cause: " + cause.getMessage());
  }

  @Override
  public void close() {
    http.close();
  }
}
