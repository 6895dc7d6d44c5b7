package io.signalbox.agents.model.provider;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.model.identity.StandInCloud;
import io.signalbox.agents.model.provider.descriptor.ProviderConfig;
import io.signalbox.agents.model.provider.descriptor.ProviderRegistry;
import io.signalbox.agents.tool.secrets.TestSecrets;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CloudProvidersTest {
  private static final String PARENT = "/v1/projects/p/locations/global/publishers/";
  private static final String CHAT = "{'messages':[{'role':'user','content':'Hi'}]}";
  private static final String CONTENTS = "'contents':[{'parts':[{'text':'Hi'}]}]";
  private static final String GEMINI_REPLY =
      "{\"candidates\":[{\"content\":{\"parts\":[{\"text\":\"Hello\"}]},\"finishReason\":\"STOP\"}],\"future\":1}";
  private static final String CLAUDE_REPLY =
      "{\"type\":\"message\",\"content\":[{\"type\":\"text\",\"text\":\"Hello\"}],\"stop_reason\":\"end_turn\"}";

  private final StubProviderServer server = new StubProviderServer();
  private final StandInCloud cloud;

  CloudProvidersTest(@TempDir Path home) throws IOException {
    cloud = new StandInCloud(home);
  }

  @AfterEach
  void stop() {
    server.close();
    cloud.close();
    assertThat(cloud.blocked).isEmpty();
  }

  private ModelsSettings settings(String overrides, String... variables) {
    return ModelsSettings.from(
        ProviderCalls.settings(overrides.replace("URL", "\"" + server.at("/v1") + "\"")),
        ProviderRegistry.builtIn(() -> cloud.environment(variables)),
        Map.of());
  }

  private ModelDispatcher models(String overrides, String... variables) {
    return ModelDispatcher.of(
        settings(overrides, variables),
        ProviderCalls.NOWHERE,
        TestSecrets.upstreams(TestSecrets.none()));
  }

  private ModelDispatcher vertex() {
    return models("vertex { project = p, identity = cloud, base-url = URL }");
  }

  private static JsonNode json(String text) {
    return ProviderCalls.request(ModelApi.GEMINI, text).body().tree();
  }

  @Test
  void bedrockIsSignedWithTheInstancesRoleWhichIsFetchedOnceAndOnlyWhenNeeded()
      throws InterruptedException {
    ModelDispatcher models =
        models("bedrock { identity = cloud, api-key = unused, base-url = URL }");
    assertThat(cloud.served).isEmpty();
    for (int i = 0; i < 2; i++) {
      server.willAnswer(
          200,
          "{\"output\":{\"message\":{\"content\":[{\"text\":\"Hello\"}]}},\"stopReason\":\"end_turn\"}");
      ProviderCalls.answered(models.forward(ProviderCalls.call("bedrock/m", ModelApi.CHAT, CHAT)));
      Map<String, String> headers = server.got.take().headers();
      assertThat(headers.get("authorization"))
          .matches("AWS4-HMAC-SHA256 Credential=INSTANCE/\\d+/us-east-1/bedrock/.*");
      assertThat(headers).containsEntry("x-amz-security-token", "session-INSTANCE");
    }
    assertThat(cloud.served).hasSize(3);
  }

  @Test
  void aTokenThatAzureRejectsIsReplacedOnce() throws InterruptedException {
    server.willAnswer(401, "{\"error\":{\"message\":\"Revoked.\"}}");
    server.willAnswer(
        200, "{\"choices\":[{\"message\":{\"content\":\"Hello\"},\"finish_reason\":\"stop\"}]}");
    ProviderCalls.answered(
        models("azure { identity = cloud, api-key = unused, base-url = URL, apis = [chat] }")
            .forward(ProviderCalls.call("azure/m", ModelApi.CHAT, CHAT)));
    assertThat(server.got.take().headers())
        .containsEntry("authorization", "Bearer vm-1")
        .doesNotContainKey("api-key");
    assertThat(server.got.take().headers()).containsEntry("authorization", "Bearer vm-2");
  }

  @Test
  void withoutCredentialsNothingIsSentOrBilled() {
    ProviderResult.Failed<ObjectNode> result =
        ProviderCalls.failed(
            models("bedrock { identity = cloud, base-url = URL }", "AWS_PROFILE=absent")
                .forward(ProviderCalls.call("bedrock/m", ModelApi.CHAT, CHAT)));
    assertThat(result.failure().detail()).contains("\"absent\" does not exist");
    assertThat(result.consumption()).isEmpty();
    assertThat(server.got).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"bedrock", "azure", "vertex"})
  void anIdentityIsNeitherADefaultNorInherited(String kind) {
    Predicate<ProviderConfig> usesIdentity = it -> it.authenticator().isPresent();
    String located = "vertex.project = p, vertex.base-url = URL, azure.base-url = URL";
    assertThat(settings(located).providers().values()).noneMatch(usesIdentity);
    Map<String, ProviderConfig> providers =
        settings(
                located
                    + """
        , KIND.identity = cloud, providers.plain.kind = KIND, providers.own { kind = KIND, identity = cloud }
        """
                        .replace("KIND", kind))
            .providers();
    assertThat(providers.entrySet())
        .filteredOn(it -> usesIdentity.test(it.getValue()))
        .extracting(Map.Entry::getKey)
        .containsExactlyInAnyOrder(kind, "own");
  }

  @Test
  void noTokenEndpointBecomesExemptFromTheEgressRules() {
    assertThat(settings("bedrock.identity = cloud").withTrustedProviders(ProviderCalls.NOWHERE))
        .isEqualTo(settings("").withTrustedProviders(ProviderCalls.NOWHERE));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      bedrock.identity = yes                                     | must be "cloud" or empty
      vertex.identity = cloud                                    | has no project
      vertex.project = p                                         | Set identity = cloud
      vertex { project = p, identity = cloud, location = "a.b/" } | not "a.b/"
      """)
  void aWrongSettingIsRefusedAtStartup(String overrides, String message) {
    assertThatThrownBy(() -> settings(overrides)).hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource({
    "global,aiplatform.googleapis.com",
    "eu,aiplatform.eu.rep.googleapis.com",
    "europe-west1,europe-west1-aiplatform.googleapis.com"
  })
  void theLocationDeterminesTheHostOfVertex(String location, String host) {
    assertThat(
            settings("vertex { project = p, api-key = k, location = " + location + " }")
                .providers())
        .hasEntrySatisfying(
            "vertex",
            it -> assertThat(it.settings().baseUrl()).hasToString("https://" + host + "/v1"));
  }

  @Test
  void aGeminiClientsRequestAndStreamPassThroughVertexUnchanged() throws InterruptedException {
    server.willAnswer(200, "data: " + GEMINI_REPLY + "\r\n\r\n");
    RawJson body = RawJson.of(json("{" + CONTENTS + ",'future':1}"));
    ProviderResult<ObjectNode> result =
        vertex()
            .forward(
                ProviderCalls.call(
                    "vertex/gemini-3-flash",
                    new ClientRequest(ModelApi.GEMINI, "alias", true, body, Map.of()),
                    ModelTimeouts.NONE,
                    Optional.of(new ProviderCalls.RecordingClient())));
    assertThat(ProviderCalls.remainder(result)).contains(GEMINI_REPLY);
    StubProviderServer.Got got = server.got.take();
    assertThat(got.path())
        .startsWith(PARENT + "google/models/gemini-3-flash:streamGenerateContent");
    assertThat(got.headers()).containsEntry("authorization", "Bearer metadata-1");
    assertThat(got.body()).isEqualTo(body.tree());
  }

  @ParameterizedTest
  @CsvSource({"false,rawPredict", "true,streamRawPredict"})
  void claudeOnVertexGetsItsModelInThePathAndItsVersionInTheBody(boolean stream, String method)
      throws InterruptedException {
    server.willAnswer(200, CLAUDE_REPLY);
    String fields = "'stream':" + stream + ",'max_tokens':9,'future':1,'messages':[]";
    ProviderCalls.answered(
        vertex()
            .forward(
                ProviderCalls.call(
                    "vertex/claude-sonnet-4-5@20250929",
                    ModelApi.ANTHROPIC,
                    "{'model':'alias'," + fields + "}")));
    StubProviderServer.Got got = server.got.take();
    assertThat(got.path())
        .isEqualTo(PARENT + "anthropic/models/claude-sonnet-4-5@20250929:" + method);
    assertThat(got.body())
        .isEqualTo(json("{'anthropic_version':'vertex-2023-10-16'," + fields + "}"));
  }

  @Test
  void aChatClientReachesBothPublishersThroughTranslation() throws InterruptedException {
    ModelDispatcher models = models("vertex { project = p, api-key = k, base-url = URL }");
    for (var model :
        Map.of("gemini-3-flash", GEMINI_REPLY, "claude-sonnet-4-5", CLAUDE_REPLY).entrySet()) {
      server.willAnswer(200, model.getValue());
      ProviderResult<ObjectNode> result =
          models.forward(ProviderCalls.call("vertex/" + model.getKey(), ModelApi.CHAT, CHAT));
      assertThat(ProviderCalls.answered(result).body().at("/choices/0/message/content").asText())
          .isEqualTo("Hello");
      assertThat(server.got.take().headers())
          .containsEntry("x-goog-api-key", "k")
          .doesNotContainKey("x-api-key");
    }
    assertThat(cloud.served).isEmpty();
  }

  @Test
  void vertexCountsTokensInTheFormOfEachPublisher() throws InterruptedException {
    ModelDispatcher models = vertex();
    server.willAnswer(200, "{\"input_tokens\":7}");
    ProviderCalls.answered(
        models.countTokens(
            ProviderCalls.call("vertex/claude-opus-4-5", ModelApi.ANTHROPIC, "{'messages':[]}")));
    StubProviderServer.Got claude = server.got.take();
    assertThat(claude.path()).isEqualTo(PARENT + "anthropic/models/count-tokens:rawPredict");
    assertThat(claude.body().path("model").asText()).isEqualTo("claude-opus-4-5");
    server.willAnswer(200, "{\"totalTokens\":7}");
    ProviderCalls.answered(
        models.countTokens(
            ProviderCalls.call(
                "vertex/gemini-3-flash",
                ModelApi.GEMINI,
                "{'generateContentRequest':{'toolConfig':{}," + CONTENTS + "}}")));
    StubProviderServer.Got gemini = server.got.take();
    assertThat(gemini.path()).isEqualTo(PARENT + "google/models/gemini-3-flash:countTokens");
    assertThat(gemini.body()).isEqualTo(json("{" + CONTENTS + "}"));
  }
}
