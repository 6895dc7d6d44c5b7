package io.signalbox.agents.model.provider;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.agent.ModelAnswer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AnthropicModelTest extends HttpProviderContract {
  private static final String BODY =
      """
      {"id":"msg_1","type":"message","role":"assistant","model":"some-model",
       "content":[%s],"stop_reason":"%s","stop_sequence":null,
       "usage":{"input_tokens":12,"output_tokens":3}}
      """;

  @Override
  String provider() {
    return "anthropic";
  }

  @Override
  String path() {
    return "/v1";
  }

  @Override
  String textBody() {
    return BODY.formatted("{\"type\":\"text\",\"text\":\"fine\"}", "end_turn");
  }

  @Override
  String toolCallBody() {
    return BODY.formatted(
        """
        {"type":"tool_use","id":"toolu_1","name":"github_get-diff","input":{"number":7,"how":{"tone":"kind"}}}
        """,
        "tool_use");
  }

  @Test
  void callsTheMessagesApiWithAnApiKey() throws InterruptedException {
    StubProviderServer.Got got = sent();
    assertThat(got.path()).isEqualTo("/v1/messages");
    assertThat(got.headers()).containsEntry("x-api-key", "the-key");
    assertThat(got.headers()).containsKey("anthropic-version");
    assertThat(got.body().path("max_tokens").asInt()).isEqualTo(777);
    assertThat(got.body().at("/messages/2/content/0/tool_use_id").asText()).isEqualTo("m0001t001");
    assertThat(got.body().at("/messages/2/content/0/is_error").asBoolean()).isTrue();
  }

  @Override
  String cutBody() {
    return BODY.formatted("{\"type\":\"text\",\"text\":\"It is\"}", "max_tokens");
  }

  @Override
  String emptyBody() {
    return BODY.formatted("", "end_turn");
  }

  @Override
  String thoughtfulBody() {
    return BODY.formatted(
        """
        {"type":"thinking","thinking":"the diff first","signature":"c2ln"},
        {"type":"text","text":"I look."},
        {"type":"tool_use","id":"toolu_1","name":"github_get-diff","input":{"number":7}}
        """,
        "tool_use");
  }

  @Override
  String thought() {
    return "{\"type\":\"thinking\",\"thinking\":\"the diff first\",\"signature\":\"c2ln\"},"
        + "{\"type\":\"text\",\"text\":\"I look.\"},{\"type\":\"tool_use\",\"id\":\"m0001t001\"";
  }

  @Test
  void thinkingThatAnEarlierVersionStoredGoesBackInItsPlaces() throws InterruptedException {
    server.willAnswer(200, textBody());
    JsonNode stored =
        ModelRequestFixtures.json(
            "[{'type':'thinking','thinking':'hm','signature':'c2ln'},{'type':'text','text':'I look.'},{'type':'tool_use'},{'type':'redacted_thinking','data':'ZA=='},{'type':'tool_use'}]");
    List<ModelAnswer.Call> calls =
        Stream.of("a", "b")
            .map(it -> new ModelAnswer.Call(it, "github.get-diff", ModelRequestFixtures.json("{}")))
            .toList();
    ask(
        Duration.ofSeconds(10),
        ModelRequestFixtures.request(
            request().agent(),
            2,
            List.of(
                new PromptMessage.User("Go"),
                new PromptMessage.Agent("I look.", calls, Optional.of(stored)),
                new PromptMessage.Tool("a", "github.get-diff", "1", false, List.of()),
                new PromptMessage.Tool("b", "github.get-diff", "2", false, List.of()))));
    JsonNode content = server.got.take().body().at("/messages/1/content");
    assertThat(content)
        .map(it -> it.path("id").asText(it.toString()))
        .containsExactly(
            stored.get(0).toString(), stored.get(1).toString(), "a", stored.get(3).toString(), "b");
  }

  @Test
  void anAgentsRefusedThinkingIsLeftOut() throws InterruptedException {
    server
        .willAnswer(400, "{\"error\":{\"message\":\"Invalid `signature` in `thinking` block.\"}}")
        .willAnswer(200, textBody());
    JsonNode stored =
        ModelRequestFixtures.json("[{'type':'thinking','thinking':'hm','signature':'c2ln'}]");
    List<PromptMessage> messages =
        List.of(
            new PromptMessage.User("Go"),
            new PromptMessage.Agent("I look.", List.of(), Optional.of(stored)),
            new PromptMessage.User("More"));

    assertThat(
            ask(
                Duration.ofSeconds(10),
                ModelRequestFixtures.request(request().agent(), 2, messages)))
        .isInstanceOf(ModelAnswer.Text.class);
    assertThat(server.got.take().text()).contains("c2ln");
    assertThat(server.got.take().text()).contains("I look.").doesNotContain("c2ln");
  }

  @Test
  void anAgentAsksForCachingUnlessItsOptionsSayOtherwise() throws InterruptedException {
    JsonNode cached = sent().body();
    assertThat(cached.path("system").toString()).contains("cache_control");
    assertThat(cached.findValues("cache_control")).hasSize(2);

    server.willAnswer(200, textBody());
    ObjectNode definition = (ObjectNode) Json.tree(request().agent());
    definition.set(
        "modelOptions",
        ModelRequestFixtures.json("{'promptCaching':false,'reasoningEffort':'high'}"));
    definition.withObjectProperty("limits").put("maxOutputTokens", 16_000);
    ask(
        Duration.ofSeconds(10),
        ModelRequestFixtures.request(Json.MAPPER.convertValue(definition, AgentDefinition.class)));
    assertThat(server.got.take().text()).contains("\"thinking\"").doesNotContain("cache_control");
  }

  @Test
  void aRefusalKeepsTheModelsMessage() {
    server.willAnswer(
        200, BODY.formatted("{\"type\":\"text\",\"text\":\"I must not.\"}", "refusal"));
    var text = (ModelAnswer.Text) ask(Duration.ofSeconds(10), request());
    assertThat(text.declined()).isTrue();
    assertThat(text.content()).isEqualTo("I must not.");
  }

  @Test
  void resultsOfParallelCallsAreSentTogether() throws InterruptedException {
    server.willAnswer(200, textBody());
    var one = new ModelAnswer.Call("m0001t001", "github.get-diff", ModelRequestFixtures.json("{}"));
    var two =
        new ModelAnswer.Call("m0001t002", "github.get-diff", ModelRequestFixtures.json("'{'"));
    ask(
        Duration.ofSeconds(10),
        ModelRequestFixtures.request(
            request().agent(),
            2,
            List.of(
                new PromptMessage.User("Go"),
                new PromptMessage.Agent("", List.of(one, two)),
                new PromptMessage.Tool("m0001t001", "github.get-diff", "a", false, List.of()),
                new PromptMessage.Tool("m0001t002", "github.get-diff", "b", true, List.of()))));
    JsonNode messages = server.got.take().body().path("messages");
    assertThat(messages).hasSize(3);
    assertThat(messages.at("/1/content/1/input").isObject()).isTrue();
    assertThat(messages.at("/2/content")).hasSize(2);
  }

  @Test
  void aFileThatTheApiCannotCarryIsNamedAndTheOthersAreSent() throws InterruptedException {
    server.willAnswer(200, textBody());
    List<Attachment> files =
        List.of(
            Attachment.inline(Optional.of("a.png"), "image/png", "iVBORw0KGgoA"),
            Attachment.inline(Optional.of("b.wav"), "audio/wav", "UklGRgAA"));
    ask(
        Duration.ofSeconds(10),
        ModelRequestFixtures.request(
            request().agent(), 1, List.of(new PromptMessage.User("Look.", files))));
    assertThat(server.got).hasSize(1);
    assertThat(server.got.take().text()).contains("iVBORw0KGgoA", "accept them: b.wav");
  }
}
