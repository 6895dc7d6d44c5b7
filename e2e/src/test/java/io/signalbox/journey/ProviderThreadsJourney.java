package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks which of Anthropic's threads the gateway passes on, against stub providers. */
class ProviderThreadsJourney {
  private static final StubOpenAiModel MODEL = StubOpenAiModel.open();
  private static final RecordingService PROVIDERS = MODEL.outside();
  private static final String CLAUDE = "anthropic/claude-x";
  private static final String CREATE = "thread: {type: create}";
  private static final String PERMISSION = "provider-tool:thread:use";

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          MODEL.settings()
              + """

              signalbox.agents.models {
                anthropic { base-url = "%1$s/anthropic", api-key = provider-key }
                providers.foundry { kind = azure, base-url = "%1$s/foundry/anthropic", api-key = provider-key }
              }
              """
                  .formatted(PROVIDERS.url()));

  private final Client admin = GATEWAY.client();

  @AfterAll
  static void closeProviders() {
    PROVIDERS.close();
  }

  @BeforeEach
  void answer() throws IOException {
    String completion = "{choices: [{finish_reason: stop, message: {content: hi}}]}";
    MODEL.answers(_ -> RecordingService.Said.json(200, Client.yaml(completion).toString()));
    PROVIDERS.on("/anthropic", _ -> message());
    String extra = "{type: error, error: {message: 'thread: Extra inputs are not permitted'}}";
    PROVIDERS.on(
        "/foundry",
        it ->
            it.body().contains("\"thread\"")
                ? RecordingService.Said.json(400, Client.yaml(extra).toString())
                : message());
  }

  private static RecordingService.Said message() throws IOException {
    return RecordingService.Said.json(
        200,
        Client.yaml(
                "{id: msg_%s, type: message, role: assistant, content: [{type: text, text: hi}], stop_reason: end_turn, usage: {input_tokens: 9, output_tokens: 1}}"
                    .formatted(UUID.randomUUID()))
            .toString());
  }

  private Client newCaller(String name, String permissions) throws Exception {
    admin.put("/v1/roles/" + name, "{permissions: ['model:*:call', %s]}".formatted(permissions));
    String key = "{principal: 'service:%1$s', roles: [%1$s]}".formatted(name);
    return admin.as(admin.post("/v1/keys", key).json().path("secret").asText());
  }

  private static Client.Reply ask(Client caller, String model, String fields) throws Exception {
    return caller.post(
        "/v1/messages",
        "{model: %s, max_tokens: 9, messages: [{role: user, content: %s}], %s}"
            .formatted(model, "m" + UUID.randomUUID(), fields));
  }

  private static String after(Client.Reply earlier) throws Exception {
    String id = earlier.expect(200).json().path("id").asText();
    return "thread: {type: continue, previous_message_id: %s}".formatted(id);
  }

  private static void assertRecoverable(Client.Reply reply) throws Exception {
    assertThat(reply.expect(400).json().at("/error/details/error_code").asText())
        .isEqualTo("thread_unsupported_request");
  }

  @Test
  void aKeyWithoutThePermissionIsToldToSendWholeConversations() throws Exception {
    Client caller = newCaller("plain", "");
    for (String model : List.of(CLAUDE, "openai/m")) {
      assertRecoverable(ask(caller, model, CREATE));
      assertRecoverable(ask(caller, model, CREATE + ", stream: true"));
    }
    ask(caller, CLAUDE, "").expect(200);
  }

  @Test
  void aThreadBelongsToTheCallerThatBeganItAndIsOneThreadInTheLog() throws Exception {
    Client owner = newCaller("owner", PERMISSION);
    Client other = newCaller("other", PERMISSION);
    String second = after(ask(owner, CLAUDE, CREATE));
    assertRecoverable(ask(other, CLAUDE, second));
    assertRecoverable(ask(other, CLAUDE, second.replace("thread", "Thread")));
    ask(other, CLAUDE, CREATE + ", " + second.replace("thread", "Thread")).expect(400);
    assertRecoverable(ask(other, CLAUDE, second.replace("type: continue", "type: resume")));
    ask(owner, CLAUDE, after(ask(owner, CLAUDE, second))).expect(200);

    JsonNode calls =
        Eventually.get(
            "the calls",
            () -> admin.get("/v1/model-calls?caller=service:owner").json().path("items"),
            it -> it.size() == 3);
    assertThat(calls.valueStream().map(it -> it.required("thread")).distinct()).hasSize(1);
  }

  @Test
  void aProviderWithoutThreadsNeverGetsHalfAConversation() throws Exception {
    Client caller = newCaller("moving", PERMISSION);
    admin.put("/v1/model-routes/other", "{models: [{model: openai/m}]}").expect(201);
    for (String model : List.of("openai/m", "other", "foundry/claude-x")) {
      String second = after(ask(caller, model, CREATE));
      assertRecoverable(ask(caller, model, second));
      assertRecoverable(ask(caller, model, second + ", stream: true"));
    }
    assertRecoverable(ask(caller, "openai/m", after(ask(caller, CLAUDE, CREATE))));
    Client.Reply expected = ask(caller, "openai/m", after(ask(caller, "openai/m", CREATE)));
    assertThat(expected.json().at("/error/run").isMissingNode())
        .as("it is no failed call")
        .isTrue();
  }

  @Test
  void rulesForToolsGetTheWholeConversation() throws Exception {
    Client caller = newCaller("governed", PERMISSION);
    String withTool = CREATE + ", tools: [{name: send, input_schema: {type: object}}]";
    String begunBefore = after(ask(caller, CLAUDE, withTool));
    admin
        .put("/v1/policies/local", "{rules: [{id: a, effect: deny, localTools: [rm]}]}")
        .expect(201);
    try {
      assertRecoverable(
          Eventually.get(
              "the policy", () -> ask(caller, CLAUDE, withTool), it -> it.status() != 200));
      assertRecoverable(ask(caller, CLAUDE, begunBefore));
      ask(caller, CLAUDE, CREATE).expect(200);
    } finally {
      admin.send("DELETE", "/v1/policies/local", "").expect(204);
    }
  }
}
