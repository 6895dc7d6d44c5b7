package io.signalbox.bench.hostile;

import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.GatewayProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs that are not malicious but use as many resources as they can, plus a client that reads the
 * largest history.
 */
final class ResourceHeavyRuns {
  private static final String HEAVY = "pages";

  private static final Map<String, String> KINDS =
      Map.of(
          "loops",
          "for: {each: i, in: '${ [range(50000)] }'}, do: [{s: {set: {n: '${ $i }'}}}]",
          "values",
          "for: {each: i, in: '${ [range(60)] }'},"
              + " do: [{s: {set: {x: '${ \"\\($i)\" + (\"y\" * 2000000) }'}}}]",
          "depths",
          "for: {each: i, in: '${ [range(300)] }'},"
              + " do: [{s: {set: {x: '${ reduce range(300) as $n ($i; [.]) }'}}}]",
          "patterns",
          "for: {each: i, in: '${ [range(300)] }'},"
              + " do: [{s: {set: {x: '${ (\"a\" * 400) | test(\"a*a*b\") }'}}}]",
          HEAVY,
          "for: {each: i, in: '${ [range(100)] }'},"
              + " do: [{s: {set: {x: '${ \"y\" * 3000000 }'}}}, {w: {wait: {milliseconds: 1}}}]");

  private final GatewayProcess server;
  private final String name;
  private final List<String> runs = new ArrayList<>();
  private final AtomicBoolean reading = new AtomicBoolean(true);
  private final AtomicLong pages = new AtomicLong();

  /** Nothing begins yet; {@code name} is in the runs' ids. */
  ResourceHeavyRuns(GatewayProcess server, String name) throws IOException {
    this.server = server;
    this.name = name;
    try (BenchHttpConnection wire = server.connect()) {
      for (Map.Entry<String, String> kind : KINDS.entrySet()) {
        wire.deploy(
            "document: {dsl: '1.0.3', namespace: bench, name: %s, version: '1.0.0'}\ndo: [{all: {%s}}]\n"
                .formatted(kind.getKey(), kind.getValue()));
      }
    }
  }

  /** Starts so many, as many of each kind, and reads pages until {@link #stopReading}. */
  void begin(int count) throws IOException {
    try (BenchHttpConnection wire = server.connect()) {
      for (int i = 0; i < count; i++) {
        String kind = KINDS.keySet().stream().sorted().toList().get(i % KINDS.size());
        String id = name + "-" + kind + "-" + i;
        BenchHttpConnection.Response answer =
            wire.post(
                "/v1/runs",
                "{\"id\": \"%s\", \"workflow\": {\"namespace\": \"bench\", \"name\": \"%s\"}}"
                    .formatted(id, kind),
                "application/json");
        if (answer.status() != 201) {
          throw new IOException("A run request received an unexpected response: " + answer);
        }
        runs.add(id);
      }
    }
    String heavy = runs.stream().filter(id -> id.contains(HEAVY)).findFirst().orElseThrow();
    Thread.startVirtualThread(() -> read("/v1/runs/" + heavy + "/history?limit=500"));
  }

  private void read(String path) {
    try (BenchHttpConnection wire = server.connect()) {
      while (reading.get()) {
        if (wire.get(path).status() == 200) {
          pages.incrementAndGet();
        }
      }
    } catch (IOException e) {
      // the server has ended, which the benchmark sees for itself
    }
  }

  /** Pages read so far; no more are. */
  long stopReading() {
    reading.set(false);
    return pages.get();
  }

  /** Cancels all runs. */
  void cancel() throws IOException {
    stopReading();
    try (BenchHttpConnection wire = server.connect()) {
      for (String run : runs) {
        wire.post("/v1/runs/" + run + "/cancel", "{}", "application/json");
      }
    }
  }

  /** Counts the runs that have completed or faulted. */
  int ended() throws IOException {
    int ended = 0;
    try (BenchHttpConnection wire = server.connect()) {
      for (String run : runs) {
        String body = wire.get("/v1/runs/" + run).body();
        ended +=
            body.contains("\"status\":\"completed\"") || body.contains("\"status\":\"faulted\"")
                ? 1
                : 0;
      }
    }
    return ended;
  }
}
