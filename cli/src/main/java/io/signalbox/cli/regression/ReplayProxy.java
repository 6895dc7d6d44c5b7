package io.signalbox.cli.regression;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.DisplayFormat;
import io.signalbox.cli.GatewayClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The gateway as an agent under test sees it: a server on loopback that sends the requests for any
 * job to the replay job, and refuses all others. The agent gets a key that works only here, so an
 * address in its code leads neither to a real job nor to a provider.
 */
final class ReplayProxy implements AutoCloseable {
  private static final String LOOPBACK = "127.0.0.1";
  private static final String PROCESS = "Signalbox-Process";
  private static final int MAX_BODY_BYTES = 48 << 20;
  private static final int MAX_REFUSALS = 20;
  private static final int MAX_CAUSE_LENGTH = 300;
  private static final int MAX_PROBLEM_BYTES = 65_536;
  private static final Set<Integer> INVALID_REQUEST = Set.of(400, 413, 415, 422);
  private static final Pattern CONNECTION_HEADER =
      Pattern.compile(
          "(?i)host|connection|keep-alive|content-length|transfer-encoding|expect|upgrade|te|date"
              + "|http2-settings|proxy-.*");

  private final GatewayClient gateway;
  private final OpenedReplay replay;
  private final Duration timeout;
  private final HttpServer server;
  private final ExecutorService requests = Executors.newVirtualThreadPerTaskExecutor();
  private final String key = "replay-" + UUID.randomUUID();
  private final Set<String> refused = new ConcurrentSkipListSet<>();
  private volatile Optional<String> lastRejection = Optional.empty();

  /** Behind a proxy, only this header tells the gateway that an equal call is a second call. */
  private volatile String process = UUID.randomUUID().toString();

  static {
    System.setProperty("sun.net.httpserver.nodelay", "true");
  }

