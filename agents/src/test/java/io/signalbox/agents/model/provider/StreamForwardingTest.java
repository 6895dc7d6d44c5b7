package io.signalbox.agents.model.provider;

import static io.signalbox.agents.model.provider.ProviderCalls.answered;
import static io.signalbox.agents.model.provider.ProviderCalls.failed;
import static io.signalbox.agents.model.provider.ProviderCalls.remainder;
import static io.signalbox.agents.model.provider.ProviderStreams.DONE;
import static io.signalbox.agents.model.provider.ProviderStreams.MESSAGE_END;
import static io.signalbox.agents.model.provider.ProviderStreams.MESSAGE_START;
import static io.signalbox.agents.model.provider.ProviderStreams.OVERLOADED;
import static io.signalbox.agents.model.provider.ProviderStreams.PING;
import static io.signalbox.agents.model.provider.ProviderStreams.ROLE;
import static io.signalbox.agents.model.provider.ProviderStreams.STOP;
import static io.signalbox.agents.model.provider.ProviderStreams.TOOL_USE;
import static io.signalbox.agents.model.provider.ProviderStreams.USAGE;
import static io.signalbox.agents.model.provider.ProviderStreams.awsEvent;
import static io.signalbox.agents.model.provider.ProviderStreams.textDelta;
import static io.signalbox.agents.model.provider.ProviderStreams.words;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.model.provider.ModelRequest.ToolUse;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.testing.TestTime;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Streams whose timing matters: what is sent when, what is held, timeouts and cancellation. */
class StreamForwardingTest {
  private static final String STREAM =
      "{'stream':true,'max_tokens':9,'messages':[{'role':'user','content':'Go'}]}";

  private final SteppedProviderServer server = new SteppedProviderServer();
  private final ProviderCalls.RecordingClient client = new ProviderCalls.RecordingClient();
  private ModelTimeouts timeouts = ModelTimeouts.NONE;
  private ModelDispatcher models = models("1m");
  private Optional<Thread> caller = Optional.empty();

  @AfterEach
  void stop() throws IOException {
    server.close();
  }

  private ModelDispatcher models(String timeout) {
    return ProviderCalls.dispatcher(
        Stream.of("openai", "anthropic", "bedrock", "ollama")
            .map(
                it ->
                    "%s { base-url = \"%s\", api-key = k, timeout = %s }"
                        .formatted(it, server.address(), timeout))
            .collect(
                Collectors.joining(
                    "\n", "prices { \"openai/m\" { input = 1, output = 1 } }\n", "")));
  }

  private <T> Future<T> start(Callable<T> call) {
    FutureTask<T> task = new FutureTask<>(call);
    caller = Optional.of(Thread.ofVirtual().start(task));
    return task;
  }

  private ProviderResult<ObjectNode> forward(String provider, ModelApi api) {
    return models.forward(
        ProviderCalls.call(
            provider + "/m", ProviderCalls.request(api, STREAM), timeouts, Optional.of(client)));
  }

  private Future<ProviderResult<ObjectNode>> open(String provider, ModelApi api)
      throws IOException {
    Future<ProviderResult<ObjectNode>> result = start(() -> forward(provider, api));
    server.accept().beginStream();
    return result;
  }

  @Test
  void textPassesAtOnceAndEverythingFromAToolCallOnIsHeld() throws Exception {
    Future<ProviderResult<ObjectNode>> result = open("anthropic", ModelApi.ANTHROPIC);
    server.send(MESSAGE_START).send(textDelta("Hi"));
    assertThat(client.next()).isEqualTo(MESSAGE_START + textDelta("Hi"));
    assertThat(client.opened).containsExactly(Map.of("x-request-id", "req-1"));
    String unknown = ": a comment\r\n\r\n" + ProviderStreams.event("invented", "'a': 1.10");
    server.send(unknown + textDelta("!") + TOOL_USE);
    assertThat(client.next()).isEqualTo(unknown + textDelta("!"));
    server.send(PING).send(MESSAGE_END).endStream();

    assertThat(remainder(result.get())).isEqualTo(TOOL_USE + PING + MESSAGE_END);
    assertThat(client.sent).isEmpty();
    assertThat(answered(result.get()).passthrough()).isTrue();
    assertThat(answered(result.get()).consumed().tokens().withDetails(List.of()))
        .isEqualTo(new TokenUsage(97, 90, 0, 0, 3, 0));
  }

