package io.signalbox.bench.partitions;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.partitions.Door.Answer;
import io.signalbox.bench.partitions.Door.Request;
import io.signalbox.bench.partitions.History.Told;
import io.signalbox.boot.postgres.Pause;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/**
 * One run from its client's point of view. The client starts the run, sends the event that it waits
 * for, resolves unknown outcomes as a person would, and waits for the end. Every response is
 * recorded.
 */
record Story(Door door, Outside outside, Consumer<Told> notes) {
  /**
   * A workflow with one tool of each kind, a timer and an event. Calls that certainly failed are
   * retried.
   */
  static final String WORKFLOW =
      """
      document: {dsl: '1.0.3', namespace: bench, name: story, version: '1.0.0'}
      use:
        retries:
          patiently: {delay: {milliseconds: 500}, limit: {attempt: {count: 200}}}
      do:
        - first:
            try:
              - repeatable:
                  call: tool
                  with: {tool: repeatable, arguments: {run: '${ $workflow.id }', step: first}}
            catch: {retry: patiently}
        - rest: {wait: {milliseconds: 400}}
        - second:
            try:
              - probable:
                  call: tool
                  with: {tool: probable, arguments: {run: '${ $workflow.id }', step: second}}
            catch: {retry: patiently}
        - hear:
            listen:
              to:
                one:
                  with: {type: bench.go}
                  correlate: {run: {from: .data.run, expect: '${ $workflow.id }'}}
        - third:
            try:
              - doubtful:
                  call: tool
                  with: {tool: doubtful, arguments: {run: '${ $workflow.id }', step: third}}
            catch: {retry: patiently}
      """;

  /** The tools by name, each with its policy for unknown outcomes. */
  static final Map<String, String> TOOLS =
      Map.of("repeatable", "idempotent", "probable", "probe", "doubtful", "ask");

  private static final List<String> ENDS = List.of("completed", "faulted", "cancelled");
  private static final Duration PACE = Duration.ofMillis(300);
  private static final Duration CAUTION = Duration.ofSeconds(8);

  static String tool(String policy) {
    return """
    {"kind": "http", "description": "Takes effect outside", "risk": "write", "timeout": "PT3S",
     "onUnknownOutcome": "%s",
     "config": {"method": "post", "url": "%s", "idempotencyHeader": "%s",
                "probe": {"url": "%s/{idempotencyKey}"}}}\
    """
        .formatted(policy, Outside.url(), Outside.KEY_HEADER, Outside.url());
  }

  void live(String request) throws IOException {
    String order =
        "{\"workflow\": {\"namespace\": \"bench\", \"name\": \"story\"}, \"input\": {\"request\": \"%s\"}}"
            .formatted(request);
    Optional<Answer> started = door.insist(Request.post("/v1/runs", order, request), Set.of(201));
    if (started.isEmpty()) {
      return;
    }
    String run = started.get().body().path("id").asText();
    notes.accept(new Told.Started(run, request));
    follow(run);
  }

  private void follow(String run) throws IOException {
    Map<String, Long> doubts = new HashMap<>();
    boolean told = false;
    while (!door.closed()) {
      long pace = PACE.toMillis();
      Pause.of(Duration.ofMillis(pace + ThreadLocalRandom.current().nextLong(pace)));
      Optional<Answer> look = door.ask(Request.get("/v1/runs/" + run));
      if (look.filter(it -> it.status() == 404).isPresent()) {
        notes.accept(new Told.Shown(run, "404"));
      }
      if (look.filter(it -> it.status() == 200).isEmpty()) {
        continue;
      }
      String status = look.get().body().path("status").asText();
      if (ENDS.contains(status)) {
        notes.accept(new Told.Shown(run, status));
        return;
      }
      for (JsonNode waiting : look.get().body().path("waitingFor")) {
        String kind = waiting.path("kind").asText();
        if (kind.equals("event") && !told) {
          told = publish(run);
        } else if (kind.equals("outcome")) {
          resolve(run, waiting.path("task").asText(), waiting.path("id").asText(), doubts);
        }
      }
    }
  }

  /** Publishes the event. Half of the clients send it twice, which must have no effect. */
  private boolean publish(String run) throws IOException {
    String event =
        "{\"specversion\":\"1.0\",\"id\":\"%1$s\",\"source\":\"/bench\",\"type\":\"bench.go\",\"data\":{\"run\":\"%1$s\"}}"
            .formatted(run);
    Request request = new Request("POST", "/v1/events", event, "application/cloudevents+json", "");
    boolean taken = door.insist(request, Set.of(202)).isPresent();
    if (taken) {
      notes.accept(new Told.Taken(run, run));
      if (ThreadLocalRandom.current().nextBoolean()) {
        door.ask(request);
      }
    }
    return taken;
  }

  /**
   * Simulates a person who waits until requests are unlikely to be in flight and then reports
   * whether the call's key arrived. A late effect of an earlier call of the same step is not
   * attributed to this call.
   */
  private void resolve(String run, String task, String call, Map<String, Long> doubts)
      throws IOException {
    long since = doubts.computeIfAbsent(call, _ -> System.nanoTime());
    if (System.nanoTime() - since < CAUTION.toNanos()) {
      return;
    }
    String answer =
        "{\"task\": \"%s\", \"call\": \"%s\", \"outcome\": \"%s\", \"reason\": \"looked\"}"
            .formatted(task, call, outside.has(call) ? "succeeded" : "retry");
    door.ask(Request.post("/v1/runs/" + run + "/resolve", answer, ""));
    doubts.remove(call);
  }
}
