package io.signalbox.agents.model.provider;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.TextNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OllamaModelTest extends HttpProviderContract {
  private static final String BODY =
      """
      {"model":"some-model","created_at":"2026-01-02T03:04:05Z","message":%s,
       "done_reason":"%s","done":true,"total_duration":1,"load_duration":1,
       "prompt_eval_count":12,"prompt_eval_duration":1,"eval_count":3,"eval_duration":1}
      """;

  @Override
  String provider() {
    return "ollama";
  }

  @Override
  String path() {
    return "";
  }

  @Override
  String textBody() {
    return BODY.formatted("{\"role\":\"assistant\",\"content\":\"fine\"}", "stop");
  }

  @Override
  String toolCallBody() {
    return BODY.formatted(
        """
        {"role":"assistant","content":"","tool_calls":[{"function":{"name":"github_get-diff",
         "arguments":{"number":7,"how":{"tone":"kind"}}}}]}
        """,
        "stop");
  }

  @Test
  void callsTheChatApiWithoutStreaming() throws InterruptedException {
    StubProviderServer.Got got = sent();
    assertThat(got.path()).isEqualTo("/api/chat");
    assertThat(got.body().path("stream").asBoolean()).isFalse();
    assertThat(got.body().at("/messages/3/role").asText()).isEqualTo("tool");
    assertThat(got.body().at("/options/num_predict").asInt()).isEqualTo(777);
  }

  @Override
  String cutBody() {
    return BODY.formatted("{\"role\":\"assistant\",\"content\":\"It is\"}", "length");
  }

  @Override
  String emptyBody() {
    return BODY.formatted("{\"role\":\"assistant\",\"content\":\"\"}", "stop");
  }

  @Override
  String thoughtfulBody() {
    return BODY.formatted(
        """
        {"role":"assistant","content":"","thinking":"the diff first","tool_calls":[{"function":{
         "name":"github_get-diff","arguments":{"number":7}}}]}
        """,
        "stop");
  }

  @Override
  String thought() {
    return "\"thinking\":\"the diff first\"";
  }

  @Test
  void thinkingThatAnEarlierVersionStoredGoesBack() throws InterruptedException {
    server.willAnswer(200, textBody());
    var said =
        new PromptMessage.Agent("Hi", List.of(), Optional.of(TextNode.valueOf("the diff first")));
    ask(
        Duration.ofSeconds(10),
        ModelRequestFixtures.request(
            request().agent(), 2, List.of(new PromptMessage.User("Go"), said)));
    assertThat(server.got.take().text()).contains(thought());
  }

  @Test
  void theContextFitsThePromptAndTheKeyIsSent() throws InterruptedException {
    server.willAnswer(200, textBody()).willAnswer(200, textBody());
    ask(Duration.ofSeconds(10), request());
    StubProviderServer.Got small = server.got.take();
    assertThat(small.headers()).containsEntry("Authorization", "Bearer the-key");
    assertThat(small.body().at("/options/num_ctx").asInt()).isEqualTo(8192);
    assertThat(small.body().path("truncate").asBoolean(true)).isFalse();
    var much = new PromptMessage.User("word ".repeat(20_000));
    ask(Duration.ofSeconds(10), ModelRequestFixtures.request(request().agent(), 1, List.of(much)));
    assertThat(server.got.take().body().at("/options/num_ctx").asInt()).isEqualTo(65_536);
  }
}