  @Test
  void aTranslatedStreamHoldsItsToolCallsToo() throws Exception {
    Future<ProviderResult<ObjectNode>> result = open("anthropic", ModelApi.CHAT);
    server.send(MESSAGE_START + textDelta("Hi"));
    assertThat(client.next()).contains("chat.completion.chunk", "Hi");
    server.send(TOOL_USE).send(textDelta("later")).send(MESSAGE_END).endStream();

    assertThat(remainder(result.get()))
        .contains("later", "look", "tool_calls")
        .doesNotContain("Hi")
        .endsWith(DONE);
    assertThat(client.sent).isEmpty();
  }

  @Test
  void anErrorBeforeAnyOutputLeavesTheClientsStreamUnopened() throws Exception {
    Future<ProviderResult<ObjectNode>> result = open("anthropic", ModelApi.ANTHROPIC);
    server.send(MESSAGE_START).send(OVERLOADED);

    ProviderResult.Failed<ObjectNode> failure = failed(result.get());
    assertThat(failure.failure().status()).isEqualTo(529);
    assertThat(failure.details().orElseThrow().body().orElseThrow().at("/error/type").asText())
        .isEqualTo("overloaded_error");
    assertThat(client.opened).isEmpty();
    assertThat(server.isClosedByGateway()).isTrue();
  }

  @Test
  void aPingOpensTheClientsStream() throws Exception {
    Future<ProviderResult<ObjectNode>> result = open("anthropic", ModelApi.ANTHROPIC);
    server.send(MESSAGE_START).send(PING);
    assertThat(client.next()).isEqualTo(MESSAGE_START + PING);
    server.send(MESSAGE_END).endStream();
    answered(result.get());
  }

  @Test
  void aStreamThatEndsEarlyIsAFailureWithEstimatedUsage() throws Exception {
    Future<ProviderResult<ObjectNode>> result = open("openai", ModelApi.CHAT);
    server.send(ROLE + words("x".repeat(400))).endStream();

    ProviderResult.Failed<ObjectNode> failure = failed(result.get());
    assertThat(failure.failure().status()).isEqualTo(502);
    assertThat(failure.failure().usage().outputTokens()).isEqualTo(100);
    assertThat(failure.consumption().orElseThrow().tokens().input()).isPositive();
  }

  @Test
  void anErrorFieldOfLlamaCppFailsTheCallAlthoughDoneFollows() throws Exception {
    Future<ProviderResult<ObjectNode>> result = open("openai", ModelApi.CHAT);
    String error = "error: {\"code\":500,\"message\":\"The slot failed.\"}\n\n";
    server.send(ROLE + words("Transfer 12") + error + DONE);

    assertThat(failed(result.get()).failure().detail()).contains("The slot failed.");
    assertThat(client.all()).contains("Transfer 12").doesNotContain("slot", "DONE");
  }

  @Test
  void anErrorFieldBeforeAnyOutputKeepsItsStatus() throws Exception {
    Future<ProviderResult<ObjectNode>> result = open("openai", ModelApi.CHAT);
    server.send("error: {\"code\":400,\"message\":\"The prompt is too long.\"}\n\n" + DONE);

    assertThat(failed(result.get()).failure().status()).isEqualTo(400);
    assertThat(client.opened).isEmpty();
  }

  @Test
  void aCompleteStreamCountsEvenIfTheProviderKeepsItOpen() throws Exception {
    Future<ProviderResult<ObjectNode>> result = open("openai", ModelApi.CHAT);
    server.send(ROLE + words("Hi") + STOP).send(USAGE + DONE);

    assertThat(remainder(result.get(TestTime.scale(20), TimeUnit.SECONDS))).isEqualTo(STOP + DONE);
    assertThat(answered(result.get()).consumed().tokens().withDetails(List.of()))
        .isEqualTo(TokenUsage.of(7, 3));
    assertThat(answered(result.get()).consumed().estimated()).isFalse();
  }