  ReplayProxy(GatewayClient gateway, OpenedReplay replay, Duration timeout) throws IOException {
    this.gateway = gateway;
    this.replay = replay;
    this.timeout = timeout;
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral(LOOPBACK), 0), 128);
    server.setExecutor(requests);
    server.createContext("/", this::handle);
    server.start();
  }

  String url() {
    return "http://" + LOOPBACK + ":" + server.getAddress().getPort();
  }

  String key() {
    return key;
  }

  /** Returns the refused requests that could have changed something. */
  List<String> refusedWrites() {
    return List.copyOf(refused);
  }

  /** Describes the last request that the gateway found invalid. Many clients hide that cause. */
  Optional<String> lastRejection() {
    return lastRejection;
  }

  private void noteRejection(ReplayProxyRoute.Forward route, int status, byte[] body) {
    JsonNode problem = CliJson.parseLenient(new String(body, StandardCharsets.UTF_8));
    String cause = problem.path("detail").asText(problem.at("/error/message").asText(""));
    if (!cause.isBlank()) {
      String excerpt = DisplayFormat.truncate(cause, MAX_CAUSE_LENGTH);
      lastRejection =
          Optional.of(
              "The gateway answered %s %s with %d: %s"
                  .formatted(route.method(), route.path(), status, excerpt));
    }
  }

  private void handle(HttpExchange exchange) throws IOException {
    String method = exchange.getRequestMethod();
    String path = exchange.getRequestURI().getRawPath();
    switch (ReplayProxyRoute.of(method, path, replay)) {
      case ReplayProxyRoute.Forward route -> forward(exchange, route);
      case ReplayProxyRoute.Acknowledge _ -> exchange.sendResponseHeaders(204, -1);
      case ReplayProxyRoute.Refuse _ -> {
        boolean isRead = method.matches("GET|HEAD|OPTIONS");
        if (!isRead && refused.size() < MAX_REFUSALS) {
          refused.add(method + " " + path);
        }
        String detail =
            "%s %s is not available in a replay. Call models and tools through the job."
                .formatted(method, path);
        fail(exchange, isRead ? 404 : 403, detail);
      }
    }
    // After an exception the server drops the connection, so a broken stream never looks complete.
    exchange.close();
  }

  private void forward(HttpExchange exchange, ReplayProxyRoute.Forward route) throws IOException {
    byte[] body = exchange.getRequestBody().readNBytes(MAX_BODY_BYTES + 1);
    if (body.length > MAX_BODY_BYTES) {
      fail(exchange, 413, "A request in a replay may have at most 48 MiB.");
      return;
    }
    HttpResponse<InputStream> response;
    try {
      response = gateway.forward(request(exchange, route, body));
    } catch (CliException | IllegalArgumentException failure) {
      fail(exchange, 502, "The request was not answered: " + withoutKey(failure));
      return;
    }
    response.headers().map().entrySet().stream()
        .filter(it -> !CONNECTION_HEADER.matcher(it.getKey()).matches())
        .forEach(it -> exchange.getResponseHeaders().put(it.getKey(), it.getValue()));
    long length = response.headers().firstValueAsLong("Content-Length").orElse(-1);
    boolean isEmpty = length == 0 || response.statusCode() == 204 || route.method().equals("HEAD");
    exchange.sendResponseHeaders(response.statusCode(), isEmpty ? -1 : Math.max(length, 0));
    try (InputStream in = response.body()) {
      OutputStream out = exchange.getResponseBody();
      if (INVALID_REQUEST.contains(response.statusCode()) && !isEmpty) {
        byte[] problem = in.readNBytes(MAX_PROBLEM_BYTES);
        noteRejection(route, response.statusCode(), problem);
        out.write(problem);
      }
      byte[] buffer = new byte[16_384];
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        out.write(buffer, 0, count);
        out.flush();
      }
    }
  }

  private HttpRequest request(HttpExchange exchange, ReplayProxyRoute.Forward route, byte[] body) {
    String query = exchange.getRequestURI().getRawQuery();
    URI target = gateway.resolve(route.path() + (query == null ? "" : "?" + withKey(query)));
    boolean hasBody = body.length > 0 && !route.method().equals("GET");
    var content = hasBody ? BodyPublishers.ofByteArray(body) : BodyPublishers.noBody();
    HttpRequest.Builder request =
        HttpRequest.newBuilder(target).timeout(timeout).method(route.method(), content);
    exchange.getRequestHeaders().entrySet().stream()
        .filter(it -> !CONNECTION_HEADER.matcher(it.getKey()).matches())
        .forEach(it -> it.getValue().forEach(value -> request.header(it.getKey(), withKey(value))));
    String named = exchange.getRequestHeaders().getFirst(PROCESS);
    if (named != null) {
      process = named;
    }
    return request.setHeader(PROCESS, process).header("Via", "1.1 signalbox-replay").build();
  }

  /** Other credentials stay as they are, so the gateway decides on them. */
  private String withKey(String text) {
    return text.replace(key, gateway.key().orElse(""));
  }

  private String withoutKey(Exception failure) {
    String message = String.valueOf(failure.getMessage());
    return gateway.key().map(it -> message.replace(it, key)).orElse(message);
  }

  /** The body is both a problem document and an error of the model APIs. */
  private static void fail(HttpExchange exchange, int status, String detail) throws IOException {
    var problem = CliJson.object().put("status", status).put("detail", detail);
    problem.putObject("error").put("message", detail);
    byte[] body = problem.toString().getBytes(StandardCharsets.UTF_8);
    boolean isHead = exchange.getRequestMethod().equals("HEAD");
    exchange.getResponseHeaders().set("Content-Type", "application/json");
    exchange.sendResponseHeaders(status, isHead ? -1 : body.length);
    if (!isHead) {
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
    requests.shutdownNow();
  }

  /**
   * What the {@link ReplayProxy} does with a request. No route leads to anything but the replay.
   */
  sealed interface ReplayProxyRoute {
    Pattern ANY_JOB = Pattern.compile("/(?:jobs|replays)/[^/]+(/.*)?");
    Pattern JOB_ENDPOINT =
        Pattern.compile(
            "/mcp/?|/v1beta/.*|(?:/v[12])?/(?:(?:chat/)?completions|responses|messages|embeddings|models"
                + "|moderations|rerank|images|audio)(?:/.*)?");
    Pattern DOT_SEGMENT = Pattern.compile("(?i)(?:/|%2f|%5c)(?:\\.|%2e){1,2}(?:/|%2f|%5c|;|$)");

    /** The request goes to the gateway with this method and path. */
    record Forward(String method, String path) implements ReplayProxyRoute {}

    /** The agent ends its job. The CLI does that later, when the command has exited. */
    record Acknowledge() implements ReplayProxyRoute {}

    /** The request is outside the replay. */
    record Refuse() implements ReplayProxyRoute {}

    /** Routes a request by its method and its path, which is still percent-encoded. */
    static ReplayProxyRoute of(String method, String path, OpenedReplay replay) {
      if (DOT_SEGMENT.matcher(path).find()) {
        return new Refuse();
      }
      Matcher inJob = ANY_JOB.matcher(path);
      boolean namesJob = inJob.matches();
      String endpoint = namesJob ? inJob.group(1) : path;
      if (endpoint == null) {
        return switch (method) {
          case "GET", "PUT" -> new Forward("GET", replay.path());
          case "DELETE" -> new Acknowledge();
          default -> new Refuse();
        };
      }
      if (JOB_ENDPOINT.matcher(endpoint).matches()) {
        return new Forward(method, replay.path() + endpoint);
      }
      boolean isOwnRun = (path + "/").startsWith("/v1/runs/" + replay.run() + "/");
      boolean isAllowed = method.equals("GET") && (isOwnRun || path.startsWith("/health/"));
      return isAllowed ? new Forward(method, path) : new Refuse();
    }
  }
}
