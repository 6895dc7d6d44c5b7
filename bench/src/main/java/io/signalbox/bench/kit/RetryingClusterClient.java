package io.signalbox.bench.kit;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.boot.postgres.RetryPause;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/** A client that retries on a random node when a node is unreachable or busy. */
public record RetryingClusterClient(Supplier<List<GatewayProcess>> servers) {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private interface Request {
    BenchHttpConnection.Response send(BenchHttpConnection connection) throws IOException;
  }

  public static RetryingClusterClient of(BenchCluster nodes) {
    return new RetryingClusterClient(
        () -> nodes.running().stream().map(BenchCluster.Node::startServer).toList());
  }

  public JsonNode get(String path) throws IOException {
    return sendWithRetry(it -> it.get(path));
  }

  public JsonNode put(String path, Object body) throws IOException {
    return sendWithRetry(it -> it.put(path, Json.tree(body).toString()));
  }

  /** Posts the body. A conflict is treated as the success of an earlier attempt. */
  public JsonNode post(String path, Object body) throws IOException {
    return sendWithRetry(it -> it.post(path, Json.tree(body).toString(), "application/json"));
  }

  /** Returns the items of all pages. */
  public List<JsonNode> getAllPages(String path) throws IOException {
    List<JsonNode> items = new ArrayList<>();
    for (String cursor = "0"; !cursor.isEmpty(); ) {
      JsonNode page = get(path + "?limit=500&cursor=" + cursor);
      page.path("items").forEach(items::add);
      cursor = page.path("nextCursor").asText();
    }
    return items;
  }

  private JsonNode sendWithRetry(Request request) throws IOException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      List<GatewayProcess> available = servers.get();
      BenchHttpConnection.Response response;
      try (BenchHttpConnection connection =
          available.get(ThreadLocalRandom.current().nextInt(available.size())).connect()) {
        response = request.send(connection);
      } catch (IOException e) {
        response = new BenchHttpConnection.Response(503, e.toString());
      }
      if (response.status() < 300 || response.status() == 409) {
        return Json.MAPPER.readTree(response.body());
      }
      if (response.status() != 503 || System.nanoTime() > deadline) {
        throw new IOException("The gateway returned an unexpected response: " + response);
      }
      RetryPause.of(Duration.ofMillis(200));
    }
  }
}