  @Test
  void anInterruptClosesTheProvidersConnection() throws Exception {
    Future<ProviderResult<ObjectNode>> result =
        start(
            () -> {
              ProviderResult<ObjectNode> cancelled = forward("openai", ModelApi.CHAT);
              assertThat(Thread.currentThread().isInterrupted()).isTrue();
              return cancelled;
            });
    server.accept().beginStream().send(words("Hello"));
    client.next();
    caller.orElseThrow().interrupt();

    assertThat(server.isClosedByGateway()).isTrue();
    assertThat(failed(result.get()).failure().status()).isEqualTo(499);
    assertThat(failed(result.get()).failure().usage().outputTokens()).isEqualTo(2);
    assertThat(result.get().consumption().orElseThrow().estimated()).isTrue();
  }

  @Test
  void pingsKeepACallAliveUntilItsDeadline() throws Exception {
    models = models("4s"); // A pause of the JVM also stops the pings.
    timeouts =
        new ModelTimeouts(
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.of(Instant.now().plusSeconds(5)));
    assertThat(pingUntilDone(open("anthropic", ModelApi.ANTHROPIC)).detail()).contains("deadline");
  }

  @Test
  void pingsAreNoTokensForTheTimeoutsOfARoute() throws Exception {
    Optional<Duration> brief = Optional.of(Duration.ofMillis(200));
    timeouts =
        new ModelTimeouts(
            Optional.empty(), Optional.of(Duration.ofMinutes(1)), brief, Optional.empty());
    Future<ProviderResult<ObjectNode>> result = open("anthropic", ModelApi.CHAT);
    server.send(MESSAGE_START + textDelta("Hi"));
    assertThat(pingUntilDone(result).detail())
        .isEqualTo("anthropic stopped sending tokens for PT0.2S");

    timeouts = new ModelTimeouts(Optional.empty(), brief, Optional.empty(), Optional.empty());
    assertThat(pingUntilDone(open("anthropic", ModelApi.CHAT)).detail())
        .isEqualTo("anthropic did not answer within PT0.2S");
  }

  @Test
  void aStreamForAWholeResponseIsAssembledAndMayPauseAsLongAsItsFirstToken() throws Exception {
    Optional<Duration> minute = Optional.of(Duration.ofMinutes(1));
    timeouts =
        new ModelTimeouts(minute, minute, Optional.of(Duration.ofNanos(1)), Optional.empty(), true);
    var request = ProviderCalls.request(ModelApi.ANTHROPIC, STREAM.replace("true", "false"));
    var call = ProviderCalls.call("anthropic/m", request, timeouts, Optional.of(client));
    Future<ProviderResult<ObjectNode>> result = start(() -> models.forward(call));
    server.accept().beginStream().send(MESSAGE_START + textDelta("Hi"));
    assertThat(Blocking.awaitDone(result, Duration.ofMillis(300))).isFalse();
    server.send(TOOL_USE).send(MESSAGE_END).endStream();

    assertThat(answered(result.get()).body().path("content").findValuesAsText("type"))
        .containsExactly("text", "tool_use");
    assertThat(answered(result.get()).remainder()).isEmpty();
    assertThat(client.sent).isEmpty();
  }

  private ModelAnswer.Failed pingUntilDone(Future<ProviderResult<ObjectNode>> result)
      throws Exception {
    while (true) {
      try {
        ModelAnswer.Failed failure = failed(result.get(30, TimeUnit.MILLISECONDS)).failure();
        assertThat(failure.status()).isEqualTo(504);
        return failure;
      } catch (TimeoutException _) {
        try {
          server.send(PING);
        } catch (IOException _) {
          // The gateway has hung up, so the result follows.
        }
      }
    }
  }

  @Test
  void aPooledConnectionThatTheProviderClosedIsReplaced() throws Exception {
    Future<ProviderResult<ObjectNode>> first = open("openai", ModelApi.CHAT);
    server.send(ROLE + STOP + DONE).endStream();
    answered(first.get());
    Future<ProviderResult<ObjectNode>> second = start(() -> forward("openai", ModelApi.CHAT));
    server.readRequest().beginStream().send(ROLE + STOP + DONE).endStream();
    answered(second.get());

    server.hangUp();
    Future<ProviderResult<ObjectNode>> third = open("openai", ModelApi.CHAT);
    server.send(ROLE + STOP + DONE).endStream();
    answered(third.get());
    assertThat(second.get().contact().droppedAfter()).isEmpty();
  }

