package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.TestDatabase;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that a team's budget is exact to the cent while 64 callers use three nodes. */
@Tag("long")
class ModelBudgetNodesJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  private static ServerProcess node(Path data, int port, int index) throws Exception {
    return ServerProcess.start(
        data,
        "--port",
        "" + port,
        "--nodes",
        "3",
        "--node-index",
        "" + index,
        "--db-url",
        LiveGateway.address(DATABASE),
        "--config",
        data.resolve("models.conf").toString());
  }

  /** While calls in flight hold the rest of the budget, a refusal asks the caller to retry. */
  private static boolean isRefusedForGood(Client.Reply reply) {
    return reply.status() == 429 && reply.response().headers().firstValue("Retry-After").isEmpty();
  }

  @Test
  void nodesSpendTheWholeBudgetAndNoMore() throws Exception {
    Path data = TestDataFolders.make("three");
    int port = Ports.forThreeNodes();
    StubOpenAiModel model = StubOpenAiModel.open();
    model.answers(_ -> StubOpenAiModel.says("a cent"));
    // On an overloaded machine, a node would miss heartbeats, be downed and close its connections.
    Files.writeString(
        data.resolve("models.conf"),
        model.settings().replace("input = 10000, output = 10000", "input = 0, output = 1000")
            + "\nsignalbox.cluster.acceptable-pause = 10s\n");
    try (RecordingService outside = model.outside();
        ServerProcess one = node(data, port, 1);
        ServerProcess two = node(data, port, 2);
        ServerProcess three = node(data, port, 3);
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Client> nodes = List.of(one.ready(), two.ready(), three.ready());
      Client admin = nodes.getFirst();
      String key = admin.keyFor("service:team", "member").key();
      admin
          .put("/v1/budgets/team", "{scope: 'key:service:team', limits: {money: 1.57}}")
          .expect(201);
      // a node that knows the route knows the budget, which is older
      admin
          .put("/v1/model-routes/team", "models: [{model: openai/m, maxOutputTokens: 10}]")
          .expect(201);
      var callers =
          IntStream.range(0, 64)
              .<Callable<String>>mapToObj(
                  i ->
                      () ->
                          Eventually.get(
                                  "the money is gone",
                                  Duration.ofMinutes(3),
                                  () ->
                                      nodes
                                          .get(i % 3)
                                          .as(key)
                                          .post(
                                              (i % 2 == 0 ? "" : "/jobs/j" + i)
                                                  + "/v1/chat/completions",
                                              "{model: route/team, messages: [{role: user, content: %s}]}"
                                                  .formatted(UUID.randomUUID())),
                                  ModelBudgetNodesJourney::isRefusedForGood)
                              .json()
                              .at("/error/code")
                              .asText())
              .toList();
      for (var caller : threads.invokeAll(callers)) {
        assertThat(caller.get()).isEqualTo("insufficient_quota");
      }
      Eventually.get(
          "all is settled",
          () -> admin.get("/v1/budgets/team").json().at("/usage/0"),
          it -> it.path("open").asInt() == 0 && it.at("/used/money").asDouble() == 1.57);
      assertThat(outside.received("/chat")).hasSize(157);
    }
    TestDataFolders.delete(data);
  }
}
