package io.signalbox.bench.kit;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.boot.postgres.Pause;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/** A client that retries on a random node when a node is unreachable or busy. */
public record Insisting(Supplier<List<Server>> servers) {
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  private interface Request {
    Wire.Answer on(Wire wire) throws IOException;
  }

  public static Insisting of(Nodes nodes) {
    return new Insisting(() -> nodes.running().stream().map(Nodes.Node::server).toList());
  }

  public JsonNode get(String path) throws IOException {
    return ask(it -> it.get(path));
  }

  public JsonNode put(String path, Object body) throws IOException {
    return ask(it -> it.put(path, Json.tree(body).toString()));
  }

  /** Posts the body. A conflict is treated as the success of an earlier attempt. */
  public JsonNode post(String path, Object body) throws IOException {
    return ask(it -> it.post(path, Json.tree(body).toString(), "application/json"));
  }

  /** Returns the items of all pages. */
  public List<JsonNode> all(String path) throws IOException {
    List<JsonNode> items = new ArrayList<>();
    for (String cursor = "0"; !cursor.isEmpty(); ) {
      JsonNode page = get(path + "?limit=500&cursor=" + cursor);
      page.path("items").forEach(items::add);
      cursor = page.path("nextCursor").asText();
    }
    return items;
  }

  private JsonNode ask(Request request) throws IOException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      List<Server> all = servers.get();
      Wire.Answer answer;
      try (Wire wire = all.get(ThreadLocalRandom.current().nextInt(all.size())).connect()) {
        answer = request.on(wire);
      } catch (IOException e) {
        answer = new Wire.Answer(503, e.toString());
      }
      if (answer.status() < 300 || answer.status() == 409) {
        return Json.MAPPER.readTree(answer.body());
      }
      if (answer.status() != 503 || System.nanoTime() > deadline) {
        throw new IOException("The gateway returned an unexpected response: " + answer);
      }
      Pause.of(Duration.ofMillis(200));
    }
  }
}
