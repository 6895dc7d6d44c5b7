package io.signalbox.bench.partitions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.signalbox.boot.postgres.RetryPause;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;

/**
 * Calls the cluster as a well-behaved client does: it uses any node and retries under the same
 * idempotency key until it gets a usable response.
 */
final class PartitionTestClient {
  static final int PORT = 8080;
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(6);
  private static final Duration RETRY_DELAY = Duration.ofMillis(250);
  private static final List<VirtualHost> NODES = VirtualHost.nodes().toList();

  private final HttpClient client =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(Duration.ofSeconds(2))
          .build();
  private final String key;
  private final long deadline;
  private final Map<String, Integer> unexpected = new ConcurrentSkipListMap<>();

  /** An HTTP request. A request without a body only reads. */
  record ApiRequest(String method, String path, String body, String type, String key) {
    static ApiRequest post(String path, String body, String key) {
      return new ApiRequest("POST", path, body, "application/json", key);
    }

    static ApiRequest get(String path) {
      return new ApiRequest("GET", path, "", "", "");
    }
  }

  record ApiResponse(int status, JsonNode body) {}

  PartitionTestClient(String key, Duration timeout) {
    this.key = key;
    this.deadline = System.nanoTime() + timeout.toNanos();
  }

  /** Returns whether the overall deadline has passed. */
  boolean isPastDeadline() {
    return System.nanoTime() > deadline;
  }

  /** Returns how often each unexpected status was received. */
  Map<String, Integer> unexpectedStatuses() {
    return new TreeMap<>(unexpected);
  }

  /** Retries until the response has one of these statuses. Returns empty after the deadline. */
  Optional<ApiResponse> retryUntil(ApiRequest request, Set<Integer> expected) throws IOException {
    return retryUntil(() -> send(request), it -> expected.contains(it.status()));
  }

  /** Retries on this node until the response satisfies the predicate. */
  Optional<ApiResponse> retryUntil(
      VirtualHost node, ApiRequest request, Predicate<ApiResponse> expected) throws IOException {
    return retryUntil(() -> send(node, request), expected);
  }

  private interface Attempt {
    Optional<ApiResponse> send() throws IOException;
  }

  private Optional<ApiResponse> retryUntil(Attempt attempt, Predicate<ApiResponse> expected)
      throws IOException {
    while (!isPastDeadline()) {
      Optional<ApiResponse> response = attempt.send();
      if (response.filter(expected).isPresent()) {
        return response;
      }
      unexpected.merge(
          response.map(it -> Integer.toString(it.status())).orElse("none"), 1, Integer::sum);
      long pause = RETRY_DELAY.toMillis();
      RetryPause.of(Duration.ofMillis(pause + ThreadLocalRandom.current().nextLong(pause)));
    }
    return Optional.empty();
  }

  /** Sends the request once to a random node. */
  Optional<ApiResponse> send(ApiRequest request) throws IOException {
    return send(NODES.get(ThreadLocalRandom.current().nextInt(NODES.size())), request);
  }

  Optional<ApiResponse> send(VirtualHost node, ApiRequest request) throws IOException {
    HttpRequest.Builder builder =
        HttpRequest.newBuilder(URI.create("http://" + node.address() + ":" + PORT + request.path()))
            .timeout(REQUEST_TIMEOUT)
            .header("Authorization", "Bearer " + key)
            .method(request.method(), HttpRequest.BodyPublishers.ofString(request.body()));
    if (!request.type().isEmpty()) {
      builder.header("Content-Type", request.type());
    }
    if (!request.key().isEmpty()) {
      builder.header("Idempotency-Key", request.key());
    }
    try {
      HttpResponse<String> response =
          client.send(builder.build(), HttpResponse.BodyHandlers.ofString());
      return Optional.of(new ApiResponse(response.statusCode(), JSON.readTree(response.body())));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while asking " + node.text());
    } catch (IOException noResponse) {
      return Optional.empty();
    }
  }
}
