package io.signalbox.bench.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.conversations.RecordedConversation.Reply;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.protocol.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
  void aScriptsChoiceIsStreamedWordByWord() throws Exception {
    JsonNode choice = AgentWireFormat.chatChoice(new Reply("It is late.", List.of()));
    try (StandInModelServer model = StandInModelServer.start(_ -> choice);
        BenchHttpConnection client = BenchHttpConnection.open(model.address(), "")) {
      model.setPace(FAST);
      String events =
          client.post("/v1/chat/completions", "{\"stream\": true}", "application/json").body();
      List<String> tokens = new ArrayList<>();
      for (String event : events.lines().filter(it -> it.startsWith("data: {")).toList()) {
        tokens.addAll(Json.MAPPER.readTree(event.substring(6)).findValuesAsText("content"));
      }
      assertThat(tokens).containsExactly("It ", "is ", "late.");
    }
  }

  @Test
  void sessionsArePlayedToTheirEnd() throws Exception {
    try (StandInModelServer model = StandInModelServer.start()) {
      TrafficGenerator traffic = new TrafficGenerator(direct(model), model, 1);
      CallTally.Totals support =
          traffic.sessions(2, ExternalAgentSession::ofSupport, Duration.ZERO);
      assertThat(support.failures()).isEmpty();
      assertThat(support.answered()).isEqualTo(2 * 20);
      CallTally.Totals coding = traffic.sessions(1, TrafficGeneratorTest::coding, Duration.ZERO);
      assertThat(coding.failures()).isEmpty();
      assertThat(coding.answered()).isBetween(60, 80);
    }
  }

  @Test
  void aReplyThatLacksItsToolCallsFails() throws Exception {
    try (StandInModelServer model = StandInModelServer.start();
        StandInModelServer other = StandInModelServer.start()) {
      CallTally.Totals calls =
          new TrafficGenerator(direct(other), model, 1)
              .sessions(1, ExternalAgentSession::ofSupport, Duration.ZERO);
      assertThat(calls.answered()).isZero();
      assertThat(calls.failed()).isOne();
    }
  }

  @Test
  void theAgentsSendManyToolsAndGrowingTranscripts() throws Exception {
    List<JsonNode> support = requests(ExternalAgentSession.ofSupport(1));
    assertThat(support.getFirst().path("tools")).hasSize(15);
    assertThat(support.getFirst().toString().length()).isBetween(14_000, 17_000);
    assertThat(support.getLast().toString().length()).isBetween(25_000, 35_000);
    List<JsonNode> coding = requests(coding(1));
    assertThat(coding.getFirst().path("tools")).hasSize(16);
    assertThat(coding.getFirst().toString().length()).isBetween(100_000, 120_000);
    assertThat(coding.getLast().toString().length()).isBetween(380_000, 420_000);
  }

  @Test
  void twoSessionsShareNoMessageButTheInstructions() throws Exception {
    JsonNode one = requests(ExternalAgentSession.ofSupport(1)).getLast().path("messages");
    JsonNode other = requests(ExternalAgentSession.ofSupport(2)).getLast().path("messages");
    List<JsonNode> texts = other.findValues("content");
    assertThat(one.findValues("content"))
        .filteredOn(it -> it.isTextual() && texts.contains(it))
        .containsExactly(one.at("/0/content"));
  }

  private static ExternalAgentSession coding(long seed) {
    return ExternalAgentSession.ofCoding(seed, AgentWireFormat.MESSAGES);
  }

  private static List<JsonNode> requests(ExternalAgentSession session) throws IOException {
    List<JsonNode> requests = new ArrayList<>();
    for (; session.hasNext(); session.skip()) {
      requests.add(Json.MAPPER.readTree(session.nextRequest()));
    }
    return requests;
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
