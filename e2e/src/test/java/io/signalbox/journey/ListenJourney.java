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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests correlated listening for several events, over HTTP and with the real tables. It is longer
 * than 600 lines because all cases share one publisher and its helpers.
 */
class ListenJourney {
  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          "signalbox.runtime.events { max-kept = 10, trim-interval = 500 ms, poll-interval = 500 ms, min-backoff = 1 s }, signalbox.runtime.runs { idle-timeout = 500 ms, events-queued = 3 }");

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
    // A plan that PostgreSQL keeps from now on would scan the table.
    change("alter table subscription set (autovacuum_enabled = off); analyze subscription");
    for (int i = 0; i < 40; i++) {
      publisher.publish("early-" + i, "hay", "{straw: dull}");
    }
    change(
        """
        insert into subscription (tenant, run, id, slot, type, shape, extractors, key, filter)
        select s.tenant, 'straw-' || i, 'straw-' || i, 0, s.type, s.shape, s.extractors,
               md5(i::text), s.filter
          from subscription s, generate_series(1, 100000) i where s.run = 'needle'
        """);
    String scanned = "select seq_tup_read from pg_stat_user_tables where relname = 'subscription'";
    long rows = number(scanned);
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
    // Other connections report earlier scans late, but those read few rows. A scan for each event
    // would read the full table at least 20 times.
    assertThat(number(scanned)).isLessThan(rows + 10 * 100_000);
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
  void neitherATakenNorAResentEventCountsTowardsTheLimit() throws Exception {
    startGated(
        "again",
        "{first: {listen: {to: {one: OWN}}, export: {as: '${ . }'}}}, {pause: {listen: {to: {one: {with: {type: more.go}}}}}}, "
            + loop(11));
    publishNumbers("again", 1, 11);
    openGate("again");
    JsonNode letter = onlyDeadLetter("again");
    awaitRow("subscription where run = 'again' and type = 'more.go'");
    awaitRow("delivery where run = 'again' and event_id = 'again98' and taken_at is not null");
    assertThat(diagnosis("again").toString()).contains("dead letter " + letter.path("id").asText());
    resend(letter);
    assertThat(diagnosis("again").toString()).doesNotContain("dead letter");
    publishNumbers("again", 12, 12);
    // In a loop, the next task starts before the router has recorded the answer to the last event.
    change("update delivery set taken_at = now() + interval '1 hour' where event_id = 'again98'");
    openGate("more");

    assertHandled("again", 1, 12);
  }

  private static void awaitRow(String selection) throws Exception {
    Eventually.get(selection, () -> number("select count(*) from " + selection), it -> it > 0);
  }

  private JsonNode diagnosis(String run) throws Exception {
    return client.get("/v1/runs/" + run + "/diagnosis").expect(200).json();
  }

  @Test
  void theEventsOfATriggeredRunCountFromItsTrigger() throws Exception {
    client.deploy(
        "placed",
        """
        schedule: {on: {one: {with: {type: placed, data: {number: 2}}}}}
        do: [{hear: {listen: {to: {any: [{with: {type: placed}, correlate: {job: {from: .data.job, expect: placed}}}],
          until: '${ length == 2 }'}}}}]
        """);
    publishNumbers("placed", 1, 4);
    String run =
        Eventually.get(
            "the run",
            () -> client.get("/v1/runs?workflow=placed").json().at("/items/0/id").asText(),
            it -> !it.isEmpty());

    assertHandled(run, 3, 4);
  }

  @Test
  void competingBranchesGetKeptEventsInTheirOrder() throws Exception {
    String branch =
        "{listen: {to: {one: {with: {type: race, data: {number: '${ .number %% 3 == %d }'}}, correlate: {job: {from: .data.job, expect: race}}}}}}";
    startGated(
        "race",
        """
        {loop: {for: {in: '${ [range(6)] }'}, output: {as: '${ $context }'}, do: [
          {hear: {fork: {compete: true, branches: [{a: %s}, {b: %s}, {c: %s}]},
            export: {as: '${ ($context // []) + . }'}}}]}}
        """
            .formatted(branch.formatted(0), branch.formatted(2), branch.formatted(1)));
    publishNumbers("race", 1, 6);
    openGate("race");

    assertHandled("race", 1, 6);
  }

  @Test
  void aBranchThatListensSomeBatchesLaterStillGetsTheEarlierEvent() throws Exception {
    String listen =
        "{listen: {to: {one: {with: {type: slow, data: {number: %d}}, correlate: {job: {from: .data.job, expect: slow}}}}}}";
    startGated(
        "slow",
        """
        {hear: {fork: {compete: true, branches: [{a: %s}, {b: {do: [
          {count: {for: {in: '${ [range(600)] }'}, do: [{step: {set: {a: 1}}}]}}, {first: %s}]}}]}}}
        """
            .formatted(listen.formatted(2), listen.formatted(1)));
    publishNumbers("slow", 1, 2);
    openGate("slow");

    assertHandled("slow", 1, 1);
  }

  @Test
  void aListenerGetsItsEventOnceTheOtherBranchWaitsForSomethingElse() throws Exception {
    String listen =
        "{listen: {to: {one: {with: {type: busy, data: {number: %d}}, correlate: {job: {from: .data.job, expect: busy}}}}}}";
    startGated(
        "busy",
        """
        {hear: {fork: {compete: true, branches: [{a: %s}, {b: {do: [
          {count: {for: {in: '${ [range(600)] }'}, do: [{step: {set: {a: 1}}}]}}, {rest: {wait: PT1H}}, {late: %s}]}}]}}}
        """
            .formatted(listen.formatted(1), listen.formatted(2)));
    publishNumbers("busy", 1, 1);
    openGate("busy");

    assertHandled("busy", 1, 1);
  }

  @Test
  void aTaskWithAFullQueueDoesNotHoldUpTheEventThatEmptiesIt() throws Exception {
    startGated(
        "full",
        """
        {hear: {listen: {to: {any: [OWN], until: '${ length == 5 }'}}, foreach: {do: [
          {confirm: {if: '${ $item.number == 1 }', listen: {to: {one: {with: {type: confirm}, correlate: {job: {from: .data.job, expect: confirm}}}}}}},
          {keep: {set: '${ $item }'}}]}}}
        """);
    publishNumbers("full", 1, 5);
    publishNumbers("confirm", 1, 1);
    openGate("full");

    assertHandled("full", 1, 5);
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

  /** Lets the sweeper review the runs and events whose IDs have this prefix as if they were old. */
  private static void age(String prefix, int days) throws Exception {
    change(
        """
        update run_view set started_at = started_at - interval '%2$d days' where id like '%1$s%%';
        update inbox set received_at = received_at - interval '%2$d days', reviewed_at = null where id like '%1$s%%'
        """
            .formatted(prefix, days));
    Eventually.get(
        "the review",
        () ->
            number(
                "select count(*) from inbox where reviewed_at is null and id like '"
                    + prefix
                    + "%'"),
        it -> it == 0);
    // The runs' journals have not moved, so the events return to their place after the starts.
    change(
        """
        update inbox set received_at = received_at + interval '%2$d days' where id like '%1$s%%';
        update dead_letter set published_at = published_at + interval '%2$d days' where event_id like '%1$s%%'
        """
            .formatted(prefix, days));
  }

  /** Starts a run that listens for the events of this job after the event RUN.go. */
  private void startFor(String workflow, String run, String job) throws Exception {
    client.start(workflow, "id: %s\ninput: {job: %s, gate: %1$s}".formatted(run, job));
    client.waiting(run, "event");
    awaitRow("run_view where id = '" + run + "'");
  }

  private void deployForJobs(String name) throws Exception {
    client.deploy(
        name,
        """
        do:
          - gate: {listen: {to: {one: {with: {type: %1$s.go, data: '${ . == $workflow.input.gate }'}}}}}
          - hear: {listen: {to: {one: {with: {type: %1$s}, correlate: {job: {from: .data.job, expect: '${ $workflow.input.job }'}}}}}}
        """
            .formatted(name));
  }

  private void openGate(String workflow, String run) throws Exception {
    publisher.publish("go-" + run, workflow + ".go", run);
  }

  @Test
  void anEventOutlastsALongWeekendOnlyIfARunMightWantIt() throws Exception {
    deployForJobs("weekend");
    startFor("weekend", "weekend-fast", "weekend");
    startFor("weekend", "weekend-slow", "weekend");
    publishNumbers("weekend", 1, 1);
    publisher.publish("weekend-stray", "stray", "{job: weekend}");
    openGate("weekend", "weekend-fast");
    assertHandled("weekend-fast", 1, 1);
    age("weekend", 5);
    assertThat(number("select count(*) from inbox where id = 'weekend-stray'")).isZero();
    openGate("weekend", "weekend-slow");

    assertHandled("weekend-slow", 1, 1);
  }

  @Test
  void withTheSafeDefaultsAnEventOutlastsAWeekendForALoopAndForAChild() throws Exception {
    client.put("/v1/access-settings", "{defaults: '0.7'}").expect(200);
    try {
      client.deploy(
          "later-child", "do: [{hear: {listen: {to: {one: {with: {type: later, subject: s}}}}}}]");
      client.deploy(
          "later",
          """
          do:
            - gate: {listen: {to: {one: {with: {type: later.go}}}}}
            - child: {run: {workflow: {namespace: journey, name: later-child, version: 1.0.0}}}
            - loop: {for: {in: '${ [1, 2] }'}, do: [{hear: {listen: {to: {one: {with: {type: later.item}}}}}}]}
          """);
    } finally {
      client.put("/v1/access-settings", "{defaults: '0.6'}").expect(200);
    }
    startFor("later", "later-run", "later");
    var forChild = ExternalEventPublisher.event("later-1", "later", "{}").put("subject", "s");
    publisher.send(forChild).expect(202);
    publisher.publish("later-2", "later.item", "{}");
    publisher.publish("later-3", "stray", "{}");
    age("later", 5);

    assertThat(number("select count(*) from inbox where id in ('later-1', 'later-2')"))
        .isEqualTo(2);
    assertThat(number("select count(*) from inbox where id = 'later-3'")).isZero();
    client.post("/v1/runs/later-run/cancel", "{}").expect(202);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyTheSafeDefaultsKeepEventsForAJumpAndForAComputedChild(boolean safe) throws Exception {
    String name = "jump-" + safe;
    client
        .put("/v1/access-settings", "{defaults: '%s'}".formatted(safe ? "0.7" : "0.6"))
        .expect(200);
    try {
      client.deploy(
          name + "-child",
          "do: [{hear: {listen: {to: {one: {with: {type: %s, subject: s}}}}}}]".formatted(name));
      client.deploy(
          name,
          """
          do:
            - gate: {listen: {to: {one: {with: {type: %1$s.go}}}}}
            - child: {run: {workflow: {namespace: journey, name: '${ "%1$s-" + "child" }', version: 1.0.0}}}
            - hear: {listen: {to: {one: {with: {type: %1$s.item}}}}}
            - again: {switch: [{more: {when: '${ .more }', then: hear}}]}
          """
              .formatted(name));
    } finally {
      client.put("/v1/access-settings", "{defaults: '0.6'}").expect(200);
    }
    startFor(name, name + "-run", name);
    publisher
        .send(ExternalEventPublisher.event(name + "-1", name, "{}").put("subject", "s"))
        .expect(202);
    publisher.publish(name + "-2", name + ".item", "{}");
    publisher.publish(name + "-3", "stray", "{}");
    age(name, 5);

    String count = "select count(*) from inbox where id in ('%1$s-1', '%1$s-2')".formatted(name);
    assertThat(number(count)).isEqualTo(safe ? 2 : 0);
    assertThat(number("select count(*) from inbox where id = '%s-3'".formatted(name))).isZero();
    client.post("/v1/runs/" + name + "-run/cancel", "{}").expect(202);
  }

  @Test
  void aKeptEventDoesNotExtendTheDeduplicationWindow() throws Exception {
    startGated("reused", loop(3));
    awaitRow("run_view where id = 'reused'");
    publishNumbers("reused", 1, 2);
    age("reused", 2);

    assertThat(publisher.publish("reused98", "reused", "{job: reused, number: 1}")).isOne();
    assertThat(publisher.publish("reused98", "reused", "{job: reused, number: 1}")).isZero();
    assertThat(publisher.publish("reused97", "reused", "{job: reused, number: 7}")).isOne();
    JsonNode letter = onlyDeadLetter("reused");
    assertThat(letter.at("/body/data/number").asInt()).isEqualTo(2);
    client.post("/v1/dead-letters/" + letter.path("id").asText() + "/resend", "{}").problem(409);
    publishNumbers("reused", 3, 3);
    openGate("reused");
    assertThat(client.completed("reused").path("output").findValuesAsText("number"))
        .containsExactly("1", "7", "3");
  }

  @Test
  void anExpiredEventIsADeadLetterOfTheRunThatMissesIt() throws Exception {
    deployForJobs("old");
    startFor("old", "old-other", "other");
    startFor("old", "old-fast", "old");
    startFor("old", "old-slow", "old");
    publishNumbers("old", 1, 1);
    openGate("old", "old-fast");
    assertHandled("old-fast", 1, 1);
    age("old", 31);
    JsonNode letter = onlyDeadLetter("old-other");
    assertThat(letter.toString()).contains("keep-for-runs");
    for (String run : List.of("old-other", "old-slow")) {
      openGate("old", run);
      awaitRow("listened_key where run = '" + run + "'");
    }

    JsonNode missing = diagnosis("old-slow");
    assertThat(missing.path("state").asText()).isEqualTo("stuck");
    assertThat(missing.path("next").asText()).contains(letter.path("id").asText());
    assertThat(diagnosis("old-other").toString()).doesNotContain("dead letter");
    assertThat(diagnosis("old-fast").toString()).doesNotContain("dead letter");
    resend(letter);
    assertHandled("old-slow", 1, 1);
  }

  @Test
  void anOldRunThatListensForOtherValuesMakesDeadLettersOnlyOfUnclaimedEvents() throws Exception {
    deployForJobs("calm");
    startFor("calm", "calm-other", "other");
    startFor("calm", "calm-own", "calm");
    openGate("calm", "calm-other");
    openGate("calm", "calm-own");
    publishNumbers("calm", 1, 1);
    publisher.publish("calm-unclaimed", "calm", "{job: none}");
    assertHandled("calm-own", 1, 1);
    awaitRow("listened_key where run = 'calm-other'");
    age("calm", 31);

    assertThat(onlyDeadLetter("calm-other").at("/body/id").asText()).isEqualTo("calm-unclaimed");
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
                  "select count(*) from delivery where run = 'broken' and next_try > now() + interval '30 minutes'"),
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
