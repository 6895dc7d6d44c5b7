package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.TestDatabase;
import io.signalbox.journey.RecordingService.Said;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Kills the node that works on a repair, and counts the effects in the external system. */
@Tag("long")
class RepairCrashJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  private static final int RUNS = 1_000;

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void oneCommandRepairsAThousandRunsThroughACrash(@TempDir Path home) throws Exception {
    Path data = TestDataFolders.make("repair");
    int port = Ports.forThreeNodes();
    try (RecordingService shop = RecordingService.open().on("/", _ -> Said.json(200, "{}"));
        ServerProcess oldest = node(data, port, 1)) {
      Client first = oldest.ready();
      try (ServerProcess other = node(data, port, 2)) {
        Client survivor = other.ready();
        String problem = failAll(first, shop);
        CliSession cli = CliSession.of(survivor, home);
        var command =
            new FutureTask<>(() -> cli.run("problems", "repair", problem, "--migrate", "2.0.0"));
        Thread.startVirtualThread(command);
        Eventually.get(
            "the repair is under way",
            Duration.ofMinutes(3),
            () -> shop.received("/refund").size(),
            it -> it >= RUNS / 4 || command.isDone());
        oldest.kill();
        int beforeCrash = shop.received("/refund").size();

        assertThat(command.get().expect(0)).contains("completed: 1000 of 1000 repaired");
        assertThat(beforeCrash).isLessThan(RUNS);
        assertThat(shop.received("/reserve")).hasSize(RUNS);
        // A refund that was in flight comes again under its key, by which the shop recognizes it.
        var refunds = shop.received("/refund");
        assertThat(refunds.stream().map(it -> it.body()).distinct()).hasSize(RUNS);
        assertThat(refunds.stream().map(it -> it.header("Idempotency-Key")).distinct())
            .hasSize(RUNS);
        forAllRuns(
            i ->
                () ->
                    assertThat(survivor.types("order-" + i))
                        .containsOnlyOnce("workflow.retried", "workflow.completed"));
        System.out.printf(
            "Killed after %d refunds. %d requests in all.%n", beforeCrash, refunds.size());
      }
    }
    TestDataFolders.delete(data);
  }

  /** The first version fails on its own mistake, in the same task that has made a reservation. */
  private static String failAll(Client client, RecordingService shop) throws Exception {
    RepairJourney.putTool(client, shop, "reserve", "write", "ask");
    RepairJourney.putTool(client, shop, "refund", "write", "idempotent");
    String tasks =
        "do: [{reserve: {call: tool, with: {tool: reserve, arguments: {n: '${ .n }'}}, output: {as: '$input.n + %s'}}}, %s]";
    client.deploy("refunds", tasks.formatted("[]", RepairJourney.step("refund")));
    forAllRuns(
        i ->
            () -> client.startInCluster("refunds", "id: order-%d\ninput: {n: %d}".formatted(i, i)));
    String corrected =
        "document: {dsl: '1.0.3', namespace: journey, name: refunds, version: '2.0.0'}\n"
            + tasks.formatted("0", RepairJourney.step("refund"));
    client.post("/v1/workflows", corrected).expect(201);
    return RepairJourney.awaitProblem(client, "refunds", RUNS);
  }

  private static void forAllRuns(IntFunction<Callable<Object>> work) throws Exception {
    try (var threads = Executors.newFixedThreadPool(8)) {
      for (var result : threads.invokeAll(IntStream.range(0, RUNS).mapToObj(work).toList())) {
        result.get();
      }
    }
  }

  private static ServerProcess node(Path data, int port, int index) throws Exception {
    String arguments =
        "--port %d --nodes 2 --node-index %d --db-url %s"
            .formatted(port, index, LiveGateway.address(DATABASE));
    return ServerProcess.start(data, arguments.split(" "));
  }
}
