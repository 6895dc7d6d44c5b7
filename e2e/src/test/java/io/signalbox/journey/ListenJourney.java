package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.signalbox.protocol.Json;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests correlated listening for several events, over HTTP and with the real tables. */
class ListenJourney {
  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          "signalbox.runtime.events { max-kept = 10, trim-interval = 500 ms, poll-interval = 500 ms }, signalbox.runtime.runs.idle-timeout = 500 ms");

  private final Client client = GATEWAY.client();
  private final ExternalEventPublisher publisher = new ExternalEventPublisher(client);

  private static long number(String sql) throws Exception {
    try (Connection connection = JournalChainReader.open(GATEWAY.database());
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      rows.next();
      return rows.getLong(1);
    }
  }

  private static void change(String sql) throws Exception {
    try (Connection connection = JournalChainReader.open(GATEWAY.database());
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  @Test
  void eachRunGetsTheEventsOfItsOwnOrder() throws Exception {
    client.deploy(
        "orders",
        """
        do:
          - hear:
              listen:
                to:
                  all:
                    - with: {type: order.paid}
                      correlate: {order: {from: .data.order, expect: '${ .order }'}}
                    - with: {type: order.packed}
                      correlate: {order: {from: .data.order, expect: '${ .order }'}}
        """);
    List<String> orders = List.of("a", "b", "c");
    for (String order : orders) {
      client.start("orders", "id: order-%s\ninput: {order: %s}".formatted(order, order));
    }
    for (String order : orders) {
      client.waiting("order-" + order, "event");
    }
    ArrayNode batch = Json.MAPPER.createArrayNode();
    for (String order : orders) {
      batch.add(
          ExternalEventPublisher.event("paid-" + order, "order.paid", "{order: " + order + "}"));
      batch.add(
          ExternalEventPublisher.event(
              "packed-" + order, "order.packed", "{order: " + order + "}"));
    }
    assertThat(publisher.send(batch).expect(202).json().path("fresh").asInt()).isEqualTo(6);
    for (String order : orders) {
      JsonNode run = client.completed("order-" + order);
      assertThat(run.path("output").findValuesAsText("order")).containsExactly(order, order);
    }
    Eventually.get(
        "nobody listens any more",
        () -> number("select count(*) from subscription where run like 'order-%'"),
        left -> left == 0);
  }

  @Test
  void oneAmongAHundredThousandOfItsTypeIsFoundByAnIndex() throws Exception {
    client.deploy(
        "needle",
        """
        do:
          - hear:
              listen:
                to:
                  one:
                    with: {type: hay}
                    correlate: {straw: {from: .data.straw, expect: '${ .straw }'}}
        """);
    client.start("needle", "id: needle\ninput: {straw: sharp}");
    client.waiting("needle", "event");
    change(
        """
        insert into subscription (tenant, run, id, slot, type, shape, extractors, key, filter)
        select s.tenant, 'straw-' || i, 'straw-' || i, 0, s.type, s.shape, s.extractors,
               md5(i::text), s.filter
          from subscription s, generate_series(1, 100000) i where s.run = 'needle'
        """);
    long scans = number("select seq_scan from pg_stat_user_tables where relname = 'subscription'");
    long looks = number("select idx_scan from pg_stat_user_tables where relname = 'subscription'");
    for (int i = 0; i < 20; i++) {
      publisher.publish("dull-" + i, "hay", "{straw: dull}");
    }
    publisher.publish("sharp", "hay", "{straw: sharp}");
    assertThat(client.completed("needle").at("/output/0/straw").asText()).isEqualTo("sharp");
    Eventually.get(
        "the index is used",
        () -> number("select idx_scan from pg_stat_user_tables where relname = 'subscription'"),
        seen -> seen >= looks + 40);
    // Other connections report earlier scans late. A scan for each event would add at least 20.
    assertThat(number("select seq_scan from pg_stat_user_tables where relname = 'subscription'"))
        .isLessThan(scans + 10);
    change("delete from subscription where run like 'straw-%'");
  }

  @Test
  void aRunStartsWhenAllItsEventsAreThere() throws Exception {
    client.deploy(
        "joined",
        """
        schedule:
          on:
            all:
              - with: {type: join.left}
                correlate: {pair: {from: .data.pair}}
              - with: {type: join.right}
                correlate: {pair: {from: .data.pair}}
        do:
          - keep: {set: {types: '${ map(.type) }', pairs: '${ map(.data.pair) | unique }'}}
        """);
    publisher.publish("l1", "join.left", "{pair: 1}");
    publisher.publish("l2", "join.left", "{pair: 2}");
    publisher.publish("r2", "join.right", "{pair: 2}");
    publisher.publish("r2", "join.right", "{pair: 2}");
    publisher.publish("r3", "join.right", "{pair: 3}");
    JsonNode page =
        Eventually.get(
            "one run",
            () -> client.get("/v1/runs?workflow=joined").expect(200).json(),
            it -> !it.path("items").isEmpty());
    JsonNode run = client.completed(page.at("/items/0/id").asText());
    assertThat(run.path("output"))
        .isEqualTo(Client.yaml("{types: [join.left, join.right], pairs: [2]}"));
    assertThat(client.get("/v1/runs?workflow=joined").json().path("items")).hasSize(1);
  }

  @Test
  void anyOfSeveralEventsStartsARunOfItsOwn() throws Exception {
    client.deploy(
        "either",
        """
        schedule: {on: {any: [{with: {type: 'either\\.(one|two)'}}, {with: {type: either.three}}]}}
        do:
          - keep: {set: {n: '${ .[0].data }'}}
        """);
    publisher.publish("e1", "either.one", "1");
    publisher.publish("e3", "either.three", "3");
    publisher.publish("e4", "either.four", "4");
    Eventually.get(
        "two runs",
        () -> client.get("/v1/runs?workflow=either&status=completed").expect(200).json(),
        it -> it.path("items").size() == 2);
  }

  @Test
  void anUnstorableEventIsAClientError() throws Exception {
    publisher.send(ExternalEventPublisher.event("nul\0", "t", "{}")).problem(422);
  }

  /**
   * Returns a workflow whose tasks follow the event NAME.go. In them, OWN is a correlated filter.
   */
  private static String gated(String name, String tasks) {
    String own =
        "{with: {type: %s}, correlate: {job: {from: .data.job, expect: '${ $workflow.id }'}}}"
            .formatted(name);
    return "do: [{gate: {listen: {to: {one: {with: {type: %s.go}}}}}}, %s]"
        .formatted(name, tasks.replace("OWN", own));
  }

  private void startGated(String name, String tasks) throws Exception {
    client.deploy(name, gated(name, tasks));
    client.waiting(client.start(name, "id: " + name), "event");
  }

  private void openGate(String name) throws Exception {
    publisher.publish(name + ".go", name + ".go", "{}");
  }

  /** Publishes one batch, whose ids sort against its order. */
  private void publishNumbers(String name, int first, int last) throws Exception {
    ArrayNode batch = Json.MAPPER.createArrayNode();
    for (int n = first; n <= last; n++) {
      batch.add(
          ExternalEventPublisher.event(
              name + (99 - n), name, "{job: %s, number: %d}".formatted(name, n)));
    }
    publisher.send(batch).expect(202);
  }

  private void assertHandled(String run, int first, int last) throws Exception {
    assertThat(client.completed(run).path("output").findValues("number"))
        .map(JsonNode::asInt)
        .isEqualTo(IntStream.rangeClosed(first, last).boxed().toList());
  }

  private static String loop(int times) {
    return """
        {loop: {for: {in: '${ [range(%d)] }'}, output: {as: '${ $context }'}, do: [
          {hear: {listen: {to: {one: OWN}}, export: {as: '${ ($context // []) + . }'}}}]}}
        """
        .formatted(times);
  }

  private JsonNode onlyDeadLetter(String run) throws Exception {
    List<JsonNode> letters =
        Eventually.get(
            "a dead letter",
            () ->
                client
                    .get("/v1/dead-letters")
                    .json()
                    .path("items")
                    .valueStream()
                    .filter(it -> it.path("run").asText().equals(run))
                    .toList(),
            it -> !it.isEmpty());
    assertThat(letters).hasSize(1);
    return letters.getFirst();
  }

  private void resend(JsonNode letter) throws Exception {
    client.post("/v1/dead-letters/" + letter.path("id").asText() + "/resend", "{}").expect(202);
  }

  @Test
  void aLoopGetsEachOfItsEventsSinceItsStartOnceAndInOrder() throws Exception {
    publishNumbers("kept", 0, 0);
    startGated("kept", loop(10));
    publisher.publish("kept-other", "kept", "{job: other, number: 77}");
    publishNumbers("kept", 1, 4);
    openGate("kept");
    for (int n = 5; n <= 10; n++) {
      publishNumbers("kept", n, n);
    }

    assertHandled("kept", 1, 10);
  }

  @Test
  void aRunDoesNotHearTheEventThatStartedIt() throws Exception {
    client.deploy(
        "echo",
        """
        schedule: {on: {one: {with: {type: echo, data: {number: 1}}}}}
        do: [{hear: {listen: {to: {one: {with: {type: echo}, correlate: {job: {from: .data.job, expect: echo}}}}}}}]
        """);
    publishNumbers("echo", 1, 1);
    String run =
        Eventually.get(
            "the run",
            () -> client.get("/v1/runs?workflow=echo").json().at("/items/0/id").asText(),
            it -> !it.isEmpty());
    publishNumbers("echo", 2, 2);

    assertHandled(run, 2, 2);
  }

  @Test
  void anEventBeyondTheCountIsADeadLetterThatCanBeResent() throws Exception {
    startGated("many", loop(11));
    publishNumbers("many", 1, 11);
    openGate("many");
    JsonNode letter = onlyDeadLetter("many");
    assertThat(letter.toString()).contains("max-kept", "many88");
    resend(letter);

    assertHandled("many", 1, 11);
  }

  @Test
  void theEventsOfOneAudienceDoNotDisplaceThoseOfAnother() throws Exception {
    startGated("crowd", loop(11));
    for (int n = 1; n <= 10; n++) {
      publisher
          .send(
              ExternalEventPublisher.event("crowd-" + n, "crowd", "{job: crowd, number: " + n + "}")
                  .put("signalboxaudience", "team:other"))
          .expect(202);
    }
    publishNumbers("crowd", 11, 11);
    openGate("crowd");

    assertHandled("crowd", 1, 11);
  }

  @Test
  void aRunThatStoppedBeforeItHadSubscribedGetsItsEventsInOrder() throws Exception {
    startGated("stopped", loop(2));
    openGate("stopped");
    Eventually.get(
        "the subscription",
        () ->
            number(
                "select count(*) from subscription where type = 'stopped' and remind_at is null"),
        it -> it == 1);
    change("update subscription set type = 'none' where type = 'stopped'");
    publishNumbers("stopped", 1, 1);
    // The journal's reader adds such a row for a run that has not subscribed.
    change(
        "update subscription set type = 'stopped', remind_at = now() + interval '1 second' where type = 'none'");
    publishNumbers("stopped", 2, 2);
    // Reading the run would load it.
    Eventually.get(
        "the end",
        () -> number("select count(*) from run_view where id = 'stopped' and status = 'completed'"),
        it -> it == 1);

    assertHandled("stopped", 1, 2);
  }

  @Test
  void anExpiredEventIsADeadLetterOnlyIfARunMightWantIt() throws Exception {
    client.deploy(
        "logger", "schedule: {on: {one: {with: {type: old}}}}\ndo: [{log: {set: {a: 1}}}]");
    startGated("old", loop(1));
    publishNumbers("old", 1, 1);
    publisher.publish("old-stray", "stray", "{job: old}");
    Eventually.get(
        "the view", () -> number("select count(*) from run_view where id = 'old'"), it -> it == 1);
    change(
        "update run_view set started_at = started_at - interval '25 hours' where id = 'old';"
            + " update inbox set received_at = received_at - interval '25 hours' where id like 'old%'");
    JsonNode letter = onlyDeadLetter("old");
    assertThat(number("select count(*) from inbox where id like 'old%'")).isZero();
    resend(letter);
    openGate("old");

    assertHandled("old", 1, 1);
  }

  @Test
  void aFaultedRunGetsItsEventsAfterARetryWithinTheTimeLimit() throws Exception {
    try (RecordingService service = RecordingService.open()) {
      AtomicInteger calls = new AtomicInteger();
      service.on(
          "/work", _ -> RecordingService.Said.json(calls.incrementAndGet() == 1 ? 400 : 200, "{}"));
      startGated(
          "broken",
          """
          {hear: {listen: {to: {any: [OWN], until: '${ length == 3 }'}}, foreach: {do: [
            {work: {call: http, with: {method: get, endpoint: '%s/work'}, output: {as: '${ $item }'}}}]}}}
          """
              .formatted(service.url()));
      openGate("broken");
      publishNumbers("broken", 1, 1);
      assertThat(client.ended("broken").path("status").asText()).isEqualTo("faulted");
      publishNumbers("broken", 2, 4);
      Eventually.get(
          "the deferral",
          () ->
              number(
                  "select count(*) from delivery where next_try > now() + interval '30 minutes'"),
          it -> it == 2);
      change(
          "update delivery set queued_at = now() - interval '8 days' where event_id = 'broken95'");
      assertThat(onlyDeadLetter("broken").toString()).contains("keep-correlated");
      client.post("/v1/runs/broken/retry", "{}").expect(202);

      assertHandled("broken", 1, 3);
    }
  }

  @Test
  void aCorrectedListenTaskGetsTheEventOnWhichItFailed() throws Exception {
    String task = "{hear: {listen: {to: {one: OWN}}, output: {as: '${ %s }'}}}";
    startGated("mistaken", task.formatted(". + 1"));
    publishNumbers("mistaken", 1, 1);
    openGate("mistaken");
    assertThat(client.ended("mistaken").path("status").asText()).isEqualTo("faulted");
    client
        .post(
            "/v1/workflows",
            "document: {dsl: '1.0.3', namespace: journey, name: mistaken, version: '2.0.0'}\n"
                + gated("mistaken", task.formatted(".")))
        .expect(201);
    client.post("/v1/runs/mistaken/migrate", "workflowVersion: '2.0.0'").expect(200);
    client.post("/v1/runs/mistaken/retry", "{}").expect(202);

    assertHandled("mistaken", 1, 1);
  }
}