  @Test
  void aRequestThatIsSentAgainOnANewConnectionIsReportedAsTwo() throws Exception {
    Future<ProviderResult<ObjectNode>> first = open("openai", ModelApi.CHAT);
    server.send(ROLE + STOP + DONE).endStream();
    answered(first.get());

    // The client cannot tell this from a close that followed its request.
    server.hangUp();
    Future<ProviderResult<ObjectNode>> second = open("openai", ModelApi.CHAT);
    server.send(ROLE + STOP + DONE).endStream();
    answered(second.get());
    assertThat(second.get().contact().droppedAfter()).hasSize(1);
  }

  @Test
  void aRequestThatTheProviderDroppedIsNotSentAgain() throws Exception {
    Future<ProviderResult<ObjectNode>> result = start(() -> forward("openai", ModelApi.CHAT));
    server.accept().hangUp();

    ProviderResult.Failed<ObjectNode> failure =
        failed(result.get(TestTime.scale(20), TimeUnit.SECONDS));
    assertThat(failure.failure().detail()).contains("was interrupted");
    assertThat(failure.consumption()).isPresent();
  }

  @Test
  void bedrockStreamsInItsBinaryFraming() throws Exception {
    Future<ProviderResult<ObjectNode>> result = open("bedrock", ModelApi.ANTHROPIC);
    byte[] text = awsEvent("contentBlockDelta", "{'contentBlockIndex':0,'delta':{'text':'Hi'}}");
    server.send(Arrays.copyOf(text, 2)).send(Arrays.copyOfRange(text, 2, text.length));
    assertThat(client.next()).contains("message_start", "Hi");
    server
        .send(awsEvent("messageStop", "{'stopReason':'end_turn'}"))
        .send(awsEvent("metadata", "{'usage':{'inputTokens':7,'outputTokens':3}}"))
        .endStream();

    assertThat(remainder(result.get())).contains("end_turn", "message_stop");
    assertThat(answered(result.get()).consumed().tokens().withDetails(List.of()))
        .isEqualTo(TokenUsage.of(7, 3));
  }

  private Future<ModelAnswer> askAgent(String provider, StreamedOutput output) throws IOException {
    ModelRequest plain =
        ModelRequestFixtures.request(ModelRequestFixtures.agent(provider + "/m", Optional.empty()));
    ModelRequest streamed =
        new ModelRequest(
            plain.tenant(),
            plain.agent(),
            plain.tools(),
            plain.system(),
            plain.messages(),
            plain.cachePoints(),
            1,
            plain.scriptInputs(),
            Optional.of(output),
            timeouts,
            ToolUse.ALLOWED,
            Optional.empty());
    Future<ModelAnswer> answer = start(() -> ProviderCalls.generate(models, streamed));
    server.accept().beginStream();
    return answer;
  }

  @Test
  void anAgentsStreamIsTheAnswerThatWouldHaveComeWhole() throws Exception {
    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    Future<ModelAnswer> answer =
        askAgent(
            "ollama",
            new StreamedOutput(
                it -> {
                  if (!it.isEmpty()) {
                    heard.add(it);
                  }
                }));
    server.send("{\"message\":{\"content\":\"Good \",\"thinking\":\"hm\"},\"done\":false}\n");
    assertThat(heard.take()).isEqualTo("Good ");
    server
        .send(
            """
            {"message":{"content":"day","tool_calls":[{"function":{"name":"look","arguments":{"n":1}}}]},"done":false}
            {"message":{"content":""},"done":true,"done_reason":"stop","prompt_eval_count":7,"eval_count":3}
            """)
        .endStream();

    var calls = (ModelAnswer.ToolCalls) answer.get();
    assertThat(calls.content()).isEqualTo("Good day");
    assertThat(calls.calls())
        .map(it -> it.tool() + it.arguments())
        .containsExactly("look{\"n\":1}");
    assertThat(calls.metadata().path("thoughts").asText()).isEqualTo("hm");
    assertThat(calls.usage()).isEqualTo(new Usage(1, 7, 3, 0));
  }

  @Test
  void anAgentRetriesABrokenStreamButNotATimeout() throws Exception {
    Future<ModelAnswer> broken = askAgent("anthropic", new StreamedOutput());
    server.send(MESSAGE_START + textDelta("Transfer 12")).hangUp();
    assertThat(((ModelAnswer.Failed) broken.get()).retryable()).isTrue();

    models = models("200ms");
    var silent = (ModelAnswer.Failed) askAgent("anthropic", new StreamedOutput()).get();
    assertThat(silent.status()).isEqualTo(504);
    assertThat(silent.retryable()).isFalse();
  }
}
