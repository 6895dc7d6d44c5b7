package io.signalbox.bench.scale;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.LatencyRecorder;
import io.signalbox.boot.postgres.RetryPause;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Measures how long approvals and timers wait for the background work of an idle cluster. */
record BackgroundDelayMeter(GatewayGroup gateways, int samples) {
  /** These flags unload a waiting run soon, so that its timer depends on the waker. */
  static final List<String> FLAGS =
      List.of("-Dsignalbox.runtime.runs.idle-timeout=2s", "-Dsignalbox.runtime.runs.keep-awake=1s");

  private static final int WARM_UP_TIMERS = 6;
  private static final Duration TIMER = Duration.ofSeconds(8);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** The journal's reader is idle again after this pause, which is no multiple of a poll's. */
  private static final Duration PAUSE = Duration.ofMillis(1_270);

  /** Returns the times from the start of a run until its approval is listed. */
  LatencyRecorder approvals() throws IOException {
    deploy("approval", "{call: approval, with: {title: Go, approvers: ['role:admin']}}");
    LatencyRecorder delays = new LatencyRecorder();
    for (int i = 0; i < samples; i++) {
      RetryPause.of(PAUSE);
      String run = start("approval", i);
      long startedAt = System.nanoTime();
      var _ = await("/v1/approvals?run=" + run, "/items/0");
      delays.add(System.nanoTime() - startedAt);
    }
    return delays;
  }

  /** Returns how late the timers of unloaded runs fire. */
  LatencyRecorder timers() throws IOException {
    deploy("timer", "{wait: " + TIMER + "}");
    // A node's first recovery of a run loads many classes.
    var _ = measureTimers(WARM_UP_TIMERS);
    return measureTimers(samples);
  }

  private LatencyRecorder measureTimers(int count) throws IOException {
    List<String> runs = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      runs.add(start("timer", i));
      RetryPause.of(PAUSE);
    }
    // Reading a run would load it.
    RetryPause.of(TIMER.plusSeconds(2));
    LatencyRecorder delays = new LatencyRecorder();
    for (String id : runs) {
      JsonNode run = await("/v1/runs/" + id, "/endedAt");
      Instant due = Instant.parse(run.path("startedAt").asText()).plus(TIMER);
      delays.add(Duration.between(due, Instant.parse(run.path("endedAt").asText())).toNanos());
    }
    return delays;
  }

  private void deploy(String name, String task) throws IOException {
    try (BenchHttpConnection client = gateways.connect(0)) {
      client.deploy(
          """
          document: {dsl: '1.0.3', namespace: bench, name: %s, version: '1.0.0'}
          do: [{only: %s}]
          """
              .formatted(name, task));
    }
  }

  private String start(String workflow, int node) throws IOException {
    try (BenchHttpConnection client = gateways.connect(node)) {
      String body =
          Json.tree(Map.of("workflow", Map.of("namespace", "bench", "name", workflow))).toString();
      return Json.MAPPER
          .readTree(client.post("/v1/runs", body, "application/json").body())
          .required("id")
          .asText();
    }
  }

  private JsonNode await(String path, String pointer) throws IOException {
    long startedAt = System.nanoTime();
    try (BenchHttpConnection client = gateways.connect(0)) {
      while (System.nanoTime() - startedAt < TIMEOUT.toNanos()) {
        JsonNode body = Json.MAPPER.readTree(client.get(path).body());
        if (!body.at(pointer).isMissingNode()) {
          return body;
        }
        RetryPause.of(Duration.ofMillis(20));
      }
    }
    throw new IOException(path + " did not show " + pointer + " in time.");
  }
}
