package io.signalbox.bench.partitions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.signalbox.boot.postgres.Pause;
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
final class Door {
  static final int PORT = 8080;
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration PATIENCE = Duration.ofSeconds(6);
  private static final Duration PAUSE = Duration.ofMillis(250);
  private static final List<Place> NODES = Place.nodes().toList();

  private final HttpClient client =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(Duration.ofSeconds(2))
          .build();
  private final String key;
  private final long deadline;
  private final Map<String, Integer> unwanted = new ConcurrentSkipListMap<>();

  /** An HTTP request. A request without a body only reads. */
  record Request(String method, String path, String body, String type, String key) {
    static Request post(String path, String body, String key) {
      return new Request("POST", path, body, "application/json", key);
    }

    static Request get(String path) {
      return new Request("GET", path, "", "", "");
    }
  }

  record Answer(int status, JsonNode body) {}

  Door(String key, Duration patience) {
    this.key = key;
    this.deadline = System.nanoTime() + patience.toNanos();
  }

  /** Returns whether the overall deadline has passed. */
  boolean closed() {
    return System.nanoTime() > deadline;
  }

  /** Returns how often each unexpected status was received. */
  Map<String, Integer> unwanted() {
    return new TreeMap<>(unwanted);
  }

  /** Retries until the response has one of these statuses. Returns empty after the deadline. */
  Optional<Answer> insist(Request request, Set<Integer> wanted) throws IOException {
    return insist(() -> ask(request), it -> wanted.contains(it.status()));
  }

  /** Retries on this node until the response satisfies the predicate. */
  Optional<Answer> insist(Place node, Request request, Predicate<Answer> wanted)
      throws IOException {
    return insist(() -> ask(node, request), wanted);
  }

  private interface Asking {
    Optional<Answer> ask() throws IOException;
  }

  private Optional<Answer> insist(Asking asking, Predicate<Answer> wanted) throws IOException {
    while (!closed()) {
      Optional<Answer> answer = asking.ask();
      if (answer.filter(wanted).isPresent()) {
        return answer;
      }
      unwanted.merge(
          answer.map(it -> Integer.toString(it.status())).orElse("none"), 1, Integer::sum);
      long pause = PAUSE.toMillis();
      Pause.of(Duration.ofMillis(pause + ThreadLocalRandom.current().nextLong(pause)));
    }
    return Optional.empty();
  }

  /** Sends the request once to a random node. */
  Optional<Answer> ask(Request request) throws IOException {
    return ask(NODES.get(ThreadLocalRandom.current().nextInt(NODES.size())), request);
  }

  Optional<Answer> ask(Place node, Request request) throws IOException {
    HttpRequest.Builder builder =
        HttpRequest.newBuilder(URI.create("http://" + node.address() + ":" + PORT + request.path()))
            .timeout(PATIENCE)
            .header("Authorization", "Bearer " + key)
            .method(request.method(), HttpRequest.BodyPublishers.ofString(request.body()));
    if (!request.type().isEmpty()) {
      builder.header("Content-Type", request.type());
    }
    if (!request.key().isEmpty()) {
      builder.header("Idempotency-Key", request.key());
    }
    try {
      HttpResponse<String> answer =
          client.send(builder.build(), HttpResponse.BodyHandlers.ofString());
      return Optional.of(new Answer(answer.statusCode(), JSON.readTree(answer.body())));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while asking " + node.text());
    } catch (IOException noAnswer) {
      return Optional.empty();
    }
  }
}
