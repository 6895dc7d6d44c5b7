package io.signalbox.bench.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Json;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class TrafficGeneratorTest {
  private static final TokenPace FAST = new TokenPace(Duration.ofMillis(20), 5, Duration.ZERO);

  private static ChatTrafficClient.Target direct(StandInModelServer model) {
    return new ChatTrafficClient.Target(model.address(), "");
  }

  @Test
  void everyCallOfEveryWorkloadReachesTheModelAndIsCounted() throws Exception {
    try (StandInModelServer model = StandInModelServer.start()) {
      TrafficGenerator traffic = new TrafficGenerator(direct(model), model, 1);
      assertThat(traffic.fixedRate(100, 100_000, Duration.ofMillis(50)).answered()).isEqualTo(5);
      assertThat(traffic.conversation(4, 1_000).bytes()).isBetween(4_000, 4_400);
      assertThat(traffic.openStreams(3, 1_000, FAST, Duration.ZERO).answered()).isEqualTo(3);
      CallTally.Totals agents = traffic.agents(2, 100_000, FAST, FAST.total());
      assertThat(agents.answered()).isEqualTo(2);
      assertThat(agents.p50Ms()).isGreaterThanOrEqualTo(20);
      assertThat(model.calls()).isEqualTo(5 + 4 + 3 + 2);
    }
  }

  @Test
  void aStreamThatLacksATokenFails() throws Exception {
    CallTally tally = new CallTally();
    try (StandInModelServer model = StandInModelServer.start();
        ChatTrafficClient client = new ChatTrafficClient(direct(model), tally)) {
      model.setPace(new TokenPace(Duration.ZERO, FAST.tokens() - 1, Duration.ZERO));
      assertThat(client.stream(ChatHistory.EMPTY, FAST, System.nanoTime())).isFalse();
    }
    assertThat(tally.totals().failed()).isOne();
    assertThat(tally.totals().answered()).isZero();
  }

  @Test
  void aStreamNeedsItsLastEventAndNoRepeatedToken() {
    assertThat(ChatTrafficClient.isComplete("tok tok data: [DONE]", 2)).isTrue();
    assertThat(ChatTrafficClient.isComplete("tok tok ", 2)).isFalse();
    assertThat(ChatTrafficClient.isComplete("tok tok tok data: [DONE]", 2)).isFalse();
  }

  @Test
  void aHistoryIsJsonOfTheRequestedSize() throws Exception {
    ChatHistory history = ChatHistory.generate(new ProseGenerator(1), 100_000);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    history.writeTo(out);
    assertThat(out.size()).isEqualTo(history.bytes()).isBetween(100_000, 105_000);
    assertThat(Json.MAPPER.readTree("[" + out.toString(StandardCharsets.UTF_8) + "]")).hasSize(99);
  }
}
