package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.signalbox.boot.TestDatabase;
import io.signalbox.protocol.Json;
import io.signalbox.runtime.storage.Sql;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Publishes triggers and their events in random batches to two nodes, and kills one of them. Every
 * event after a trigger must reach its run once and in order, or become that run's dead letter. The
 * system property {@code seed} chooses the history.
 */
@Tag("long")
class EventOrderCrashJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  private static final long SEED = Long.getLong("seed", 1);
  private static final int ORDERS = 30;
  private static final int MAX_KEPT = 6;
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final List<String> TYPES = List.of("paid", "packed", "changed");

  /** The ways in which a workflow listens. Each notes its events in the context. */
  private enum Listener {
    ONE_AT_A_TIME("{listen: {to: {any: [PAID, PACKED, CHANGED]}}, NOTE}"),
    COMPETING(
        "{fork: {compete: true, branches: [{a: {listen: {to: {one: PAID}}}}, {b: {listen: {to: {one: PACKED}}}},"
            + " {c: {listen: {to: {one: CHANGED}}}}]}, NOTE}"),
    FOR_EACH(
        "{listen: {to: {any: [PAID, PACKED, CHANGED], until: '${ length == 3 or .[-1][0].last }'}},"
            + " foreach: {do: [{note: {set: '${ [$item] }', NOTE}}]}}");

    private final String task;

    Listener(String task) {
      this.task = task;
    }

    String workflow() {
      return "order-" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    String definition() {
      String hear = task.replace("NOTE", "export: {as: '${ $context + . }'}");
      for (String type : TYPES) {
        hear =
            hear.replace(
                type.toUpperCase(Locale.ROOT),
                "{with: {type: %s}, correlate: {order: {from: .data.order, expect: '${ $workflow.input[0].data.order }'}}}"
                    .formatted(type));
      }
      return """
          schedule: {on: {one: {with: {type: %s}}}}
          do:
            - prepare: {wait: PT0.2S, export: {as: '${ [] }'}}
            - hear: %s
            - again: {switch: [{more: {when: '${ $context[-1].last | not }', then: hear}}]}
            - report: {set: '${ $context }'}
          """
          .formatted(workflow(), hear);
    }
  }

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void everyEventReachesItsRunInOrderOrADeadLetter() throws Exception {
    var random = new SplittableRandom(SEED);
    int[] counts = random.ints(ORDERS, 1, MAX_KEPT + 4).toArray();
    List<ArrayNode> batches = generateBatches(random, counts);
    int killAt = random.nextInt(batches.size() / 3, batches.size() * 2 / 3);
    int victim = random.nextInt(2);
    Path data = TestDataFolders.make("events");
    Files.writeString(
        data.resolve("settings.conf"),
        "signalbox.runtime.events { max-kept = %d, max-backoff = 5 s, attempts = 100 }"
            .formatted(MAX_KEPT));
    int port = Ports.forThreeNodes();
    try (ServerProcess first = node(data, port, 1)) {
      Client client = first.ready();
      try (ServerProcess second = node(data, port, 2)) {
        List<Client> nodes = new ArrayList<>(List.of(client, second.ready()));
        for (Listener listener : Listener.values()) {
          client.deploy(listener.workflow(), listener.definition());
        }
        awaitTriggers(nodes);
        for (int i = 0; i < batches.size(); i++) {
          publish(nodes.get(random.nextInt(nodes.size())), batches.get(i));
          if (i == killAt) {
            Eventually.get(
                "a delivery",
                TIMEOUT,
                () ->
                    query(
                        "select run as value from delivery where kind = 'deliver' and taken_at is not null"),
                it -> !it.isEmpty());
            publish(nodes.get(victim), batches.get(++i));
            List.of(first, second).get(victim).kill();
            nodes.remove(victim);
            // A publisher that has lost an answer sends its batch again.
            publish(nodes.getFirst(), batches.get(i));
          }
        }
        check(nodes.getFirst(), counts);
      }
    }
    TestDataFolders.delete(data);
  }

  /** Interleaves the orders. Event 0 precedes its trigger, and does not concern the run. */
  private static List<ArrayNode> generateBatches(SplittableRandom random, int[] counts)
      throws Exception {
    List<Deque<JsonNode>> orders = new ArrayList<>();
    for (int order = 0; order < ORDERS; order++) {
      Deque<JsonNode> events = new ArrayDeque<>();
      for (int n = 0; n <= counts[order]; n++) {
        String type = TYPES.get(random.nextInt(TYPES.size()));
        String id = Long.toHexString(random.nextLong());
        events.add(
            ExternalEventPublisher.event(
                id, type, "{order: %d, n: %d, last: %b}".formatted(order, n, n == counts[order])));
        if (n == 0) {
          String workflow = Listener.values()[order % Listener.values().length].workflow();
          events.add(
              ExternalEventPublisher.event("order-" + order, workflow, "{order: " + order + "}"));
        }
      }
      orders.add(events);
    }
    List<ArrayNode> batches = new ArrayList<>();
    while (!orders.isEmpty()) {
      ArrayNode batch = Json.MAPPER.createArrayNode();
      for (int size = random.nextInt(1, 12); size > 0 && !orders.isEmpty(); size--) {
        Deque<JsonNode> order = orders.get(random.nextInt(Math.min(4, orders.size())));
        batch.add(order.remove());
        orders.removeIf(Deque::isEmpty);
      }
      batches.add(batch);
    }
    return batches;
  }

  /** Waits until each node starts runs of the workflow that was deployed last. */
  private static void awaitTriggers(List<Client> nodes) throws Exception {
    nodes
        .getFirst()
        .deploy(
            "probe", "schedule: {on: {one: {with: {type: probe}}}}\ndo: [{note: {set: {a: 1}}}]");
    for (Client node : nodes) {
      String source = "/node-" + nodes.indexOf(node);
      Eventually.get(
          "the triggers",
          TIMEOUT,
          () -> {
            var probe = ExternalEventPublisher.event(UUID.randomUUID().toString(), "probe", "{}");
            publish(node, probe.put("source", source));
            return query("select count(*) as value from delivery where source = '" + source + "'")
                .getFirst();
          },
          it -> !it.equals("0"));
    }
  }

  private static void publish(Client node, JsonNode events) throws Exception {
    var publisher = new ExternalEventPublisher(node);
    Eventually.get(
        "the publication", TIMEOUT, () -> publisher.send(events).status(), it -> it == 202);
  }

  private static void check(Client client, int[] counts) throws Exception {
    Eventually.get(
        "the end of all runs, with seed " + SEED,
        TIMEOUT,
        () -> {
          resendLastEvents(client);
          return query(
                  "select id as value from run_view where workflow like 'order-%' and status = 'completed'")
              .size();
        },
        it -> it == ORDERS);
    Map<Integer, List<Integer>> handled = readHandled(client);
    Map<Integer, List<Integer>> dead = readDeadLetters(client);
    for (int order = 0; order < ORDERS; order++) {
      List<Integer> letters = dead.getOrDefault(order, List.of());
      assertThat(handled.get(order))
          .as("order %d with seed %d", order, SEED)
          .isEqualTo(
              IntStream.rangeClosed(1, counts[order])
                  .boxed()
                  .filter(it -> !letters.contains(it))
                  .toList());
      assertThat(letters).as("the dead letters of order %d", order).allMatch(it -> it > MAX_KEPT);
    }
    System.out.printf(
        "Seed %d: %d events, with the dead letters %s.%n", SEED, IntStream.of(counts).sum(), dead);
  }

  /** A run ends with the last event of its order. */
  private static void resendLastEvents(Client client) throws Exception {
    for (String id :
        query("select id as value from dead_letter where body #>> '{data,last}' = 'true'")) {
      client.post("/v1/dead-letters/" + id + "/resend", "{}");
    }
  }

  /** Returns the numbers that each order's run has noted. */
  private static Map<Integer, List<Integer>> readHandled(Client client) throws Exception {
    Map<Integer, List<Integer>> handled = new TreeMap<>();
    for (String id : query("select id as value from run_view where workflow like 'order-%'")) {
      JsonNode run =
          Eventually.get(id, TIMEOUT, () -> client.get("/v1/runs/" + id), it -> it.status() == 200)
              .json();
      handled.put(
          run.at("/input/0/data/order").asInt(),
          run.path("output").findValues("n").stream().map(JsonNode::asInt).toList());
    }
    return handled;
  }

  private static Map<Integer, List<Integer>> readDeadLetters(Client client) throws Exception {
    Map<Integer, List<Integer>> dead = new TreeMap<>();
    for (JsonNode letter :
        client.get("/v1/dead-letters?limit=100").expect(200).json().path("items")) {
      JsonNode event = letter.at("/body/data");
      dead.computeIfAbsent(event.path("order").asInt(), _ -> new ArrayList<>())
          .add(event.path("n").asInt());
    }
    return dead;
  }

  private static List<String> query(String sql) throws Exception {
    try (Connection connection = JournalChainReader.open(DATABASE)) {
      return Sql.query(connection, sql, it -> it.getString("value"));
    }
  }

  private static ServerProcess node(Path data, int port, int index) throws Exception {
    String arguments =
        "--port %d --nodes 2 --node-index %d --db-url %s --config %s"
            .formatted(port, index, LiveGateway.address(DATABASE), data.resolve("settings.conf"));
    return ServerProcess.start(data, arguments.split(" "));
  }
}
