package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.signalbox.boot.TestDatabase;
import io.signalbox.testing.TestTime;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Replays a recording on a gateway that has no tool and no provider, and that restarts. */
@Tag("long")
class ReplayRestartJourney {
  private static final StubOpenAiModel MODEL = StubOpenAiModel.open();

  @RegisterExtension static final LiveGateway SOURCE = new LiveGateway(MODEL.settings());
  @RegisterExtension static final TestDatabase EMPTY = new TestDatabase();

  @AfterAll
  static void close() {
    MODEL.outside().close();
  }

  private static JsonNode record() throws Exception {
    AtomicInteger paid = new AtomicInteger();
    MODEL
        .outside()
        .on(
            "/pay",
            _ -> RecordingService.Said.json(200, "\"payment " + paid.incrementAndGet() + "\""));
    MODEL.answers(_ -> StubOpenAiModel.calls("shop_pay", "{amount: 40}"));
    new Crews(SOURCE.client())
        .put(
            "tools/shop.pay",
            "{kind: http, description: Pays, risk: write, config: {method: post, url: '%s/pay'}}"
                .formatted(MODEL.outside().url()));
    ReplayFixture source = new ReplayFixture(SOURCE.client());
    ExternalAgentSession agent = source.agent("old", "Pay three times");
    for (int i = 0; i < 3; i++) {
      agent.step();
    }
    return source.recording("old");
  }

  @Test
  void aReplayNeedsOnlyItsRecordingAndContinuesAfterARestart() throws Exception {
    JsonNode recording = record();
    int requests = MODEL.outside().received("/").size();
    Path data = TestDataFolders.make("replay");
    String settings = "signalbox.runtime.runs.snapshot-every = 2\n" + LiveGateway.masterKey();
    ArrayNode messages;
    try (LiveNodes gateway = LiveNodes.start(data, LiveGateway.address(EMPTY), settings)) {
      ReplayFixture replays = connect(gateway, data);
      replays.open("new", "{model: recorded, replay: {recording: %s}}".formatted(recording));
      ExternalAgentSession agent = replays.agent("new", "Pay three times");
      assertThat(
              agent
                  .post("/mcp", "{jsonrpc: '2.0', id: 1, method: tools/list}")
                  .json()
                  .at("/result/tools")
                  .findValuesAsText("name"))
          .contains("shop_pay");
      assertThat(agent.step()).containsExactly("payment 1");
      messages = agent.messages();
    }
    try (LiveNodes gateway = LiveNodes.start(data, LiveGateway.address(EMPTY), settings)) {
      ReplayFixture replays = connect(gateway, data);
      ExternalAgentSession agent = replays.agent("new", "");
      agent.messages().removeAll().addAll(messages);
      assertThat(agent.step()).containsExactly("payment 2");
      assertThat(agent.step()).containsExactly("payment 3");
      replays.assertSame("new");
      replays.call("new", "wire_money", "{}");
      assertThat(replays.divergence("new")).contains("also calls wire_money");
    } finally {
      TestDataFolders.delete(data);
    }
    assertThat(MODEL.outside().received("/")).hasSize(requests);
  }

  private static ReplayFixture connect(LiveNodes gateway, Path data) throws Exception {
    gateway.ready().toCompletableFuture().get(TestTime.scale(60), TimeUnit.SECONDS);
    return new ReplayFixture(new Client(gateway.address(), LiveGateway.key(data)));
  }
}
