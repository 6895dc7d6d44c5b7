package io.signalbox.bench.promise;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.signalbox.bench.promise.Evidence.Reply;
import io.signalbox.bench.promise.Evidence.Status;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Sends requests to random nodes of a cluster, and keeps track of whether a request may have been
 * applied. It is thread-safe.
 */
public final class ClusterAccess {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

  private final HttpClient client =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .executor(Runnable::run)
          .connectTimeout(CONNECT_TIMEOUT)
          .build();
  private final Supplier<List<URI>> nodes;
  private final String adminKey;

  /** How long a request is tried. A request that reached no node is always sent again. */
  enum Persistence {
    /** For a request that must not be repeated. */
    ONCE(Duration.ofSeconds(10), Duration.ofSeconds(40)),
    /** For a look at the waits, which the next step repeats anyway. */
    GLANCE(Duration.ofSeconds(2), Duration.ofSeconds(8)),
    /** For a step that is harmless to repeat. */
    BRIEF(Duration.ofSeconds(20), Duration.ofSeconds(15)),
    /** For the set-up and the readers. */
    EXTENDED(Duration.ofMinutes(2), Duration.ofSeconds(40)),
    /** For the check of the whole journal. */
    LONG(Duration.ofMinutes(2), Duration.ofMinutes(15));

    private final Duration retryFor;
    private final Duration timeout;

    Persistence(Duration retryFor, Duration timeout) {
      this.retryFor = retryFor;
      this.timeout = timeout;
    }
  }

  /**
   * The last answer to a request.
   *
   * @param code the HTTP status, or 0 if there was no answer
   * @param session the header {@code Mcp-Session-Id}
   */
  record Response(Status status, int code, String text, String session) {
    boolean isOk() {
      return status == Status.ACCEPTED;
    }

    /** Returns the body, or the last event of a stream. */
    JsonNode json() {
      int last = text.lastIndexOf("data:");
      boolean isStream = last >= 0 && !text.stripLeading().startsWith("{");
      try {
        return Json.MAPPER.readTree(isStream ? text.substring(last + "data:".length()) : text);
      } catch (JsonProcessingException e) {
        return MissingNode.getInstance();
      }
    }
  }

  public ClusterAccess(Supplier<List<URI>> nodes, String adminKey) {
    this.nodes = nodes;
    this.adminKey = adminKey;
  }

  /** Verifies the tenant's journal and audit log, and returns the findings. */
  public List<String> verify() {
    Response answer = send(Persistence.LONG, adminKey, "GET /v1/audit/verify", Map.of());
    return answer.json().path("valid").asBoolean()
        ? List.of()
        : List.of("The audit log does not verify: " + answer.code() + " " + answer.text());
  }

  /** Turns on the separation of teams for the whole tenant. */
  public void separateTeams() throws IOException {
    require("PUT /v1/access-settings", Map.of("separation", "teams"));
  }

  String adminKey() {
    return adminKey;
  }

  /** Sends an administrator's request that has to succeed. */
  JsonNode require(String line, Object body) throws IOException {
    return require(adminKey, line, body);
  }

  JsonNode require(String key, String line, Object body) throws IOException {
    Response answer = send(Persistence.EXTENDED, key, line, body);
    if (!answer.isOk()) {
      throw new IOException("%s got %d: %s".formatted(line, answer.code(), answer.text()));
    }
    return answer.json();
  }

  /** Returns the items of all pages. The path ends with {@code ?} or {@code &}. */
  List<JsonNode> readAll(String key, String path, String cursorName) throws IOException {
    List<JsonNode> items = new ArrayList<>();
    String cursor = "";
    while (true) {
      String from = cursor.isEmpty() ? "" : cursorName + "=" + encode(cursor);
      JsonNode page = require(key, "GET " + (path + from).replaceAll("[?&]$", ""), Map.of());
      if (!page.path("unreadable").isEmpty()) {
        throw new IOException(path + " has unreadable items: " + page.path("unreadable"));
      }
      page.path("items").forEach(items::add);
      cursor = page.path("nextCursor").asText("");
      if (cursor.isEmpty() || page.path("items").isEmpty()) {
        return items;
      }
    }
  }

  /**
   * Sends a request.
   *
   * @param line a method and a path
   * @param headers names and values in turn
   */
  Response send(Persistence persistence, String key, String line, Object body, String... headers) {
    long deadline = System.nanoTime() + persistence.retryFor.toNanos();
    boolean mayBeApplied = false;
    for (long pause = 200; ; pause = Math.min(pause * 2, 4000)) {
      Response answer = sendOnce(request(key, line, body, headers), persistence.timeout);
      mayBeApplied |= answer.status() == Status.UNKNOWN;
      boolean isFinal =
          answer.status() == Status.UNKNOWN ? persistence == Persistence.ONCE : answer.code() != 0;
      if (isFinal || System.nanoTime() > deadline) {
        Status status = mayBeApplied && !answer.isOk() ? Status.UNKNOWN : answer.status();
        return new Response(status, answer.code(), answer.text(), answer.session());
      }
      pause(Duration.ofMillis(pause));
    }
  }

  private HttpRequest request(String key, String line, Object body, String... headers) {
    List<URI> all = nodes.get();
    String node = all.get(ThreadLocalRandom.current().nextInt(all.size())).toString();
    String[] parts = line.split(" ", 2);
    boolean hasBody = parts[0].startsWith("P");
    var request =
        HttpRequest.newBuilder(URI.create(node.replaceAll("/+$", "") + parts[1]))
            .header("Authorization", "Bearer " + key)
            .header(
                "Content-Type",
                line.equals("POST /v1/events")
                    ? "application/cloudevents+json"
                    : "application/json")
            .method(
                parts[0],
                hasBody
                    ? HttpRequest.BodyPublishers.ofString(Json.tree(body).toString())
                    : HttpRequest.BodyPublishers.noBody());
    return (headers.length == 0 ? request : request.headers(headers)).build();
  }

  private Response sendOnce(HttpRequest request, Duration timeout) {
    var pending = client.sendAsync(request, HttpResponse.BodyHandlers.ofString());
    try {
      HttpResponse<String> answer = pending.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      int code = answer.statusCode();
      String session = answer.headers().firstValue("Mcp-Session-Id").orElse("");
      Response open = new Response(Status.UNKNOWN, code, answer.body(), session);
      if (code == 408 || (code >= 500 && !open.json().path("code").asText().equals("frozen"))) {
        return open;
      }
      return new Response(
          code < 300 ? Status.ACCEPTED : Status.REFUSED, code, open.text(), session);
    } catch (ExecutionException e) {
      boolean isUnsent =
          e.getCause() instanceof ConnectException
              || e.getCause() instanceof HttpConnectTimeoutException;
      return new Response(isUnsent ? Status.REFUSED : Status.UNKNOWN, 0, e.toString(), "");
    } catch (TimeoutException e) {
      pending.cancel(true);
      return new Response(Status.UNKNOWN, 0, "There was no answer within " + timeout + ".", "");
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  /** A step of several requests is acknowledged only if all of them were. */
  static Reply combine(List<Response> answers) {
    boolean isRefused = answers.stream().allMatch(it -> it.status() == Status.REFUSED);
    return answers.stream()
        .filter(it -> !it.isOk())
        .findFirst()
        .map(it -> new Reply(isRefused ? Status.REFUSED : Status.UNKNOWN, "", it.text()))
        .orElse(new Reply(Status.ACCEPTED, "", ""));
  }

  static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  static void pause(Duration duration) {
    try {
      Thread.sleep(duration);
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  private static CancellationException interrupted() {
    Thread.currentThread().interrupt();
    return new CancellationException("The history was interrupted.");
  }
}
